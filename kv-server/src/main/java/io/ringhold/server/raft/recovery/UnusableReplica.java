package io.ringhold.server.raft.recovery;

import com.google.common.base.Throwables;
import io.ringhold.storage.StorageException;
import org.apache.ratis.io.CorruptedFileException;
import org.apache.ratis.protocol.exceptions.ChecksumException;

/// Thrown when the files of a replica give no copy, however often they are read.
public final class UnusableReplica extends RuntimeException {
  private static final long serialVersionUID = 1L;

  UnusableReplica(String why) {
    super(why);
  }

  /// Whether a failure proves that the replica is unusable. A full disk, for example, does not.
  public static boolean isProvenBy(Throwable failure) {
    return Throwables.getCausalChain(failure).stream()
        .anyMatch(cause ->
            cause instanceof UnusableReplica
                || cause instanceof StorageException.Corruption
                || cause instanceof ChecksumException
                || cause instanceof CorruptedFileException);
  }
}
