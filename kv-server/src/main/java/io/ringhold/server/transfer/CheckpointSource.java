package io.ringhold.server.transfer;

import java.io.IOException;
import java.util.UUID;

/// Opens and reads checkpoints on other nodes. Tests replace it to break transfers.
public interface CheckpointSource {
  /// Opens a checkpoint on a node, which must include the log entries up to `indexMin`.
  ///
  /// @param group the shard's Raft group id, so that a node of another cluster refuses
  CheckpointDescriptor open(String node, int shard, UUID group, long indexMin)
      throws IOException, InterruptedException;

  /// Streams a checkpoint's file from a node to `pieces`, and blocks until the file has ended.
  void read(String node, String checkpoint, String file, Pieces pieces)
      throws IOException, InterruptedException;

  /// Tells a node that its checkpoint is no longer needed. Otherwise it expires after a while.
  void close(String node, String checkpoint);

  /// Takes the bytes of a file in their order.
  interface Pieces {
    void take(byte[] piece) throws IOException, InterruptedException;
  }
}
