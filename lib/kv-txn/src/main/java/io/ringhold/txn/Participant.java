package io.ringhold.txn;

import static java.util.Objects.requireNonNull;

import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One shard's side of two-phase commit. It depends on the log alone, so all replicas end equal.
///
/// Its in-memory state is derived from its stored rows and watermarks. After a restart, a transfer
/// or a split, the shard builds a new participant from those.
public final class Participant {
  /// The attempt that stands for a plain read or write in lock checks. No attempt is younger.
  private static final Attempt NEWCOMER =
      new Attempt(new TxnId(Long.MAX_VALUE, Bytes.EMPTY, 0), Bytes.EMPTY, 0, 0);

  private final TxnStorage rows;
  private final TxnLimits limits;
  private final LockTable locks;
  private final OpenDecisions open = new OpenDecisions();
  private long nowMs;
  private long timeMs;
  private long elapsedMs;
  private boolean claimsStopAll;

  public Participant(TxnStorage rows, TxnWatermarks marks, TxnLimits limits) {
    this.rows = rows;
    this.limits = limits;
    this.locks = new LockTable(rows, limits.openBytes());
    this.nowMs = marks.nowMs();
    this.timeMs = marks.timeMs();
    this.elapsedMs = marks.elapsedMs();
    rows.scan(
        marks.openFromMs(),
        row -> {
          switch (row) {
            case TxnRow.Lock lock -> locks.load(lock);
            case TxnRow.Decision decision when !decision.isFinished() -> open.add(decision);
            case TxnRow.Decision _, TxnRow.Ended _ -> {}
          }
        });
  }

  /// Advances the shard's clocks for expiry and transaction timeouts at the start of a log entry.
  ///
  /// @param shardTimeMs the shard's wall-clock time, which may be wrong
  /// @param sinceLastEntryMs measured by a monotonic clock, so that timeouts end in any case
  public void advance(long shardTimeMs, long sinceLastEntryMs) {
    nowMs = Math.max(nowMs, shardTimeMs);
    timeMs = Math.max(timeMs, nowMs);
    elapsedMs += sinceLastEntryMs;
  }

  /// Sets whether queued lock requests also block plain writes and commits without a prepare, as
  /// before feature level 12. Otherwise they block only prepares, which alone go on to hold locks.
  public void letClaimsStopAll(boolean stopAll) {
    claimsStopAll = stopAll;
  }

  public TxnReply apply(TxnLogCommand command) {
    List<Bytes> target = command.target();
    if (!target.stream().allMatch(rows::owns)) {
      return new TxnReply.Elsewhere();
    }
    Attempt attempt = command.attempt();
    List<Bytes> anchor = List.of(attempt.anchor());
    return switch (command) {
      case TxnLogCommand.Register(var _, var key) -> register(attempt, key);
      case TxnLogCommand.Commit(var _, var txn) ->
          unlessOver(attempt, anchor, () -> commit(attempt, txn, target));
      case TxnLogCommand.PrepareAndDecide last ->
          unlessOver(attempt, anchor, () -> commit(last, target));
      case TxnLogCommand.Check check ->
          unlessOver(attempt, anchor, () -> check(attempt, check.part()));
      case TxnLogCommand.Prepare(var _, var part) ->
          unlessOver(attempt, target, () -> prepare(attempt, part, target));
      case TxnLogCommand.Decide(var _, var answer, var keys) ->
          unlessOver(attempt, anchor, () -> decide(attempt, answer, keys));
      case TxnLogCommand.Abort _ ->
          unlessOver(
              attempt,
              anchor,
              () -> {
                var _ = resolve(attempt, anchor, new IntentResolution.Aborted());
                return new TxnReply.Aborted();
              });
      case TxnLogCommand.Resolve(var _, var keys, var resolution) ->
          new TxnReply.Done(resolve(attempt, keys, resolution));
      case TxnLogCommand.Settle _ -> {
        if (open.remove(attempt) instanceof TxnRow.Decision decision) {
          rows.put(decision.withUnresolved(List.of()));
        }
        yield new TxnReply.Done(Map.of());
      }
    };
  }

  /// Before the cluster had reached feature level 13, the transaction may have run under the id of
  /// `attempt` itself. Then it keeps that id, and it is refused if that can no longer be told.
  private TxnReply register(Attempt attempt, Bytes key) {
    if (rows.registered(key, attempt.anchor()) instanceof TxnId first) {
      return new TxnReply.Registered(first);
    }
    if (find(TxnRow.Name.ofDecision(attempt)) != null) {
      return new TxnReply.Registered(attempt.txn());
    }
    if (isForgotten(attempt.txn())) {
      return new TxnReply.Refused(TxnFailureReason.FORGOTTEN);
    }
    TxnId txn = attempt.txn().asRegistered();
    rows.register(key, attempt.anchor(), txn);
    return new TxnReply.Registered(txn);
  }

  /// Drops the attempt's queued lock requests. Replies with the decision if it is recorded here,
  /// else refuses a transaction that is too old, else replies "aborted" if a key has the attempt's
  /// end marker, else runs `step`. A commit can be too old and leaves markers, hence that order.
  private TxnReply unlessOver(Attempt attempt, List<Bytes> keys, Supplier<TxnReply> step) {
    // An attempt that still has to wait claims its keys again.
    locks.dropClaims(attempt);
    // A split leaves rows behind, and each replica drops them at another time.
    if (rows.owns(attempt.anchor())
        && find(TxnRow.Name.ofDecision(attempt)) instanceof TxnRow.Decision decision) {
      return new TxnReply.Decided(decision);
    }
    if (isForgotten(attempt.txn()) || isTwinDecided(attempt)) {
      return new TxnReply.Refused(TxnFailureReason.FORGOTTEN);
    }
    if (keys.stream().anyMatch(key -> find(TxnRow.Name.of(attempt, key)) instanceof TxnRow.Ended)) {
      return new TxnReply.Aborted();
    }
    return step.get();
  }

  private boolean isTwinDecided(Attempt attempt) {
    return attempt.txn().twin() instanceof TxnId twin
        && rows.owns(attempt.anchor())
        && find(TxnRow.Name.ofDecision(new Attempt(twin, attempt.anchor(), 0, 0))) != null;
  }

  /// Returns a stored lock, end marker or decision of a transaction, or null. One that needs no
  /// more work and is past its retention is null even if it is still stored.
  private @Nullable TxnRow find(TxnRow.Name name) {
    TxnRow row = rows.get(name);
    return row != null && row.isFinished() && isForgotten(name.txn()) ? null : row;
  }

  private boolean isForgotten(TxnId txn) {
    return txn.issuedAtMs() <= nowMs - limits.keepMs(txn);
  }

  private TxnReply commit(Attempt attempt, Txn txn, List<Bytes> keys) {
    return commit(
        new TxnLogCommand.PrepareAndDecide(
            attempt, txn, TxnAnswer.Committed.NO_VOTES, 0, List.of()),
        keys);
  }

  private TxnReply commit(TxnLogCommand.PrepareAndDecide last, List<Bytes> keys) {
    Attempt attempt = last.attempt();
    Vote vote = vote(attempt, last.part(), keys, claimsStopAll);
    if (vote.reply() instanceof TxnReply.Voted(TxnAnswer.Failed failed)) {
      return decide(attempt, failed, List.of());
    }
    if (!(vote.reply() instanceof TxnReply.Voted(TxnAnswer.Committed own))) {
      return vote.reply();
    }
    if (last.readBytes() + own.bytes() > limits.readBytes()) {
      return new TxnReply.Refused(TxnFailureReason.TOO_LARGE);
    }
    if (!last.prepared().isEmpty() && open.bytes() >= limits.openBytes()) {
      return new TxnReply.Refused(TxnFailureReason.FULL);
    }
    TxnAnswer.Committed whole = own.and(last.votes());
    timeMs = whole.timeMs();
    var written = write(vote.effects(), attempt, timeMs);
    record(
        new TxnRow.Decision(attempt, whole.recorded(limits), written, last.prepared(), elapsedMs));
    // The coordinator has what the other shards have read, and gets all that was read here.
    var told = new TxnAnswer.Committed(timeMs, own.found());
    return new TxnReply.Decided(
        new TxnRow.Decision(attempt, told, written, last.prepared(), elapsedMs));
  }

  private TxnReply check(Attempt attempt, Txn part) {
    return !locks.mustWait(claims(attempt, part, part.keys()), false, nowMs)
            && TxnCondition.firstFailure(part.conditions(), rows) instanceof TxnAnswer.Failed failed
        ? decide(attempt, failed, List.of())
        : new TxnReply.Done(Map.of());
  }

  private TxnReply prepare(Attempt attempt, Txn part, List<Bytes> keys) {
    // A second vote would differ from the first, and this shard cannot know which one counts.
    if (locks.hasOutlivedAValue(attempt, nowMs)) {
      return new TxnReply.Aborted();
    }
    Vote vote = vote(attempt, part, keys, true);
    if (!(vote.reply() instanceof TxnReply.Voted(TxnAnswer.Committed _))) {
      return vote.reply();
    }
    Map<Bytes, TxnWrite> writes =
        vote.effects().stream().collect(Collectors.toMap(TxnWrite::key, write -> write));
    List<TxnRow.Intent> intents =
        keys.stream()
            .map(key ->
                new TxnRow.Intent(attempt, key, writes.get(key), elapsedMs, timeMs, expiry(key)))
            .toList();
    return locks.take(intents) ? vote.reply() : new TxnReply.Refused(TxnFailureReason.FULL);
  }

  /// @param effects the writes, with each edit replaced by its computed result
  private record Vote(TxnReply reply, List<TxnWrite> effects) {
    static Vote against(TxnReply reply) {
      return new Vote(reply, List.of());
    }
  }

  private long expiry(Bytes key) {
    return rows.withoutBytes(key) instanceof Value value ? value.expiresAtMs() : Value.NEVER;
  }

  /// Computes this shard's vote on its part of a transaction: checks locks, then conditions, then
  /// computes writes and reads. Locks come first, as a locked key may show an outdated value.
  private Vote vote(Attempt attempt, Txn txn, List<Bytes> keys, boolean heedsClaims) {
    if (hasLocks()
        && locks.queue(attempt, claims(attempt, txn, keys), heedsClaims, nowMs)
            instanceof TxnReply blocked) {
      return Vote.against(blocked);
    }
    if (TxnCondition.firstFailure(txn.conditions(), rows) instanceof TxnAnswer.Failed failed) {
      return Vote.against(new TxnReply.Voted(failed));
    }
    List<TxnWrite> effects = new ArrayList<>();
    long editedBytes = 0;
    for (TxnWrite write : txn.writes()) {
      switch (write instanceof TxnWrite.Edit edit ? rows.effect(edit) : null) {
        case null -> effects.add(write);
        case TxnWrite.Edited edited -> {
          effects.add(edited);
          // Each edit can stage a copy of the largest value.
          editedBytes += edited.value().length();
          if (editedBytes > limits.readBytes()) {
            return Vote.against(new TxnReply.Refused(TxnFailureReason.TOO_LARGE));
          }
        }
        case TxnWrite.Impossible(var cause) -> {
          return Vote.against(
              new TxnReply.Voted(
                  new TxnAnswer.Failed(write.key(), TxnAnswer.Failed.CANNOT_EDIT, cause)));
        }
      }
      if (rows.hasAttachedKeys(write.key())) {
        return failed(write.key(), TxnAnswer.Failed.ENDS_A_LEASE);
      }
    }
    return new Vote(read(txn.reads()), effects);
  }

  private Vote failed(Bytes key, int place) {
    long version = rows.withoutBytes(key) instanceof Value value ? value.version() : 0;
    return Vote.against(new TxnReply.Voted(new TxnAnswer.Failed(key, place, version)));
  }

  private TxnReply read(List<Bytes> keys) {
    Map<Bytes, Value> found = new HashMap<>();
    long bytes = 0;
    for (Bytes key : keys) {
      if (rows.value(key) instanceof Value value && found.put(key, value) == null) {
        bytes += key.length() + value.bytes().length();
      }
      if (bytes > limits.readBytes()) {
        return new TxnReply.Refused(TxnFailureReason.TOO_LARGE);
      }
    }
    return new TxnReply.Voted(new TxnAnswer.Committed(timeMs, found));
  }

  /// Records the transaction's decision, and applies or drops its staged writes in this shard.
  private TxnReply decide(Attempt attempt, TxnAnswer answer, List<Bytes> keys) {
    boolean commits = answer instanceof TxnAnswer.Committed;
    Map<Boolean, List<Bytes>> here =
        keys.stream().collect(Collectors.partitioningBy(key -> locks.has(attempt, key)));
    List<Bytes> unresolved = commits ? requireNonNull(here.get(false)) : List.of();
    if (!unresolved.isEmpty() && open.bytes() >= limits.openBytes()) {
      return new TxnReply.Refused(TxnFailureReason.FULL);
    }
    var written = resolve(attempt, requireNonNull(here.get(true)), answer.resolution());
    var decision = new TxnRow.Decision(attempt, answer, written, unresolved, elapsedMs);
    record(decision);
    return new TxnReply.Decided(decision);
  }

  private void record(TxnRow.Decision decision) {
    rows.put(decision);
    if (!decision.isFinished()) {
      open.add(decision);
    }
  }

  private Map<Bytes, TxnWriteResult> resolve(
      Attempt attempt, List<Bytes> keys, IntentResolution resolution) {
    List<TxnWrite> staged = new ArrayList<>();
    List<Bytes> deletedTooLate = new ArrayList<>();
    for (Bytes key : keys) {
      if (locks.release(attempt, key) instanceof TxnRow.Intent intent
          && intent.write() instanceof TxnWrite write) {
        staged.add(write);
        if (write instanceof TxnWrite.Delete && LockTable.hasExpired(intent, nowMs)) {
          deletedTooLate.add(key);
        }
      }
    }
    Map<Bytes, TxnWriteResult> written = new TreeMap<>();
    if (resolution instanceof IntentResolution.Committed(var commitMs)) {
      // The time advances even if a key was only read: its next writer must not be earlier.
      timeMs = Math.max(timeMs, commitMs);
      written.putAll(write(staged, attempt, commitMs));
      // The delete is ordered before the expiry, so the key existed, whatever the store says.
      for (Bytes key : deletedTooLate) {
        written.computeIfPresent(
            key, (_, gone) -> new TxnWriteResult(gone.version(), true, Value.NEVER));
      }
    }
    for (Bytes key : keys) {
      if (find(TxnRow.Name.of(attempt, key)) instanceof TxnRow.Ended earlier) {
        if (earlier.written() instanceof TxnWriteResult before) {
          written.put(key, before);
        }
      } else if (!isForgotten(attempt.txn())) {
        rows.put(new TxnRow.Ended(attempt, key, written.get(key)));
      }
    }
    return written;
  }

  private Map<Bytes, TxnWriteResult> write(List<TxnWrite> writes, Attempt attempt, long commitMs) {
    Map<Bytes, TxnWriteResult> written = new TreeMap<>();
    if (!writes.isEmpty()) {
      var results = rows.write(writes, attempt.txn(), commitMs).iterator();
      writes.forEach(write -> written.put(write.key(), results.next()));
    }
    return written;
  }

  /// Returns a lock request for each key, and for each key in the transaction's range conditions
  /// that is locked now. A request is for a write lock if the transaction writes the key.
  private List<TxnRow.Claim> claims(Attempt attempt, Txn txn, List<Bytes> keys) {
    Set<Bytes> used = new TreeSet<>(keys);
    txn.disjointRanges().forEach(range -> locks.intents(range).map(TxnRow::key).forEach(used::add));
    return claims(attempt, used, txn.writesByKey().keySet());
  }

  private List<TxnRow.Claim> claims(Attempt attempt, Collection<Bytes> keys, Set<Bytes> written) {
    return keys.stream()
        .map(key -> new TxnRow.Claim(attempt, key, written.contains(key), elapsedMs))
        .toList();
  }

  /// Whether the locks allow a write outside a transaction to be applied at once, at [#timeMs].
  ///
  /// @param place the attempt under which a blocked write queues for the locks; null not to queue
  /// @param keys all keys that the write reads or changes
  public boolean admits(@Nullable Attempt place, Set<Bytes> keys, Set<Bytes> written) {
    if (place == null) {
      return !locks.mustWait(claims(NEWCOMER, keys, written), claimsStopAll, nowMs);
    }
    locks.dropClaims(place);
    return locks.queue(place, claims(place, keys, written), claimsStopAll, nowMs) == null;
  }

  /// Whether a transaction's lock on this key would block a write, or a read if `writes` is false.
  public boolean isLocked(Bytes key, boolean writes) {
    return locks.mustWait(
        List.of(new TxnRow.Claim(NEWCOMER, key, writes, elapsedMs)), false, nowMs);
  }

  /// Whether a blocked attempt should retry now: its queued lock requests can be granted, or it has
  /// none although the lock table has room, which means that it was aborted and should learn that.
  /// `prepares` says that the blocked command is a prepare, which also waits for older requests.
  public boolean isTurnOf(Attempt attempt, boolean prepares) {
    List<TxnRow.Claim> claims = locks.claimsOf(attempt);
    return claims.isEmpty()
        ? locks.hasRoom()
        : !locks.mustWait(claims, prepares || claimsStopAll, nowMs);
  }

  /// Returns the attempts that a linearizable read of the range must wait for, because they may
  /// have committed. If there are none, the values read in the same shard state may be returned.
  ///
  /// @param awaited the result of an earlier call for the same read, or null. Writers not in it
  ///   were prepared after the read began and are ignored, so a read waits for at most one per key.
  ///   Each key is then linearizable by itself; the range as a whole is so only with null
  public Set<Attempt> beforeRead(KeyRange range, @Nullable Set<Attempt> awaited) {
    return locks
        .intents(range)
        .filter(intent ->
            LockTable.hasExpired(intent, nowMs)
                || (intent.writes() && (awaited == null || awaited.contains(intent.attempt()))))
        .map(TxnRow::attempt)
        .collect(Collectors.toSet());
  }

  /// Returns the prepared, unresolved edits in the range whose old value has since expired, but
  /// whose result has not. Reads must heed them, as a value seen expired must never reappear.
  public List<TxnRow.Intent> prolonging(KeyRange range) {
    return locks
        .intents(range)
        .filter(intent ->
            LockTable.hasExpired(intent, nowMs)
                && intent.write() instanceof TxnWrite.Edited edited
                && (edited.ttlMs() != 0 || edited.expiresAtMs() > nowMs))
        .toList();
  }

  public Stream<TxnRow.Intent> intents(KeyRange range) {
    return locks.intents(range);
  }

  /// Returns the attempts whose commit is recorded here, but may not be applied in all shards yet.
  public Set<Attempt> unsettled() {
    return Set.copyOf(open.attempts());
  }

  /// Returns the result of an attempt's write of a key, or null if not applied or forgotten.
  public @Nullable TxnWriteResult writtenBy(Attempt attempt, Bytes key) {
    return find(TxnRow.Name.of(attempt, key)) instanceof TxnRow.Ended ended
        ? ended.written()
        : null;
  }

  /// Returns the attempts that seem abandoned or block an older one, for the leader to resolve.
  public List<LockHolder> overdue() {
    long sinceMs = elapsedMs - limits.abandonedAfterMs();
    return Stream.concat(locks.inTheWay(sinceMs, nowMs), open.openSince(sinceMs)).toList();
  }

  public boolean hasLocks() {
    return !locks.attempts().isEmpty();
  }

  /// Whether no lock is held or awaited, and all commits recorded here are applied everywhere.
  /// Until then an idle leader writes empty log entries, so that abandoned transactions time out.
  public boolean isAtRest() {
    return !hasLocks() && open.attempts().isEmpty();
  }

  /// Returns the time that writes get: the latest of the shard's time and all commit times seen.
  public long timeMs() {
    return timeMs;
  }

  /// Returns a lower bound for the times of all future writes of this shard, staged ones included.
  public long completeAtMs() {
    return Math.min(timeMs, locks.stagedFromMs());
  }

  public TxnWatermarks marks() {
    long openFromMs =
        Stream.concat(locks.attempts().stream().limit(1), open.attempts().stream().limit(1))
            .mapToLong(attempt -> attempt.txn().issuedAtMs())
            .reduce(Long.MAX_VALUE, Math::min);
    // The client's clock may be ahead, so a value can expire before its transaction is dated.
    for (TxnRow.Intent intent : prolonging(KeyRange.all())) {
      openFromMs = Math.min(openFromMs, intent.expiresAtMs() - 1);
    }
    return new TxnWatermarks(nowMs, timeMs, elapsedMs, openFromMs);
  }
}
