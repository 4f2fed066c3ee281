package io.ringhold.server.raft.log;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedOutputStream;

/// Writes log records as Ratis does, and loses sectors as a power cut does.
public final class LogRecords {
  public static final int SECTOR_BYTES = 512;

  private LogRecords() {}

  public static byte[] record(long term, long index, byte[] data) throws IOException {
    LogEntryProto entry =
        LogEntryProto.newBuilder()
            .setTerm(term)
            .setIndex(index)
            .setStateMachineLogEntry(
                StateMachineLogEntryProto.newBuilder()
                    .setClientId(ClientId.randomId().toByteString())
                    .setLogData(ByteString.copyFrom(data)))
            .build();
    ByteArrayOutputStream framed = new ByteArrayOutputStream();
    CodedOutputStream coded = CodedOutputStream.newInstance(framed);
    coded.writeUInt32NoTag(entry.getSerializedSize());
    entry.writeTo(coded);
    coded.flush();
    CRC32C crc = new CRC32C();
    crc.update(framed.toByteArray());
    framed.writeBytes(ByteBuffer.allocate(4).putInt((int) crc.getValue()).array());
    return framed.toByteArray();
  }

  /// A sector that never reached the disk reads as it was at the last sync: zeros behind what had
  /// been written by then.
  public static void loseSector(byte[] log, int sector, int synced) {
    int begin = Math.max(synced, sector * SECTOR_BYTES);
    int end = Math.min(log.length, (sector + 1) * SECTOR_BYTES);
    Arrays.fill(log, begin, Math.max(begin, end), (byte) 0);
  }
}
