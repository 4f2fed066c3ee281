package io.ringhold.server.shard;

import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import io.ringhold.server.shard.ClientSessions.Verdict;
import io.ringhold.storage.Cursor;
import io.ringhold.storage.Direction;
import io.ringhold.storage.Snapshot;
import io.ringhold.storage.Versioned;
import io.ringhold.txn.TxnId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Remembers the requests that have an idempotency key as expiring rows of the shard's store. They
/// take no heap, so no other request can push them out.
///
/// A write has one row for each operation, which a split gives to the owner of that operation's
/// key. A transaction has one row at its anchor, with the id under which it is recorded.
final class IdempotencyRows {
  /// How long a row lasts: the promised hour, and a minute for differences between clocks. All
  /// replicas must agree, so a change needs a new feature level.
  static final long KEEP_MS = 61 * 60_000;

  /// These rows sort before those of transactions, whose names begin with 0x80 or more.
  private static final Bytes PREFIX = StorageKeys.TRANSACTIONS.concat(Bytes.wrap(new byte[1]));

  static final KeyRange RANGE = KeyRange.prefix(PREFIX);

  private static final int HASH_AT = PREFIX.length() + RequestIdentity.Key.BYTES + Integer.BYTES;
  private static final int NAME_BYTES = HASH_AT + Long.BYTES + Short.BYTES;

  /// @param outcome the result of one operation, or the failed condition of the whole write. It is
  ///   null in the row of a transaction
  private record Row(TxnId request, @Nullable Outcome outcome) {
    boolean answers(RequestIdentity identity) {
      return outcome != null
          && request.client().equals(identity.clientId())
          && request.request() == identity.requestId();
    }

    Bytes encode() {
      byte[] answer = outcome == null ? new byte[0] : OutcomeCodec.encode(outcome);
      var out =
          ByteBuffer.allocate(
              2 * Long.BYTES + Integer.BYTES + request.client().length() + answer.length);
      LogEntryCodec.putBytes(request.client(), out.putLong(request.issuedAtMs()));
      return Bytes.wrap(out.putLong(request.request()).put(answer).array());
    }

    static Row decode(Bytes encoded) {
      ByteBuffer in = ByteBuffer.wrap(encoded.array());
      var request = new TxnId(in.getLong(), LogEntryCodec.getBytes(in), in.getLong());
      return new Row(request, in.hasRemaining() ? OutcomeCodec.decode(in) : null);
    }
  }

  private final InternalRows rows;

  IdempotencyRows(InternalRows rows) {
    this.rows = rows;
  }

  static boolean isRow(Bytes stored) {
    return stored.startsWith(PREFIX);
  }

  static boolean areIn(Snapshot snapshot, long nowMs) {
    try (Cursor rows = snapshot.scan(RANGE, Direction.FORWARD, nowMs)) {
      return rows.next();
    }
  }

  /// Returns the position on the ring of the key that a row belongs to.
  static long hash(Bytes name) {
    return ByteBuffer.wrap(name.array()).getLong(HASH_AT);
  }

  /// Returns the names of a write's rows, in the order of its operations; none if it has no key.
  static List<Bytes> names(Command.Write write) {
    if (!(write.identity() instanceof RequestIdentity identity
        && identity.key() instanceof RequestIdentity.Key key)) {
      return List.of();
    }
    // Operations are numbered within their hash, because no split separates those.
    Map<Long, Integer> counts = new HashMap<>();
    List<Bytes> names = new ArrayList<>();
    for (Operation operation : write.operations()) {
      int earlier = counts.merge(StorageKeys.hash(operation.key()), 1, Integer::sum) - 1;
      names.add(name(key.hash(), operation.key(), earlier));
    }
    return List.copyOf(names);
  }

  static Bytes nameOfTransaction(Bytes key, Bytes anchor) {
    return name(key, anchor, 0);
  }

  /// The name has the keyspace's id, so a keyspace that is dropped and created again knows no key.
  private static Bytes name(Bytes key, Bytes storageKey, int number) {
    ByteBuffer out = ByteBuffer.allocate(NAME_BYTES).put(PREFIX.array()).put(key.array());
    out.putInt(StorageKeys.keyspace(storageKey)).putLong(StorageKeys.hash(storageKey));
    return Bytes.wrap(out.putShort((short) number).array());
  }

  /// Decides a write whose key is remembered, or is too old to tell. Empty means that it is new.
  Optional<Verdict> judge(RequestIdentity identity, Command.Write write, EntryTime time) {
    List<Row> found =
        names(write).stream().map(name -> get(name, time)).filter(Objects::nonNull).toList();
    if (found.isEmpty()) {
      return identity.isTimed() && identity.issuedAtMs() <= time.nowMs() - KEEP_MS
          ? Optional.of(new Verdict.Refuse("the time in its idempotency key is over an hour ago"))
          : Optional.empty();
    }
    boolean isRetry =
        found.size() == write.operations().size()
            && found.stream().allMatch(row -> row.answers(identity));
    return Optional.of(isRetry ? new Verdict.Repeat(joined(found)) : new Verdict.KeyReused());
  }

  private static Outcome joined(List<Row> found) {
    Outcome first = Objects.requireNonNull(found.getFirst().outcome());
    if (!(first instanceof Outcome.Written written)) {
      return first;
    }
    List<Long> versions = new ArrayList<>();
    List<Boolean> existed = new ArrayList<>();
    for (Row row : found) {
      if (row.outcome() instanceof Outcome.Written one) {
        versions.add(one.firstVersion());
        existed.addAll(one.existed());
      }
    }
    return Outcome.Written.of(written.receipt(), versions, existed, written.number());
  }

  void remember(RequestIdentity identity, Command.Write write, Outcome outcome, EntryTime time) {
    var request = new TxnId(identity.issuedAtMs(), identity.clientId(), identity.requestId());
    // A key with a time is not refused as too old until an hour after that time.
    long sinceMs = identity.isTimed() ? identity.issuedAtMs() : time.nowMs();
    List<Bytes> names = names(write);
    for (int i = 0; i < names.size(); i++) {
      Outcome own =
          outcome instanceof Outcome.Written all
              ? new Outcome.Written(
                  all.receipt(), all.version(i), List.of(all.existed().get(i)), all.number())
              : outcome;
      put(names.get(i), new Row(request, own), sinceMs, time);
    }
  }

  /// Returns the id of the request that has used this key at this anchor, or null.
  @Nullable TxnId registered(Bytes key, Bytes anchor, EntryTime time) {
    return get(nameOfTransaction(key, anchor), time) instanceof Row row ? row.request() : null;
  }

  void register(Bytes key, Bytes anchor, TxnId txn, EntryTime time) {
    put(nameOfTransaction(key, anchor), new Row(txn, null), txn.issuedAtMs(), time);
  }

  /// Compactions remove an expired row at another time on each replica, so it must not count.
  private @Nullable Row get(Bytes name, EntryTime time) {
    return Versioned.living(rows.get(name), time.nowMs()) instanceof Versioned found
        ? Row.decode(found.value())
        : null;
  }

  private void put(Bytes name, Row row, long sinceMs, EntryTime time) {
    rows.put(name, row.encode(), Math.max(sinceMs, time.latestMs()) + KEEP_MS);
  }
}
