package io.ringhold.storage;

import io.ringhold.storage.io.CorruptFileException;
import io.ringhold.storage.io.IncompatibleFormatException;
import io.ringhold.storage.io.LockedException;
import io.ringhold.storage.io.NoSpaceException;
import io.ringhold.storage.io.ReadRefusedException;
import io.ringhold.storage.sstable.TableGoneException;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// A failure of the storage engine, with one subclass for each cause.
public abstract sealed class StorageException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private StorageException(@Nullable String message, @Nullable Throwable cause) {
    super(message, cause);
  }

  /// Thrown when the bytes of a file on disk are not what was written.
  public static final class Corruption extends StorageException {
    private static final long serialVersionUID = 1;

    private final String file;
    private final long offset;

    Corruption(CorruptFileException cause) {
      super(cause.getMessage(), cause);
      file = cause.file();
      offset = cause.offset();
    }

    public String file() {
      return file;
    }

    public long offset() {
      return offset;
    }
  }

  /// Thrown when the disk is full. Nothing is lost: memtables stay in memory and are flushed when
  /// there is room again.
  public static final class DiskFull extends StorageException {
    private static final long serialVersionUID = 1;

    DiskFull(IOException cause) {
      super("the disk is full: " + cause.getMessage(), cause);
    }
  }

  /// Thrown for an I/O error. A shard whose write met one has failed, but keeps its durable data.
  public static final class Failed extends StorageException {
    private static final long serialVersionUID = 1;

    Failed(String message, @Nullable Throwable cause) {
      super(message, cause);
    }
  }

  /// Thrown for a read that its [ReadMode] did not let wait for the disk. The store is intact.
  public static final class ReadRefused extends StorageException {
    private static final long serialVersionUID = 1;

    ReadRefused(IOException cause) {
      super(cause.getMessage(), cause);
    }

    /// Records no stack trace, because the exception is frequent and its callers expect it.
    @Override
    public synchronized Throwable fillInStackTrace() {
      return this;
    }
  }

  /// Thrown when an engine, shard, store, snapshot or cursor is used after it was closed.
  public static final class Closed extends StorageException {
    private static final long serialVersionUID = 1;

    Closed(String what) {
      super(what + " is closed", null);
    }
  }

  /// Another engine, of this process or another one, holds the directory.
  public static final class Locked extends StorageException {
    private static final long serialVersionUID = 1;

    Locked(IOException cause) {
      super(cause.getMessage(), cause);
    }
  }

  /// Thrown for a file whose format version this build does not know.
  public static final class Incompatible extends StorageException {
    private static final long serialVersionUID = 1;

    Incompatible(IOException cause) {
      super(cause.getMessage(), cause);
    }
  }

  static StorageException of(IOException cause, String doing) {
    return switch (cause) {
      case CorruptFileException e -> new Corruption(e);
      case IncompatibleFormatException e -> new Incompatible(e);
      case LockedException e -> new Locked(e);
      case NoSpaceException e -> new DiskFull(e);
      case ReadRefusedException e -> new ReadRefused(e);
      case TableGoneException _ -> new Closed("the shard that this was read from");
      default -> new Failed(doing + ": " + cause, cause);
    };
  }
}
