package io.ringhold.server.shard;

import static java.util.Objects.requireNonNullElse;

import io.ringhold.bytes.Bytes;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One put or delete in a shard's [ChangeHistory], as watches and backups read it.
///
/// @param value null for a delete
/// @param leased whether the key is a lease, or is attached to one
/// @param knowsOld whether the shard has looked up the old value
/// @param old null if the key did not exist, or the shard has not looked
/// @param transaction the id of its transaction; empty for any other write
public record ChangeEvent(
    Bytes key,
    @Nullable Bytes value,
    long version,
    long writtenAtMs,
    long expiresAtMs,
    boolean leased,
    boolean knowsOld,
    @Nullable Bytes old,
    String transaction) {
  private static final int HAS_VALUE = 1;
  private static final int LEASED = 2;
  private static final int KNOWS_OLD = 4;
  private static final int HAS_OLD = 8;
  private static final int IN_TRANSACTION = 16;

  public ChangeEvent withKey(Bytes other) {
    return new ChangeEvent(
        other, value, version, writtenAtMs, expiresAtMs, leased, knowsOld, old, transaction);
  }

  ChangeEvent withoutOld() {
    return new ChangeEvent(
        key, value, version, writtenAtMs, expiresAtMs, leased, true, null, transaction);
  }

  /// Returns the size of the key, the new value and the old value together.
  public long bytes() {
    return key.length() + (value == null ? 0L : value.length()) + (old == null ? 0 : old.length());
  }

  Bytes encode() {
    List<Bytes> parts =
        List.of(key, requireNonNullElse(value, Bytes.EMPTY), requireNonNullElse(old, Bytes.EMPTY));
    int flags =
        (value != null ? HAS_VALUE : 0)
            | (leased ? LEASED : 0)
            | (knowsOld ? KNOWS_OLD : 0)
            | (old != null ? HAS_OLD : 0)
            | (transaction.isEmpty() ? 0 : IN_TRANSACTION);
    int bytes = 1 + 3 * Long.BYTES + parts.size() * Integer.BYTES + (int) bytes();
    ByteBuffer out =
        ByteBuffer.allocate(bytes + (transaction.isEmpty() ? 0 : Long.BYTES))
            .put((byte) flags)
            .putLong(version)
            .putLong(writtenAtMs)
            .putLong(expiresAtMs);
    parts.forEach(part -> LogEntryCodec.putBytes(part, out));
    if (!transaction.isEmpty()) {
      out.putLong(HexFormat.fromHexDigitsToLong(transaction));
    }
    return Bytes.wrap(out.array());
  }

  static ChangeEvent decode(ByteBuffer in) {
    int flags = in.get();
    long version = in.getLong();
    long writtenAtMs = in.getLong();
    long expiresAtMs = in.getLong();
    Bytes key = LogEntryCodec.getBytes(in);
    Bytes value = LogEntryCodec.getBytes(in);
    Bytes old = LogEntryCodec.getBytes(in);
    return new ChangeEvent(
        key,
        (flags & HAS_VALUE) == 0 ? null : value,
        version,
        writtenAtMs,
        expiresAtMs,
        (flags & LEASED) != 0,
        (flags & KNOWS_OLD) != 0,
        (flags & HAS_OLD) == 0 ? null : old,
        (flags & IN_TRANSACTION) == 0 ? "" : HexFormat.of().toHexDigits(in.getLong()));
  }
}
