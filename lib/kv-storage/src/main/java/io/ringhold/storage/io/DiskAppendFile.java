package io.ringhold.storage.io;

import static io.ringhold.storage.io.DiskFileSystem.checked;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/// An [AppendFile] on the real disk, whose writes and syncs survive thread interrupts.
///
/// The JDK closes a file channel for everybody when one thread is interrupted inside a call, but
/// only a channel has the quicker kind of sync. So it is used for nothing else, and when it is
/// closed under us, the file is synced in the other way.
final class DiskAppendFile implements AppendFile {
  private final Path path;
  private final RandomAccessFile file;
  private FileChannel syncs;

  /// @param at where the first write goes
  DiskAppendFile(Path path, long at) throws IOException {
    this.path = path;
    syncs = channel(path);
    try {
      file = new RandomAccessFile(path.toFile(), "rw");
      file.seek(at);
    } catch (IOException e) {
      syncs.close();
      throw e;
    }
  }

  private static FileChannel channel(Path path) throws IOException {
    return FileChannel.open(path, StandardOpenOption.WRITE);
  }

  @Override
  public void write(byte[] bytes, int length) throws IOException {
    checked(() -> file.write(bytes, 0, length));
  }

  @Override
  public void sync() throws IOException {
    checked(() -> {
      try {
        // The bytes and what is needed to find them (fdatasync), not the time of the change.
        syncs.force(false);
      } catch (ClosedChannelException e) {
        // What the disk said is lost with the channel. It says it again to this file, which was
        // open, too, but would not to a new channel.
        file.getFD().sync();
        syncs = channel(path);
      }
    });
  }

  @Override
  public void close() throws IOException {
    try (file) {
      syncs.close();
    }
  }
}
