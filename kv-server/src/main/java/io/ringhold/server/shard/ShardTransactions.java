package io.ringhold.server.shard;

import static java.util.Objects.requireNonNull;

import com.google.common.hash.Hashing;
import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import io.ringhold.ring.Arc;
import io.ringhold.storage.LiveKey;
import io.ringhold.storage.LogPosition;
import io.ringhold.storage.Shard;
import io.ringhold.storage.Versioned;
import io.ringhold.storage.WriteBatch;
import io.ringhold.txn.Attempt;
import io.ringhold.txn.Participant;
import io.ringhold.txn.Txn;
import io.ringhold.txn.TxnId;
import io.ringhold.txn.TxnLimits;
import io.ringhold.txn.TxnReply;
import io.ringhold.txn.TxnRow;
import io.ringhold.txn.TxnStorage;
import io.ringhold.txn.TxnWatermarks;
import io.ringhold.txn.TxnWrite;
import io.ringhold.txn.TxnWriteResult;
import io.ringhold.txn.Value;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Applies the steps of transactions in one shard, by connecting a [Participant] to its store,
/// leases and history. Until the first transaction comes, it changes nothing in them.
///
/// Only the thread that holds the [ShardMachine] may call it, unless a method says otherwise.
public final class ShardTransactions implements TxnStorage {
  /// The limits of transactions. All replicas must agree, so a change needs a new feature level.
  ///
  /// A transaction can be registered up to 10 minutes after its date. Its rows outlast its
  /// idempotency key by that, and by 10 more for shards whose time is ahead of the anchor's.
  public static final TxnLimits LIMITS =
      new TxnLimits(
          2_000, 600_000, IdempotencyRows.KEEP_MS + 1_200_000, 3 << 20, 16 << 10, 8 << 20);

  static final long LOCKED = -1;

  private final int shard;
  private final Shard store;
  private final KeyLookups lookups;
  private final ChangeHistory history;
  private final Leases leases;
  private final Supplier<Arc> arc;
  private final LongConsumer onDelete;
  private final TransactionRowStore rows;
  private final IdempotencyRows idempotency;
  private @Nullable Participant participant;
  private EntryTime time;
  private boolean claimsStopAll;
  private ReadBudget budget = new ReadBudget(false);
  private volatile long freeSince;
  private volatile long completeAtMs;
  private volatile boolean isAtRest;

  /// @param onDelete gets the bytes (key plus old value) of each delete that a transaction applies
  ShardTransactions(
      int shard,
      Shard store,
      InternalRows internal,
      KeyLookups lookups,
      ShardMetadata metadata,
      Supplier<Arc> arc,
      LongConsumer onDelete) {
    this.shard = shard;
    this.store = store;
    this.lookups = lookups;
    this.history = metadata.history();
    this.leases = metadata.leases();
    this.arc = arc;
    this.onDelete = onDelete;
    this.rows = new TransactionRowStore(store, internal);
    this.idempotency = new IdempotencyRows(internal);
    LogPosition applied = store.applied();
    this.time = new EntryTime(applied.timestampMs(), applied.timestampMs(), false);
    open(metadata.marks());
    endEntry(applied.index());
  }

  /// Returns the id by which watchers and clients know a transaction. It is a hash that hides the
  /// client's id, with which others could repeat its requests.
  public static String id(TxnId txn) {
    long hash =
        Hashing.sha256()
            .newHasher()
            .putLong(txn.issuedAtMs())
            .putBytes(txn.client().array())
            .putLong(txn.request())
            .hash()
            .asLong();
    return HexFormat.of().toHexDigits(hash);
  }

  private void open(@Nullable TxnWatermarks marks) {
    participant = marks == null ? null : new Participant(this, marks, LIMITS);
    if (participant != null) {
      participant.letClaimsStopAll(claimsStopAll);
    }
  }

  /// Returns the shard's transaction participant, or null until its first transaction.
  @Nullable Participant participant() {
    return participant;
  }

  @Nullable TxnWatermarks marks() {
    return participant == null ? null : participant.marks();
  }

  void afterSplit() {
    open(marks());
  }

  void beginEntry(EntryTime now, long elapsedMs, boolean hasRulesOfLevel12) {
    time = now;
    budget = new ReadBudget(hasRulesOfLevel12);
    claimsStopAll = !hasRulesOfLevel12;
    if (participant != null) {
      participant.letClaimsStopAll(claimsStopAll);
      participant.advance(now.nowMs(), elapsedMs);
    }
  }

  void endEntry(long index) {
    completeAtMs = participant == null ? time.nowMs() : participant.completeAtMs();
    isAtRest = participant == null || participant.isAtRest();
    if (participant != null && participant.hasLocks()) {
      freeSince = LOCKED;
    } else if (freeSince == LOCKED) {
      freeSince = index;
    }
  }

  /// Returns [#LOCKED] while the shard has locks, or else the log index since which it has none. A
  /// read that sees the same index before and after has met no lock. It is thread-safe.
  long freeSince() {
    return freeSince;
  }

  /// Returns a time such that no future write will be dated earlier. It is thread-safe.
  long completeAtMs() {
    return completeAtMs;
  }

  /// Whether no transaction is under way in the shard. It is thread-safe.
  boolean isAtRest() {
    return isAtRest;
  }

  EntryTime time() {
    return time;
  }

  /// Returns the times with which the change history records a write outside of any transaction.
  ChangeHistory.Stamp stamp() {
    long nowMs = time.nowMs();
    return participant == null
        ? new ChangeHistory.Stamp(nowMs, nowMs, nowMs, "")
        : new ChangeHistory.Stamp(nowMs, participant.timeMs(), participant.completeAtMs(), "");
  }

  boolean hasIntent(Bytes key) {
    return participant != null
        && participant.intents(new KeyRange(key, key.next())).findAny().isPresent();
  }

  /// Whether a non-transactional write may be applied, as no lock blocks it. If it is blocked and
  /// `place` is not null, it joins the keys' wait queues under that id.
  boolean admit(Command.Write write, @Nullable Attempt place) {
    if (participant == null || !participant.hasLocks()) {
      return true;
    }
    Set<Bytes> written = new TreeSet<>();
    Set<Bytes> keys = new TreeSet<>();
    for (Operation operation : write.operations()) {
      written.add(operation.key());
      if (operation.condition() instanceof Condition.IfHeld fence) {
        keys.add(fence.lease());
      }
    }
    // Ending a lease deletes its attached keys. Only those with an intent count: each gets a
    // claim, and a lease can have very many.
    for (Bytes key : List.copyOf(written)) {
      leases.attachedTo(key).stream().filter(this::hasIntent).forEach(written::add);
    }
    keys.addAll(written);
    return participant.admits(place, keys, written);
  }

  Outcome apply(Command.Transact command, Receipt receipt) {
    budget.beginStep();
    if (command.work() instanceof Txn work) {
      if (time.doubtMs() > 0 && dependsOnTheTime(work)) {
        return new Outcome.Refused(Refusal.clocksDiffer(shard, time.doubtMs()));
      }
      if (!budget.admits(work)) {
        return new Outcome.Refused(
            Refusal.of(
                Refusal.Reason.OVERLOADED,
                "shard %d was asked to read too many large values at once; not applied, try again"
                    .formatted(shard)));
      }
    }
    if (participant == null) {
      open(TxnWatermarks.NEW);
      requireNonNull(participant).advance(time.nowMs(), 0);
    }
    TxnReply reply = requireNonNull(participant).apply(command.step());
    budget.answered(reply.answerBytes());
    return new Outcome.Replied(receipt, reply);
  }

  private long beginsTtlMs(TxnWrite write) {
    return switch (write) {
      case TxnWrite.Put put -> put.ttlMs();
      case TxnWrite.Delete _ -> 0;
      case TxnWrite.Edit edit -> rewrite(edit).beginsTtlMs(lookups.get(edit.key(), time) != null);
      case TxnWrite.Edited edited -> edited.ttlMs();
    };
  }

  /// Whether the step starts a TTL, or touches a key that may have expired while clocks differ.
  /// Keys left over from a split must not count, because each replica drops them at another time.
  private boolean dependsOnTheTime(Txn work) {
    return work.writes().stream().anyMatch(write -> owns(write.key()) && beginsTtlMs(write) != 0)
        || work.ranges().stream()
            .anyMatch(is ->
                owns(is.key())
                    && count(is.range(), is.count() + 1)
                        != counted(lookups.firstAtLatest(is.range(), is.count() + 1, time)))
        || work.keys().stream()
            .anyMatch(key ->
                owns(key)
                    && withoutBytes(key) instanceof Value value
                    && value.expiresAtMs() <= time.latestMs());
  }

  @Override
  public boolean owns(Bytes key) {
    return StorageKeys.isIn(arc.get(), key);
  }

  @Override
  public @Nullable Value value(Bytes key) {
    if (!(Versioned.living(store.get(key), time.nowMs()) instanceof Versioned found)) {
      return null;
    }
    budget.lookedUp(key, found.value().length());
    return new Value(found.value(), found.version(), found.expiresAtMs());
  }

  @Override
  public @Nullable Value withoutBytes(Bytes key) {
    return lookUp(key) instanceof LiveKey found
        ? new Value(Bytes.EMPTY, found.version(), found.expiresAtMs())
        : null;
  }

  private @Nullable LiveKey lookUp(Bytes key) {
    LiveKey found = lookups.get(key, time);
    if (found != null) {
      budget.lookedUp(key, found.valueBytes());
    }
    return found;
  }

  @Override
  public int count(KeyRange range, int atMost) {
    return counted(lookups.first(range, atMost, time));
  }

  private int counted(List<LiveKey> keys) {
    keys.forEach(found -> budget.lookedUp(found.key(), found.valueBytes()));
    return keys.size();
  }

  @Override
  public boolean isLease(Bytes key) {
    return leases.isLease(key);
  }

  @Override
  public boolean hasAttachedKeys(Bytes key) {
    return !leases.attachedTo(key).isEmpty();
  }

  @Override
  public boolean isDue(Bytes key) {
    return leases.isDue(key, time.nowMs());
  }

  @Override
  public TxnWrite.Effect effect(TxnWrite.Edit edit) {
    if (leases.contains(edit.key())) {
      return new TxnWrite.Impossible(Outcome.ConditionFailed.LEASED);
    }
    ReadModifyWrite rewrite = rewrite(edit);
    LiveKey current = lookups.get(edit.key(), time);
    budget.edited(edit.key(), current == null ? 0 : current.valueBytes());
    return switch (rewrite.applyTo(lookups.inputOf(rewrite, current), time.nowMs())) {
      case ReadModifyWrite.Impossible(var cause) -> new TxnWrite.Impossible(cause);
      case ReadModifyWrite.Stored(var value, var expiresAtMs, var number) ->
          new TxnWrite.Edited(
              edit.key(), value, rewrite.beginsTtlMs(current != null), expiresAtMs, number);
    };
  }

  private static ReadModifyWrite rewrite(TxnWrite.Edit edit) {
    return switch (edit) {
      case TxnWrite.Increment(var _, var by, var ttlMs) -> new ReadModifyWrite.Increment(by, ttlMs);
      case TxnWrite.SetTtl(var _, var ttlMs) -> new ReadModifyWrite.Ttl(ttlMs);
      case TxnWrite.SetValue(var _, var value) -> new ReadModifyWrite.Value(value);
    };
  }

  @Override
  public List<TxnWriteResult> write(List<TxnWrite> writes, TxnId txn, long timeMs) {
    long nowMs = time.nowMs();
    // A clock that once ran ahead stays in the commit times, and must not prolong values here.
    long bornMs = Math.min(timeMs, nowMs);
    var batch = new WriteBatch();
    List<TxnWriteResult> written = new ArrayList<>();
    for (TxnWrite write : writes) {
      long version = store.lastSequence() + 1 + batch.size();
      switch (write) {
        case TxnWrite.Put(var key, var value, var ttlMs) -> {
          long expiresAtMs = ttlMs == 0 ? Versioned.NEVER : bornMs + ttlMs;
          batch.put(key, value, expiresAtMs);
          written.add(new TxnWriteResult(version, false, expiresAtMs));
        }
        case TxnWrite.Edited(var key, var value, var ttlMs, var keptMs, var number) -> {
          long expiresAtMs = ttlMs == 0 ? keptMs : bornMs + ttlMs;
          batch.put(key, value, expiresAtMs);
          written.add(new TxnWriteResult(version, false, expiresAtMs, number));
        }
        case TxnWrite.Edit edit -> throw new IllegalArgumentException("not its effect: " + edit);
        case TxnWrite.Delete(var key) -> {
          LiveKey old = lookUp(key);
          batch.delete(key);
          onDelete.accept(old == null ? 0 : key.length() + old.valueBytes());
          written.add(new TxnWriteResult(version, old != null, Versioned.NEVER));
        }
      }
      leases.free(write.key());
    }
    long boundMs = Math.min(timeMs, requireNonNull(participant).completeAtMs());
    history.write(
        store, batch, _ -> false, new ChangeHistory.Stamp(nowMs, timeMs, boundMs, id(txn)));
    return written;
  }

  @Override
  public @Nullable TxnRow get(TxnRow.Name name) {
    return rows.get(name);
  }

  @Override
  public void put(TxnRow row) {
    rows.put(row);
  }

  @Override
  public void remove(TxnRow.Name name) {
    rows.remove(name);
  }

  @Override
  public @Nullable TxnId registered(Bytes key, Bytes anchor) {
    return idempotency.registered(key, anchor, time);
  }

  @Override
  public void register(Bytes key, Bytes anchor, TxnId txn) {
    idempotency.register(key, anchor, txn, time);
  }

  @Override
  public void scan(long issuedFromMs, Consumer<TxnRow> visitor) {
    rows.scan(arc.get(), issuedFromMs, visitor);
  }
}
