package io.ringhold.server.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.server.time.Timing;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogOutputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Writes a segment with Ratis' own writer and our settings, and syncs after each entry.
class LogPreallocationTest {
  @TempDir Path directory;

  /// @param zeros the bytes that were synced as zeros, which the disk writes again with an entry
  /// @param growths the syncs that also had to store a new length of the file
  private record Cost(long zeros, int growths) {}

  @Test
  void largeEntriesReachTheDiskAboutOnce() throws IOException {
    assertThat(write(8, 250_000).zeros()).isLessThan(8 * 250_000 / 5);
  }

  @Test
  void fewerThanOneInAHundredLonePutsGrowTheFile() throws IOException {
    assertThat(write(500, 250).growths()).isLessThan(5);
  }

  private Cost write(int entries, int bytes) throws IOException {
    var settings = RaftSettings.of(directory, "127.0.0.1", 0, Timing.PRODUCTION);
    var data =
        StateMachineLogEntryProto.newBuilder().setLogData(ByteString.copyFrom(new byte[bytes]));
    var entry = LogEntryProto.newBuilder().setTerm(1).setStateMachineLogEntry(data).build();
    File file = directory.resolve("segment").toFile();
    try (var segment =
        new SegmentedRaftLogOutputStream(
            file,
            false,
            RaftSettings.SEGMENT_BYTES,
            RaftServerConfigKeys.Log.preallocatedSize(settings).getSize(),
            ByteBuffer.allocate(2 * bytes))) {
      long zeros = file.length();
      int growths = 0;
      for (long written = 1; written <= entries; written++) {
        long before = file.length();
        segment.write(entry);
        segment.flush();
        zeros += file.length() - Math.max(before, written * bytes);
        growths += file.length() > before ? 1 : 0;
      }
      return new Cost(zeros, growths);
    }
  }
}
