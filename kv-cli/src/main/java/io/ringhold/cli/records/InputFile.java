package io.ringhold.cli.records;

import io.ringhold.tooling.console.Failure;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;
import org.jspecify.annotations.Nullable;

/// A file named on the command line, or stdin as `-`.
public final class InputFile implements AutoCloseable {
  /// Protects the memory of this process. The limits of the servers are far below, and their errors
  /// say exactly what is too long.
  public static final int VALUE_BYTES_MAX = 16 << 20;

  private static final int LINE_BYTES_MAX = 16 << 20;
  private static final int BUFFER_BYTES = 1 << 16;

  private final String name;
  private final long sizeBytes;
  private final CountingStream packed;
  private final LineStream in;
  private final AtomicLong lines = new AtomicLong();

  private InputFile(String name, long sizeBytes, CountingStream packed, LineStream in) {
    this.name = name;
    this.sizeBytes = sizeBytes;
    this.packed = packed;
    this.in = in;
  }

  /// The file as it is.
  public static InputFile open(String name, InputStream stdin) {
    try {
      if (name.equals("-")) {
        var stream = new CountingStream(stdin);
        return new InputFile("stdin", -1, stream, new LineStream(stream));
      }
      Path path = Path.of(name);
      if (Files.isDirectory(path)) {
        throw Failure.usage(name + " is a directory, not a file");
      }
      var stream = new CountingStream(Files.newInputStream(path));
      var buffered = new LineStream(stream);
      return new InputFile(name, Files.size(path), stream, buffered);
    } catch (FileSystemException e) {
      throw Failure.usage(Failure.reason(e));
    } catch (IOException | InvalidPathException e) {
      throw Failure.usage("file " + name + " cannot be read: " + e.getMessage());
    }
  }

  /// The file, unpacked if it begins like gzip, whatever its name.
  public static InputFile openUnpacked(String name, InputStream stdin) {
    InputFile file = open(name, stdin);
    try {
      if (!isGzip(file.in)) {
        return file;
      }
      var unpacked = new GZIPInputStream(file.in, BUFFER_BYTES);
      var buffered = new LineStream(unpacked);
      return new InputFile(file.name, file.sizeBytes, file.packed, buffered);
    } catch (IOException e) {
      throw file.unreadable(e);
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

  /// The number of the line that was read last, from 1. For any thread, like [#fractionRead].
  public long line() {
    return lines.get();
  }

  /// How much of the file has been read, from 0 to 1; negative when nobody knows how long it is.
  public double fractionRead() {
    return sizeBytes <= 0 ? -1 : (double) packed.count / sizeBytes;
  }

  public byte[] readAtMost(int bytesMax) {
    try {
      byte[] content = in.readNBytes(bytesMax + 1);
      if (content.length > bytesMax) {
        throw Failure.refused(name + " is too long for a value (more than " + bytesMax + " bytes)");
      }
      return content;
    } catch (IOException e) {
      throw unreadable(e);
    }
  }

  /// The next line that is not blank, without its end; null behind the last.
  public byte @Nullable [] readLine() {
    try {
      byte[] line = nextLine();
      while (line != null && isBlank(line)) {
        line = nextLine();
      }
      return line;
    } catch (IOException e) {
      throw unreadable(e);
    }
  }

  private byte @Nullable [] nextLine() throws IOException {
    lines.incrementAndGet();
    byte[] line = in.readLine();
    if (line != null && line.length > LINE_BYTES_MAX) {
      throw malformed("the line is longer than " + (LINE_BYTES_MAX >> 20) + " MiB");
    }
    return line;
  }

  private static boolean isBlank(byte[] line) {
    for (byte b : line) {
      if (b != ' ' && b != '\t' && b != '\r') {
        return false;
      }
    }
    return true;
  }

  /// The line that was read last is not what it should be.
  public Failure malformed(String why) {
    return Failure.usage(name + " line " + lines + ": " + why);
  }

  private Failure unreadable(IOException e) {
    return switch (e) {
      case EOFException cut -> malformed("the gzip stream ends in the middle; the file is cut off");
      case ZipException zip -> malformed("the gzip stream is damaged: " + zip.getMessage());
      default -> malformed("cannot be read: " + e.getMessage());
    };
  }

  @Override
  public void close() {
    try {
      in.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Looks for the ends of lines in its buffer: reading byte by byte takes a sixth of the time of a
  /// load.
  private static final class LineStream extends BufferedInputStream {
    LineStream(InputStream in) {
      super(in, BUFFER_BYTES);
    }

    /// The next line without its line break; null at the end of the file. Of a line that is longer
    /// than `LINE_BYTES_MAX`, only a beginning that is longer than that, too.
    byte @Nullable [] readLine() throws IOException {
      var line = new ByteArrayOutputStream(1024);
      int first = read(); // this fills the buffer
      while (first >= 0 && first != '\n' && line.size() <= LINE_BYTES_MAX) {
        int from = pos - 1;
        while (pos < count && buf[pos] != '\n') {
          pos++;
        }
        line.write(buf, from, pos - from);
        first = read();
      }
      return first < 0 && line.size() == 0 ? null : line.toByteArray();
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
