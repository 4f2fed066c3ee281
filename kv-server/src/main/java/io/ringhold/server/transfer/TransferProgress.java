package io.ringhold.server.transfer;

/// A listener for the progress of a checkpoint download, in bytes. Reused files count as done.
public interface TransferProgress {
  TransferProgress NONE = (_, _) -> {};

  void at(long done, long total);
}
