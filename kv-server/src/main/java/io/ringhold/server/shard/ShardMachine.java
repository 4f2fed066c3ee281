package io.ringhold.server.shard;

import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import io.ringhold.ring.Arc;
import io.ringhold.storage.Cursor;
import io.ringhold.storage.Direction;
import io.ringhold.storage.LiveKey;
import io.ringhold.storage.LogPosition;
import io.ringhold.storage.Shard;
import io.ringhold.storage.Snapshot;
import io.ringhold.storage.Versioned;
import io.ringhold.storage.WriteBatch;
import io.ringhold.txn.Attempt;
import io.ringhold.txn.Participant;
import io.ringhold.txn.TxnRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The deterministic state machine of a shard. One thread applies log entries; any thread may read.
public final class ShardMachine {
  /// Large edits are refused once a log entry's edits total this, or it could copy gigabytes.
  private static final int EDITED_BYTES_PER_ENTRY = 8 << 20;

  /// An edit that stores at most this many bytes, like a counter's, is not refused for that limit.
  private static final int SMALL_EDIT_BYTES = 256;

  private final int shard;
  private final Shard store;
  private final KeyLookups lookups;
  private final ClientSessions sessions;
  private final InternalRows internal;
  private final WriteDeduplicator deduplicator;
  private final ChangeHistory history;
  private final Leases leases;
  private final ShardTransactions transactions;
  private final AtomicLong deletedBytes = new AtomicLong();
  private volatile long fence;
  private long editedBytesInEntry;

  /// The part of the ring that the shard owns. After a split, its store may still hold other keys.
  private volatile Arc arc;

  private volatile boolean isApplying;

  public ShardMachine(int shard, Shard store) {
    this.shard = shard;
    this.store = store;
    ShardMetadata metadata = ShardMetadata.decode(shard, store.attachment());
    this.sessions = metadata.sessions();
    this.internal = new InternalRows(store);
    this.deduplicator = new WriteDeduplicator(sessions, new IdempotencyRows(internal));
    this.history = metadata.history();
    this.lookups = new KeyLookups(store, history);
    this.leases = metadata.leases();
    this.fence = metadata.fence();
    this.arc = metadata.arc();
    this.transactions =
        new ShardTransactions(
            shard, store, internal, lookups, metadata, this::arc, deletedBytes::addAndGet);
  }

  /// Returns the keys of all leases and their attached keys, from a checkpoint's [ShardMetadata].
  public static List<Bytes> leasedKeys(int shard, Bytes attachment) {
    return ShardMetadata.decode(shard, attachment).leases().keys();
  }

  public int leases() {
    return leases.count();
  }

  public synchronized List<Leases.Held> heldLeases() {
    return leases.held();
  }

  /// Returns the key of the lease that this command releases, or null.
  public @Nullable Bytes leaseReleasedBy(Command command) {
    return command instanceof Command.Write(var _, var operations)
            && operations.size() == 1
            && operations.getFirst() instanceof Operation.Delete delete
            && leases.isReleasedBy(delete)
        ? delete.key()
        : null;
  }

  /// Whether the shard has stored an idempotency key. That proves that all nodes can read them.
  public boolean hasHadIdempotencyKeys() {
    return internal.hasHadIdempotencyRows();
  }

  public KeyLookups lookups() {
    return lookups;
  }

  public ChangeHistory history() {
    return history;
  }

  public synchronized boolean hasHistory() {
    return !history.isEmpty();
  }

  /// Returns the shard's time at which the next lease ends, or [Long#MAX_VALUE] if there is none.
  public long nextLeaseEndMs() {
    return leases.nextEndMs();
  }

  /// Returns the size of the shard's tables, or empty while they hold keys that were split off.
  public OptionalLong bytes() {
    return store.bytesOf(ShardMetadata.kept(arc, StorageKeys.HISTORY));
  }

  /// Returns the newest epoch of an applied [Command.Fence] or split. Older orders are refused.
  public long fence() {
    return fence;
  }

  /// Returns roughly how many bytes were deleted since the shard was opened. It is not replicated.
  public long deletedBytes() {
    return deletedBytes.get();
  }

  public int shard() {
    return shard;
  }

  public Arc arc() {
    return arc;
  }

  /// Applies one log entry and answers its commands in their order.
  public synchronized List<Outcome> apply(LogEntry entry, long term, long index) {
    isApplying = true;
    try {
      return applyCommands(entry, term, index);
    } finally {
      isApplying = false;
    }
  }

  /// Whether a read would block now: the shard has transaction locks and is applying an entry.
  public boolean wouldReadsWait() {
    return isApplying && transactions.freeSince() == ShardTransactions.LOCKED;
  }

  private List<Outcome> applyCommands(LogEntry entry, long term, long index) {
    long beforeMs = store.applied().timestampMs();
    EntryTime time = EntryTime.of(entry, beforeMs);
    long nowMs = time.nowMs();
    long elapsedMs = 0;
    if (entry.clocks() instanceof LogEntry.Clocks clocks) {
      elapsedMs = clocks.term() == term ? clocks.elapsedMs() : 0;
      // Leases expire by the real elapsed time, as their holders count it, even if clocks jump.
      leases.shift(nowMs - beforeMs - elapsedMs);
    }
    transactions.beginEntry(time, elapsedMs, entry.hasRulesOfLevel12());
    Receipt receipt = new Receipt(shard, term, index);
    List<Outcome> outcomes = new ArrayList<>(entry.commands().size());
    // A split changes no key: the new shard begins from the state before its entry.
    if (entry.commands().stream().noneMatch(Command.Split.class::isInstance)) {
      endDueLeases(nowMs);
    }
    for (Command command : entry.commands()) {
      outcomes.add(
          switch (command) {
            case Command.Write write -> applyInTurn(write, null, receipt, time);
            case Command.Queued queued ->
                applyInTurn(queued.write(), queued.place(), receipt, time);
            case Command.Transact step -> {
              Outcome outcome = transactions.apply(step, receipt);
              endDueLeases(nowMs); // before the next command can lock their keys again
              yield outcome;
            }
            case Command.Renew renew -> renew(renew, receipt, nowMs);
            case Command.KeepHistory limits -> {
              history.keep(limits);
              yield new Outcome.Written(receipt, 0, List.of());
            }
            case Command.KeepKeyspaceHistory(var keyspace, var limits) -> {
              history.keep(keyspace, limits, store.lastSequence());
              yield new Outcome.Written(receipt, 0, List.of());
            }
            case Command.Reserve(var seenArc, var version)
                when isUntouched(seenArc, version, nowMs) ->
                // No row has this key, so the delete only uses up a version.
                new Outcome.Written(
                    receipt, store.write(new WriteBatch().delete(StorageKeys.HISTORY)), List.of());
            case Command.Reserve _, Command.Install _ ->
                new Outcome.ConditionFailed(receipt, 0, store.lastSequence());
            case Command.DigestMark() -> new Outcome.Marked(receipt);
            case Command.Fence(var epoch) -> {
              fence = Math.max(fence, epoch);
              yield new Outcome.Fenced(receipt, fence);
            }
            case Command.Split split -> {
              if (isDividedBy(split)) {
                arc = arc.before(split.border());
                leases.retain(arc);
                transactions.afterSplit();
              }
              fence = Math.max(fence, split.fence());
              yield new Outcome.Fenced(receipt, fence);
            }
          });
    }
    if (internal.hasChanges()) {
      history.note(store, internal.takeChanges(), transactions.stamp());
    }
    transactions.endEntry(index);
    history.endEntry(nowMs);
    editedBytesInEntry = 0;
    if (entry.limitsAnswers()) {
      sessions.limitAnswers();
    }
    store.advance(new LogPosition(term, index, nowMs));
    return outcomes;
  }

  private void endDueLeases(long nowMs) {
    if (leases.nextEndMs() <= nowMs) {
      WriteBatch deletes = leases.expire(nowMs, transactions::hasIntent);
      history.write(store, deletes, leases::contains, transactions.stamp());
    }
  }

  /// Advances the applied position past an entry without commands, such as a change of the voters.
  public void advance(long term, long index) {
    store.advance(new LogPosition(term, index, store.applied().timestampMs()));
  }

  /// Whether the split gives part of this shard's hash range away. It does not if the shard has
  /// seen a command of a newer cluster epoch, or if the split was applied before.
  public boolean isDividedBy(Command.Split split) {
    return split.fence() >= fence && split.border() != arc.start() && arc.contains(split.border());
  }

  /// Whether this restore command takes effect, and replaces the shard's tables by the uploaded
  /// ones. If so, its entry must not go to [#apply]: the upload becomes the state after it.
  public boolean isReplacedBy(Command.Install install) {
    return isUntouched(install.arc(), install.version(), store.applied().timestampMs());
  }

  /// Whether a restore may replace the shard: its hash range is still `seenArc`, it has had no
  /// write since sequence `version`, it is not recording history, which would miss the new keys,
  /// and it has never seen a transaction, whose rows would be lost.
  private boolean isUntouched(Arc seenArc, long version, long nowMs) {
    return store.lastSequence() == version
        && arc.equals(seenArc)
        && transactions.participant() == null
        && !history.hasReadersAt(nowMs);
  }

  /// Returns the command that reserves the shard for a restore, or empty if it has a key in this
  /// arc or remembers an idempotency key, whose row the restore would lose. The check may read many
  /// deletes, so it is not part of applying the command.
  public Optional<Command.Reserve> reservation(Arc asked) {
    try (Snapshot snapshot = store.snapshot();
        Cursor cursor =
            snapshot.scan(StorageKeys.DATA, Direction.FORWARD, snapshot.position().timestampMs())) {
      if (IdempotencyRows.areIn(snapshot, snapshot.position().timestampMs())) {
        return Optional.empty();
      }
      while (cursor.next()) {
        if (StorageKeys.isIn(asked, cursor.key())) {
          return Optional.empty();
        }
      }
      return Optional.of(new Command.Reserve(asked, snapshot.sequence()));
    }
  }

  private boolean isOwn(Command.Write write) {
    return write.operations().stream()
        .allMatch(operation -> StorageKeys.isIn(arc, operation.key()));
  }

  public Refusal split() {
    return Refusal.of(
        Refusal.Reason.SHARD_SPLIT,
        "shard %d was split, and what was asked for belongs to another shard now; nothing was done, try again"
            .formatted(shard));
  }

  private Outcome renew(Command.Renew renew, Receipt receipt, long nowMs) {
    if (!StorageKeys.isIn(arc, renew.lease())) {
      return new Outcome.Refused(split());
    }
    if (!leases.isHeld(renew.lease(), renew.token())) {
      return new Outcome.ConditionFailed(receipt, 0, Outcome.ConditionFailed.LEASE_ENDED);
    }
    leases.renew(renew.lease(), nowMs);
    return new Outcome.Written(receipt, renew.token(), List.of());
  }

  private Outcome applyInTurn(
      Command.Write write, @Nullable Attempt place, Receipt receipt, EntryTime time) {
    if (!isOwn(write)) {
      return new Outcome.Refused(split());
    }
    if (!transactions.admit(write, place)) {
      return new Outcome.Refused(Refusal.locked(shard));
    }
    return write.identity() instanceof RequestIdentity identity
        ? deduplicator.applyOnce(
            identity, write, receipt, time, () -> write(write.operations(), receipt, time))
        : write(write.operations(), receipt, time);
  }

  private Outcome write(List<Operation> operations, Receipt receipt, EntryTime time) {
    long nowMs = time.nowMs();
    WriteBatch batch = new WriteBatch();
    List<Boolean> existed = new ArrayList<>(operations.size());
    long number = 0;
    for (int i = 0; i < operations.size(); i++) {
      Operation operation = operations.get(i);
      if (operation.condition() instanceof Condition.IfHeld held
          && !leases.isHeld(held.lease(), held.token())) {
        return new Outcome.ConditionFailed(receipt, i, Outcome.ConditionFailed.LEASE_ENDED);
      }
      LiveKey current =
          KeyLookups.isNeededBy(operation) ? lookups.get(operation.key(), time) : null;
      if (time.doubtMs() > 0 && dependsOnTheTime(operation, current, time)) {
        return new Outcome.Refused(Refusal.clocksDiffer(shard, time.doubtMs()));
      }
      long version = current == null ? 0 : current.version();
      if (!operation.condition().holds(version)) {
        return new Outcome.ConditionFailed(receipt, i, version);
      }
      existed.add(version != 0);
      switch (operation) {
        case Operation.Put(var key, var value, var _, var ttlMs, var _) ->
            batch.put(key, value, ttlMs == 0 ? Versioned.NEVER : nowMs + ttlMs);
        case Operation.Delete(var key, var _) -> {
          batch.delete(key);
          deletedBytes.addAndGet(current == null ? 0 : key.length() + current.valueBytes());
        }
        case Operation.Edit edit -> {
          switch (effect(edit, current, nowMs)) {
            case ReadModifyWrite.Impossible(var cause) -> {
              return new Outcome.ConditionFailed(receipt, i, cause);
            }
            case ReadModifyWrite.Stored stored -> {
              if (editedBytesInEntry >= EDITED_BYTES_PER_ENTRY
                  && stored.value().length() > SMALL_EDIT_BYTES) {
                return new Outcome.Refused(tooManyEdits());
              }
              batch.put(edit.key(), stored.value(), stored.expiresAtMs());
              editedBytesInEntry += stored.value().length();
              number = stored.number();
            }
          }
        }
      }
    }
    if (!leases.haveRoomFor(operations)) {
      return new Outcome.ConditionFailed(receipt, 0, Outcome.ConditionFailed.TOO_MANY_LEASES);
    }
    leases.apply(operations, batch, store.lastSequence() + 1, nowMs);
    long firstVersion = history.write(store, batch, leases::contains, transactions.stamp());
    return new Outcome.Written(receipt, firstVersion, existed, number);
  }

  /// Computes an edit's result, which is `Impossible` if it would end a lease or detach its key.
  private ReadModifyWrite.Effect effect(
      Operation.Edit edit, @Nullable LiveKey current, long nowMs) {
    return leases.isFreedBy(edit)
        ? new ReadModifyWrite.Impossible(Outcome.ConditionFailed.LEASED)
        : edit.rewrite().applyTo(lookups.inputOf(edit.rewrite(), current), nowMs);
  }

  private Refusal tooManyEdits() {
    return Refusal.of(
        Refusal.Reason.OVERLOADED,
        "shard %d was asked to rewrite too many large values at once; not applied, try again"
            .formatted(shard));
  }

  private static boolean dependsOnTheTime(
      Operation operation, @Nullable LiveKey current, EntryTime time) {
    long ttlMs =
        switch (operation) {
          case Operation.Put put -> put.ttlMs();
          case Operation.Delete _ -> 0;
          case Operation.Edit edit -> edit.rewrite().beginsTtlMs(current != null);
        };
    return ttlMs != 0 || (current != null && current.expiresAtMs() <= time.latestMs());
  }

  /// Answers a query from the current state, at the time of the last log entry. So all replicas
  /// that are at this entry give the same answer.
  public QueryResult answer(Query query) {
    return switch (query) {
      case Query.Get(var key) -> {
        // The receipt is read first, so the value may be newer than it says, but never older.
        LogPosition at = store.applied();
        Versioned value = Versioned.living(store.get(key), at.timestampMs());
        // The arc is checked last: a key that is still owned was also owned when it was read.
        yield StorageKeys.isIn(arc, key)
            ? new QueryResult.Value(receipt(at), value)
            : new QueryResult.Refused(split());
      }
      case Query.Scan _ -> {
        try (ShardView view = view(query)) {
          yield answer(query, view);
        }
      }
    };
  }

  /// Answers a linearizable read, or returns `Locked` with the transactions that it must wait for.
  ///
  /// @param awaited null, or on a retry the last `Locked` set, so newer writers are ignored
  public QueryResult answerUnlessLocked(Query query, @Nullable Set<Attempt> awaited) {
    return query.readMode().call(() -> answerOrFindLocks(query, awaited));
  }

  private QueryResult answerOrFindLocks(Query query, @Nullable Set<Attempt> awaited) {
    long freeSince = transactions.freeSince();
    if (freeSince != ShardTransactions.LOCKED) {
      QueryResult answer = answer(query);
      if (transactions.freeSince() == freeSince) {
        return answer;
      }
    }
    ShardView view;
    synchronized (this) {
      Set<Attempt> writers = ask(shared -> shared.beforeRead(query.range(), awaited), Set.of());
      if (!writers.isEmpty()) {
        return new QueryResult.Locked(writers);
      }
      view = view(query);
    }
    try (view) {
      return answer(query, view);
    }
  }

  /// Answers a non-linearizable read, which never waits for a transaction. An expired value whose
  /// TTL an open transaction may extend is still shown; [ShardCompactionFilter] keeps it stored.
  public QueryResult answerWeakly(Query query) {
    long freeSince = transactions.freeSince();
    boolean wasFree = freeSince != ShardTransactions.LOCKED;
    if (wasFree || query instanceof Query.Get) {
      QueryResult answer = answer(query);
      if ((answer instanceof QueryResult.Value found && found.value() != null)
          || (wasFree && transactions.freeSince() == freeSince)) {
        return answer;
      }
    }
    ShardView view;
    List<TxnRow.Intent> intents;
    Arc owned;
    synchronized (this) {
      intents = ask(shared -> shared.prolonging(query.range()), List.of());
      owned = query instanceof Query.Scan scan ? scan.arc() : arc;
      view = view(query);
    }
    // The values may be on the disk, so they are read without the lock that applying needs.
    try (view) {
      for (TxnRow.Intent intent : intents) {
        if (StorageKeys.isIn(owned, intent.key())
            && view.snapshot().get(intent.key()) instanceof Versioned value) {
          view.showExpired(intent.key(), value);
        }
      }
      return answer(query, view);
    }
  }

  private QueryResult answer(Query query, ShardView view) {
    return switch (query) {
      case Query.Get(var key) ->
          StorageKeys.isIn(arc, key) ? view.get(key) : new QueryResult.Refused(split());
      case Query.Scan scan ->
          arc.covers(scan.arc()) ? view.page(scan) : new QueryResult.Refused(split());
    };
  }

  private ShardView view(Query query) {
    return view(query instanceof Query.Scan ? query.range() : null);
  }

  /// Opens a read snapshot between two log entries, so that its keys and leases are consistent.
  ///
  /// @param scanned the range that will be scanned; null for a get
  public synchronized ShardView view(@Nullable KeyRange scanned) {
    return new ShardView(
        shard, store.snapshot(), scanned == null ? Set.of() : leases.keysIn(scanned));
  }

  /// Applies a read-only function to the shard's transaction state, between two log entries.
  ///
  /// @param none the answer of a shard that has never seen a transaction
  public synchronized <T> T ask(Function<Participant, T> question, T none) {
    return transactions.participant() instanceof Participant shared ? question.apply(shared) : none;
  }

  /// Whether no transaction is under way here. It does not wait for an entry to be applied.
  public boolean isAtRest() {
    return transactions.isAtRest();
  }

  /// Returns a time such that no future write of this shard will be dated earlier.
  public long completeAtMs() {
    return transactions.completeAtMs();
  }

  /// Returns a time such that no past write of this shard is dated later.
  public synchronized long writtenAtMs() {
    return transactions.stamp().writtenAtMs();
  }

  /// Returns the latest that the real time can have been at the last log entry. It exceeds the
  /// shard's time only if clocks disagreed then, and an entry was applied since the shard opened.
  public synchronized long latestMs() {
    return transactions.time().latestMs();
  }

  private Receipt receipt(LogPosition position) {
    return new Receipt(shard, position.term(), position.index());
  }

  /// Returns the encoded [ShardMetadata], which is stored with each flush and checkpoint.
  public Bytes attachment() {
    return new ShardMetadata(fence, arc, null, history, leases, transactions.marks(), sessions)
        .encode();
  }

  /// Returns the metadata to store right before a split. It names the new shard and its first hash,
  /// as that shard starts from the same bytes.
  public Bytes attachment(Command.Split split) {
    var division = new ShardMetadata.Division(split.child(), split.border());
    return new ShardMetadata(fence, arc, division, history, leases, transactions.marks(), sessions)
        .encode();
  }
}
