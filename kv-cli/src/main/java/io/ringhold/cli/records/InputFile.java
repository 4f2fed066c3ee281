package io.ringhold.cli.records;

import static java.util.Objects.requireNonNull;

import io.ringhold.tooling.console.Failure;
import io.ringhold.tooling.console.Utf8;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.FileInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;
import org.jspecify.annotations.Nullable;

/// A file named on the command line, or stdin as `-`.
public final class InputFile implements AutoCloseable {
  /// The most bytes that are read for a value, to protect this process's memory. The servers'
  /// limits are far lower, and their errors say exactly what is too long.
  public static final int VALUE_BYTES_MAX = 16 << 20;

  private static final int BUFFER_BYTES = 1 << 16;

  /// Where the content begins in a file that can be read twice.
  private record Start(FileChannel channel, long position) {
    /// Returns null for a pipe or a terminal.
    static @Nullable Start of(FileChannel channel) {
      try {
        return channel.size() > 0 ? new Start(channel, channel.position()) : null;
      } catch (IOException _) {
        return null;
      }
    }
  }

  private final String name;
  private final long sizeBytes;
  private final @Nullable Start start;
  private final CountingStream packed;
  private final InputStream in;

  private InputFile(String name, long sizeBytes, @Nullable Start start, InputStream bytes) {
    this.name = name;
    this.sizeBytes = sizeBytes;
    this.start = start;
    packed = new CountingStream(bytes);
    in = new BufferedInputStream(packed, BUFFER_BYTES);
  }

  private InputFile(InputFile file, InputStream unpacked) {
    name = file.name;
    sizeBytes = file.sizeBytes;
    start = file.start;
    packed = file.packed;
    in = unpacked;
  }

  /// Opens a file without unpacking it.
  public static InputFile open(String name, InputStream stdin) {
    try {
      if (name.equals("-")) {
        Start start = stdin instanceof FileInputStream file ? Start.of(file.getChannel()) : null;
        return new InputFile("stdin", -1, start, stdin);
      }
      Path path = Path.of(name);
      if (Files.isDirectory(path)) {
        throw Failure.usage(name + " is a directory, not a file");
      }
      if (!Files.isRegularFile(path)) {
        return new InputFile(name, -1, null, Files.newInputStream(path));
      }
      var channel = FileChannel.open(path);
      return new InputFile(
          name, channel.size(), Start.of(channel), Channels.newInputStream(channel));
    } catch (FileSystemException e) {
      throw Failure.usage(Failure.reason(e));
    } catch (IOException | InvalidPathException e) {
      throw Failure.usage("file " + name + " cannot be read: " + Failure.reason(e));
    }
  }

  /// Opens a file, and unpacks it if its content begins like gzip, whatever its name.
  public static InputFile openUnpacked(String name, InputStream stdin) {
    return open(name, stdin).unpacked();
  }

  private InputFile unpacked() {
    try {
      return isGzip(in) ? new InputFile(this, new GZIPInputStream(in, BUFFER_BYTES)) : this;
    } catch (IOException e) {
      throw unreadable(0, e);
    }
  }

  /// Whether this is a regular file, also one that the shell has opened as stdin.
  public boolean canBeReadTwice() {
    return start != null;
  }

  /// Returns the unpacked content from its start again, even if the file was renamed or replaced
  /// meanwhile. Closing either object closes both.
  public InputFile again() {
    Start from = requireNonNull(start);
    try {
      var bytes = Channels.newInputStream(from.channel().position(from.position()));
      return new InputFile(name, sizeBytes, from, bytes).unpacked();
    } catch (IOException e) {
      throw unreadable(0, e);
    }
  }

  private static boolean isGzip(InputStream in) throws IOException {
    in.mark(2);
    boolean gzip = in.read() == 0x1f && in.read() == 0x8b;
    in.reset();
    return gzip;
  }

  public String name() {
    return name;
  }

  /// Returns the share of the file that has been read, or a negative number if its length is
  /// unknown. Any thread may call this.
  public double fractionRead() {
    return sizeBytes <= 0 ? -1 : (double) packed.count / sizeBytes;
  }

  public byte[] readAtMost(int bytesMax) {
    byte[] content = read(bytesMax + 1);
    if (content.length > bytesMax) {
      throw Failure.refused(name + " is too long for a value (more than " + bytesMax + " bytes)");
    }
    return content;
  }

  byte[] read(int count) {
    try {
      return in.readNBytes(count);
    } catch (IOException e) {
      throw unreadable(0, e);
    }
  }

  /// Appends input to the unread `bytes`; false at the end. `line` is only for error messages.
  boolean refill(ByteBuffer bytes, long line) {
    try {
      bytes.compact();
      int count = in.read(bytes.array(), bytes.arrayOffset() + bytes.position(), bytes.remaining());
      bytes.position(bytes.position() + Math.max(0, count)).flip();
      return count >= 0;
    } catch (IOException e) {
      throw unreadable(line, e);
    }
  }

  /// Returns a usage error that names this file and the line, unless `line` is 0. Control
  /// characters in the message `why` are escaped, as it may quote the file.
  public Failure malformed(long line, String why) {
    return Failure.usage(
        name + (line > 0 ? " line " + line : "") + ": " + Utf8.visible(Utf8.bytes(why)));
  }

  private Failure unreadable(long line, IOException e) {
    return malformed(
        line,
        switch (e) {
          case EOFException _ -> "the gzip stream ends in the middle; the file is cut off";
          case ZipException _ -> "the gzip stream is damaged: " + e.getMessage();
          default -> "cannot be read: " + Failure.reason(e);
        });
  }

  @Override
  public void close() {
    try {
      in.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Counts the bytes on disk, to show the progress of a compressed file too.
  private static final class CountingStream extends FilterInputStream {
    private volatile long count;

    CountingStream(InputStream in) {
      super(in);
    }

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    @SuppressWarnings("NonAtomicVolatileUpdate") // one reader counts, others only look
    public int read(byte[] to, int offset, int length) throws IOException {
      int read = super.read(to, offset, length);
      if (read > 0) {
        count += read;
      }
      return read;
    }
  }
}
