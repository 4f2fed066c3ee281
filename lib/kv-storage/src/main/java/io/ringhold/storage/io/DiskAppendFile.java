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
/// The JDK closes a file channel when a thread is interrupted inside a call, but only a channel
/// offers fdatasync. So the channel is used only for syncs, and if an interrupt has closed it, the
/// file descriptor is synced instead.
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
        // This is fdatasync: it syncs the data and the length, but not the modification time.
        syncs.force(false);
      } catch (ClosedChannelException e) {
        // An I/O error is lost with the channel. The system reports it again to this descriptor,
        // which was open at the time, but would not to a new channel.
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
