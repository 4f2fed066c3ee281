package io.ringhold.available;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ringhold.bytes.Bytes;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/// Serializes the [Siblings] of a key, for disks and for other nodes. Numbers are big-endian.
///
/// ```
/// siblings  format u8 = 1, vector, count u32, sibling..., CRC-32C of the key and all this u32
/// vector    epoch u64, count u32, dot...
/// dot       store bytes, incarnation u64, counter u64
/// sibling   dot, time u64, then one of: 0 u8, value bytes | 1 u8, vector | 2 u8, element bytes, vector
/// bytes     length u32, so many bytes
/// ```
public final class SiblingsCodec {
  private static final byte FORMAT = 1;
  private static final byte VALUE = 0;
  private static final byte DELETE = 1;
  private static final byte REMOVE = 2;

  /// The most actors in a decoded vector, limited because joining vectors takes quadratic time.
  private static final int ACTORS_MAX = 1024;

  private SiblingsCodec() {}

  public static byte[] encode(Bytes key, Siblings siblings) {
    int length = 1 + length(siblings.vector()) + 2 * Integer.BYTES;
    for (var sibling : siblings.all()) {
      length += length(sibling);
    }
    var out = ByteBuffer.allocate(length).put(FORMAT);
    write(out, siblings.vector());
    out.putInt(siblings.all().size());
    for (var sibling : siblings.all()) {
      write(out, sibling);
    }
    return out.putInt(checksum(key, out.array(), out.position())).array();
  }

  /// Encodes a version vector alone, as an empty list of siblings under the empty key.
  public static byte[] encode(VersionVector vector) {
    return encode(Bytes.EMPTY, new Siblings(vector, List.of()));
  }

  public static VersionVector decodeVector(byte[] bytes) {
    return decode(Bytes.EMPTY, bytes).vector();
  }

  /// Decodes the siblings of a key, allocating at most a small multiple of the input's size.
  ///
  /// @throws IllegalArgumentException when the bytes are damaged, or belong to another key
  public static Siblings decode(Bytes key, byte[] bytes) {
    int end = bytes.length - Integer.BYTES;
    require(end > 0 && ByteBuffer.wrap(bytes).getInt(end) == checksum(key, bytes, end), "checksum");
    var in = ByteBuffer.wrap(bytes, 0, end);
    require(in.get() == FORMAT, "format");
    try {
      var vector = vector(in);
      var all = new ArrayList<Sibling>();
      for (int left = count(in, in.remaining()); left > 0; left--) {
        all.add(sibling(in));
      }
      require(!in.hasRemaining(), "length");
      return new Siblings(vector, all);
    } catch (BufferUnderflowException e) {
      throw new IllegalArgumentException("siblings end too early", e);
    }
  }

  private static void write(ByteBuffer out, Sibling sibling) {
    write(out, sibling.dot());
    out.putLong(sibling.timeMs());
    switch (sibling) {
      case Sibling.Value value -> {
        out.put(VALUE);
        write(out, value.bytes().array());
      }
      case Sibling.Tombstone(_, _, var element, var observed) -> {
        out.put(element == null ? DELETE : REMOVE);
        if (element != null) {
          write(out, element.array());
        }
        write(out, observed);
      }
    }
  }

  private static void write(ByteBuffer out, VersionVector vector) {
    out.putLong(vector.epoch());
    out.putInt(vector.newest().size());
    for (var dot : vector.newest()) {
      write(out, dot);
    }
  }

  private static void write(ByteBuffer out, Dot dot) {
    write(out, dot.actor().store().getBytes(UTF_8));
    out.putLong(dot.actor().incarnation());
    out.putLong(dot.counter());
  }

  private static void write(ByteBuffer out, byte[] bytes) {
    out.putInt(bytes.length);
    out.put(bytes);
  }

  private static int length(Sibling sibling) {
    int payload =
        switch (sibling) {
          case Sibling.Value value -> length(value.bytes().array());
          case Sibling.Tombstone(_, _, var element, var observed) ->
              (element == null ? 0 : length(element.array())) + length(observed);
        };
    return length(sibling.dot()) + Long.BYTES + 1 + payload;
  }

  private static int length(VersionVector vector) {
    int length = Long.BYTES + Integer.BYTES;
    for (var dot : vector.newest()) {
      length += length(dot);
    }
    return length;
  }

  private static int length(Dot dot) {
    return length(dot.actor().store().getBytes(UTF_8)) + 2 * Long.BYTES;
  }

  private static int length(byte[] bytes) {
    return Integer.BYTES + bytes.length;
  }

  private static Sibling sibling(ByteBuffer in) {
    var dot = dot(in);
    long time = in.getLong();
    return switch (in.get()) {
      case VALUE -> new Sibling.Value(dot, time, Bytes.wrap(bytes(in)));
      case DELETE -> new Sibling.Tombstone(dot, time, null, vector(in));
      case REMOVE -> new Sibling.Tombstone(dot, time, Bytes.wrap(bytes(in)), vector(in));
      default -> throw new IllegalArgumentException("a sibling of an unknown kind");
    };
  }

  private static VersionVector vector(ByteBuffer in) {
    long epoch = in.getLong();
    var dots = new ArrayList<Dot>();
    for (int left = count(in, ACTORS_MAX); left > 0; left--) {
      dots.add(dot(in));
    }
    return new VersionVector(epoch, dots);
  }

  private static Dot dot(ByteBuffer in) {
    return new Dot(new Actor(new String(bytes(in), UTF_8), in.getLong()), in.getLong());
  }

  private static byte[] bytes(ByteBuffer in) {
    var bytes = new byte[count(in, in.remaining())];
    in.get(bytes);
    return bytes;
  }

  private static int count(ByteBuffer in, int max) {
    int count = in.getInt();
    require(count >= 0 && count <= max, "count");
    return count;
  }

  private static int checksum(Bytes key, byte[] bytes, int length) {
    var crc = new CRC32C();
    crc.update(key.array());
    crc.update(bytes, 0, length);
    return (int) crc.getValue();
  }

  private static void require(boolean holds, String what) {
    if (!holds) {
      throw new IllegalArgumentException("siblings with a wrong " + what);
    }
  }
}
