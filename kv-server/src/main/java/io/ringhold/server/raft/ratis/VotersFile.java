package io.ringhold.server.raft.ratis;

import io.ringhold.server.disk.DirectoryTrees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Objects;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.jspecify.annotations.Nullable;

/// The file in which Ratis stores the voters of a replica, and a copy of it.
///
/// Ratis 3.3.0 writes it anew at each snapshot notice, and leaves it empty when the disk is full.
/// The log may have no entry with voters any more, so the next start would go back to the initial
/// voters.
///
/// @param directory the directory with the log's files
public record VotersFile(Path directory) {
  public static final String NAME = "raft-meta.conf";
  public static final String COPY = NAME + ".copy";

  static VotersFile of(RaftServer.Division replica) {
    return new VotersFile(replica.getRaftStorage().getStorageDir().getCurrentDir().toPath());
  }

  /// Returns the entry with the stored voters, or null if the file is missing, empty or invalid.
  public @Nullable LogEntryProto read() throws IOException {
    return read(NAME);
  }

  private @Nullable LogEntryProto read(String name) throws IOException {
    try {
      var stored = LogEntryProto.parseFrom(Files.readAllBytes(directory.resolve(name)));
      return stored.hasConfigurationEntry() ? stored : null;
    } catch (NoSuchFileException | InvalidProtocolBufferException _) {
      return null;
    }
  }

  /// Backs the file up as a hard link: it needs no space, and Ratis never writes a file in place.
  void copy() throws IOException {
    if (read() instanceof LogEntryProto voters && !Objects.equals(voters, read(COPY))) {
      String part = COPY + ".part";
      Files.deleteIfExists(directory.resolve(part));
      Files.createLink(directory.resolve(part), directory.resolve(NAME));
      if (read(part) != null) { // else another thread has just emptied it
        rename(part, COPY);
      }
    }
  }

  /// Restores the file from its copy if it is unreadable. Call this before the log is opened.
  public void repair() throws IOException {
    if (read() == null && read(COPY) != null) {
      rename(COPY, NAME);
    }
  }

  private void rename(String from, String to) throws IOException {
    Files.move(directory.resolve(from), directory.resolve(to), StandardCopyOption.ATOMIC_MOVE);
    DirectoryTrees.force(directory);
  }
}
