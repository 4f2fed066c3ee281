package io.ringhold.server.shard;

import io.ringhold.bytes.Bytes;
import io.ringhold.ring.Arc;
import io.ringhold.storage.entry.Entry;
import io.ringhold.txn.TxnWatermarks;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A shard's replicated state besides its keys, such as sessions and leases; saved with each flush.
///
/// @param arc the shard's part of the ring; all of it until the shard is split for the first time
/// @param division what the next log entry splits off: the new shard begins from the same bytes
/// @param marks null until the shard has seen a transaction
record ShardMetadata(
    long fence,
    Arc arc,
    @Nullable Division division,
    ChangeHistory history,
    Leases leases,
    @Nullable TxnWatermarks marks,
    ClientSessions sessions) {
  /// The tag byte before the optional hash range. Only the sessions, which come last, have no tag.
  private static final byte WITH_ARC = 16;

  private static final byte WITH_HISTORY = 17;
  private static final byte WITH_LEASES = 18;
  private static final byte WITH_MARKS = 19;
  private static final byte WITH_RECORDED_KEYSPACES = 20;

  private static final int NO_CHILD = -1;

  /// @param border where the arc of the new shard begins
  record Division(int child, long border) {}

  Bytes encode() {
    byte[] encoded = sessions.encode().array();
    ByteBuffer out =
        ByteBuffer.allocate(
                5
                    + 8 * Long.BYTES
                    + Integer.BYTES
                    + history.encodedBytes()
                    + history.keyspaces().encodedBytes()
                    + leases.encodedBytesMax()
                    + encoded.length)
            .putLong(fence);
    if (!arc.equals(Arc.ALL) || division != null) {
      out.put(WITH_ARC).putLong(arc.start()).putLong(arc.end());
      out.putInt(division == null ? NO_CHILD : division.child());
      out.putLong(division == null ? 0 : division.border());
    }
    if (history.wasAskedFor()) {
      history.encode(out.put(WITH_HISTORY));
    }
    if (!history.keyspaces().isEmpty()) {
      history.keyspaces().encode(out.put(WITH_RECORDED_KEYSPACES));
    }
    if (!leases.isEmpty()) {
      leases.encode(out.put(WITH_LEASES));
    }
    if (marks != null) {
      out.put(WITH_MARKS).putLong(marks.nowMs()).putLong(marks.timeMs());
      out.putLong(marks.elapsedMs()).putLong(marks.openFromMs());
    }
    out.put(encoded);
    return Bytes.wrap(Arrays.copyOf(out.array(), out.position()));
  }

  /// Decodes a shard's metadata. A split's new shard decodes its parent's, and takes its own range.
  static ShardMetadata decode(int shard, @Nullable Bytes encoded) {
    if (encoded == null || encoded.length() == 0) {
      return new ShardMetadata(
          0, Arc.ALL, null, new ChangeHistory(), new Leases(), null, new ClientSessions());
    }
    ByteBuffer in = ByteBuffer.wrap(encoded.array());
    long fence = in.getLong();
    Arc arc = decodeArc(shard, in);
    ChangeHistory history = decodeHistory(in);
    if (follows(WITH_RECORDED_KEYSPACES, in)) {
      history.keyspaces().decode(in);
    }
    Leases leases = follows(WITH_LEASES, in) ? Leases.decode(in) : new Leases();
    leases.retain(arc);
    return new ShardMetadata(
        fence,
        arc,
        null,
        history,
        leases,
        follows(WITH_MARKS, in)
            ? new TxnWatermarks(in.getLong(), in.getLong(), in.getLong(), in.getLong())
            : null,
        ClientSessions.decode(encoded.slice(in.position(), encoded.length())));
  }

  /// Returns which entries compactions must keep, by encoded metadata. Sessions are not decoded.
  static Predicate<Entry> kept(int shard, Bytes encoded) {
    ByteBuffer in =
        ByteBuffer.wrap(encoded.array()).position(Math.min(encoded.length(), Long.BYTES));
    Arc arc = decodeArc(shard, in);
    ChangeHistory history = decodeHistory(in);
    return kept(arc, history.wasAskedFor() ? history.firstKey() : StorageKeys.HISTORY);
  }

  /// Returns the compaction filter that keeps the keys in a hash range, and the change history from
  /// `historyFrom` on. History rows stay whatever their hash, so that a split leaves no gaps in it.
  static Predicate<Entry> kept(Arc arc, Bytes historyFrom) {
    if (arc.equals(Arc.ALL) && historyFrom.equals(StorageKeys.HISTORY)) {
      return _ -> true;
    }
    return entry -> {
      Bytes key = Bytes.wrap(entry.copyOfKey());
      if (IdempotencyRows.isRow(key)) {
        return arc.contains(IdempotencyRows.hash(key));
      }
      return key.startsWith(StorageKeys.HISTORY)
          ? key.compareTo(historyFrom) >= 0
          : key.equals(StorageKeys.TRANSACTIONS)
              || StorageKeys.isIn(arc, TransactionRowStore.home(key));
    };
  }

  private static boolean follows(byte tag, ByteBuffer in) {
    return in.hasRemaining() && in.get(in.position()) == tag && in.get() == tag;
  }

  private static ChangeHistory decodeHistory(ByteBuffer in) {
    return follows(WITH_HISTORY, in) ? ChangeHistory.decode(in) : new ChangeHistory();
  }

  private static Arc decodeArc(int shard, ByteBuffer in) {
    if (!follows(WITH_ARC, in)) {
      return Arc.ALL;
    }
    Arc arc = new Arc(in.getLong(), in.getLong());
    int child = in.getInt();
    long border = in.getLong();
    return child == shard ? arc.from(border) : arc;
  }
}
