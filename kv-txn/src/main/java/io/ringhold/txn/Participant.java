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

/// What one shard does for transactions. It depends on the log alone, so all replicas end equal.
///
/// All that it has in memory follows from its rows and marks. After a restart, a transfer or a
/// split, the shard makes a new one from those.
public final class Participant {
  /// A plain write that has no place in a queue yet comes after everybody.
  private static final Attempt NEWCOMER =
      new Attempt(new TxnId(Long.MAX_VALUE, Bytes.EMPTY, 0), Bytes.EMPTY, 0, 0);

  private final Rows rows;
  private final Limits limits;
  private final Locks locks;
  private final Decisions open = new Decisions();
  private long nowMs;
  private long timeMs;
  private long elapsedMs;
  private boolean claimsStopAll;

  public Participant(Rows rows, Marks marks, Limits limits) {
    this.rows = rows;
    this.limits = limits;
    this.locks = new Locks(rows, limits.openBytes());
    this.nowMs = marks.nowMs();
    this.timeMs = marks.timeMs();
    this.elapsedMs = marks.elapsedMs();
    rows.scan(
        marks.openFromMs(),
        row -> {
          switch (row) {
            case Row.Lock lock -> locks.load(lock);
            case Row.Decision decision when !decision.isFinished() -> open.add(decision);
            case Row.Decision _, Row.Ended _ -> {}
          }
        });
  }

  /// Begins a log entry.
  ///
  /// @param shardTimeMs may be wrong
  /// @param sinceLastEntryMs by a clock that nobody can set, so that patience ends in any case
  public void advance(long shardTimeMs, long sinceLastEntryMs) {
    nowMs = Math.max(nowMs, shardTimeMs);
    timeMs = Math.max(timeMs, nowMs);
    elapsedMs += sinceLastEntryMs;
  }

  /// Chooses the rule for the present log entry. Normally claims stop only prepares: any other
  /// write is over in one step, so it delays nobody by passing. Below feature level 12 they stop
  /// all.
  public void letClaimsStopAll(boolean stopAll) {
    claimsStopAll = stopAll;
  }

  public Reply apply(Command command) {
    List<Bytes> target = command.target();
    if (!target.stream().allMatch(rows::owns)) {
      return new Reply.Elsewhere();
    }
    Attempt attempt = command.attempt();
    List<Bytes> anchor = List.of(attempt.anchor());
    return switch (command) {
      case Command.Commit(var _, var txn) ->
          unlessOver(attempt, anchor, () -> commit(attempt, txn, target));
      case Command.PrepareAndDecide last -> unlessOver(attempt, anchor, () -> commit(last, target));
      case Command.Check check -> unlessOver(attempt, anchor, () -> check(attempt, check.part()));
      case Command.Prepare(var _, var part) ->
          unlessOver(attempt, target, () -> prepare(attempt, part, target));
      case Command.Decide(var _, var answer, var keys) ->
          unlessOver(attempt, anchor, () -> decide(attempt, answer, keys));
      case Command.Abort _ ->
          unlessOver(
              attempt,
              anchor,
              () -> {
                var _ = resolve(attempt, anchor, new Fate.Aborted());
                return new Reply.Aborted();
              });
      case Command.Resolve(var _, var keys, var fate) ->
          new Reply.Done(resolve(attempt, keys, fate));
      case Command.Settle _ -> {
        if (open.remove(attempt) instanceof Row.Decision decision) {
          rows.put(decision.withUnresolved(List.of()));
        }
        yield new Reply.Done(Map.of());
      }
    };
  }

  /// The order matters: a commit ends its keys, too, and an open decision is never forgotten.
  private Reply unlessOver(Attempt attempt, List<Bytes> keys, Supplier<Reply> step) {
    // An attempt that still has to wait claims its keys again.
    locks.dropClaims(attempt);
    // A split leaves rows behind, and each replica drops them at another time.
    if (rows.owns(attempt.anchor())
        && find(Row.Name.ofDecision(attempt)) instanceof Row.Decision decision) {
      return new Reply.Decided(decision);
    }
    if (isForgotten(attempt.txn())) {
      return new Reply.Refused(Reason.FORGOTTEN);
    }
    if (keys.stream().anyMatch(key -> find(Row.Name.of(attempt, key)) instanceof Row.Ended)) {
      return new Reply.Aborted();
    }
    return step.get();
  }

  /// What is forgotten is not found, whether the store still has it or not.
  private @Nullable Row find(Row.Name name) {
    Row row = rows.get(name);
    return row != null && row.isFinished() && isForgotten(name.txn()) ? null : row;
  }

  private boolean isForgotten(TxnId txn) {
    return txn.issuedAtMs() <= nowMs - limits.keepMs();
  }

  private Reply commit(Attempt attempt, Txn txn, List<Bytes> keys) {
    return commit(
        new Command.PrepareAndDecide(attempt, txn, Answer.Committed.NO_VOTES, 0, List.of()), keys);
  }

  private Reply commit(Command.PrepareAndDecide last, List<Bytes> keys) {
    Attempt attempt = last.attempt();
    Vote vote = vote(attempt, last.part(), keys, claimsStopAll);
    if (vote.reply() instanceof Reply.Voted(Answer.Failed failed)) {
      return decide(attempt, failed, List.of());
    }
    if (!(vote.reply() instanceof Reply.Voted(Answer.Committed own))) {
      return vote.reply();
    }
    if (last.readBytes() + own.bytes() > limits.readBytes()) {
      return new Reply.Refused(Reason.TOO_LARGE);
    }
    if (!last.prepared().isEmpty() && open.bytes() >= limits.openBytes()) {
      return new Reply.Refused(Reason.FULL);
    }
    Answer.Committed whole = own.and(last.votes());
    timeMs = whole.timeMs();
    var written = write(vote.effects(), attempt, timeMs);
    record(new Row.Decision(attempt, whole.recorded(limits), written, last.prepared(), elapsedMs));
    // The coordinator has what the other shards have read, and gets all that was read here.
    var told = new Answer.Committed(timeMs, own.found());
    return new Reply.Decided(new Row.Decision(attempt, told, written, last.prepared(), elapsedMs));
  }

  private Reply check(Attempt attempt, Txn part) {
    return !locks.mustWait(claims(attempt, part, part.keys()), false, nowMs)
            && Condition.firstFailure(part.conditions(), rows) instanceof Answer.Failed failed
        ? decide(attempt, failed, List.of())
        : new Reply.Done(Map.of());
  }

  private Reply prepare(Attempt attempt, Txn part, List<Bytes> keys) {
    // A second vote would differ from the first, and nobody here knows which one counts.
    if (locks.hasOutlivedAValue(attempt, nowMs)) {
      return new Reply.Aborted();
    }
    Vote vote = vote(attempt, part, keys, true);
    if (!(vote.reply() instanceof Reply.Voted(Answer.Committed _))) {
      return vote.reply();
    }
    Map<Bytes, Write> writes =
        vote.effects().stream().collect(Collectors.toMap(Write::key, write -> write));
    List<Row.Intent> intents =
        keys.stream()
            .map(key ->
                new Row.Intent(attempt, key, writes.get(key), elapsedMs, timeMs, expiry(key)))
            .toList();
    return locks.take(intents) ? vote.reply() : new Reply.Refused(Reason.FULL);
  }

  /// @param effects the writes, with each edit replaced by what it comes to
  private record Vote(Reply reply, List<Write> effects) {
    static Vote against(Reply reply) {
      return new Vote(reply, List.of());
    }
  }

  private long expiry(Bytes key) {
    return rows.value(key) instanceof Value value ? value.expiresAtMs() : Value.NEVER;
  }

  /// Locks come first: behind an intent, even a condition that fails may have seen an old value.
  private Vote vote(Attempt attempt, Txn txn, List<Bytes> keys, boolean heedsClaims) {
    if (hasLocks()
        && locks.queue(attempt, claims(attempt, txn, keys), heedsClaims, nowMs)
            instanceof Reply blocked) {
      return Vote.against(blocked);
    }
    if (Condition.firstFailure(txn.conditions(), rows) instanceof Answer.Failed failed) {
      return Vote.against(new Reply.Voted(failed));
    }
    List<Write> effects = new ArrayList<>();
    long editedBytes = 0;
    for (Write write : txn.writes()) {
      switch (write instanceof Write.Edit edit ? rows.effect(edit) : null) {
        case null -> effects.add(write);
        case Write.Edited edited -> {
          effects.add(edited);
          // Each edit can stage a copy of the largest value.
          editedBytes += edited.value().length();
          if (editedBytes > limits.readBytes()) {
            return Vote.against(new Reply.Refused(Reason.TOO_LARGE));
          }
        }
        case Write.Impossible(var cause) -> {
          return Vote.against(
              new Reply.Voted(new Answer.Failed(write.key(), Answer.Failed.CANNOT_EDIT, cause)));
        }
      }
      if (rows.hasAttachedKeys(write.key())) {
        return failed(write.key(), Answer.Failed.ENDS_A_LEASE);
      }
    }
    return new Vote(read(txn.reads()), effects);
  }

  private Vote failed(Bytes key, int place) {
    long version = rows.value(key) instanceof Value value ? value.version() : 0;
    return Vote.against(new Reply.Voted(new Answer.Failed(key, place, version)));
  }

  private Reply read(List<Bytes> keys) {
    Map<Bytes, Value> found = new HashMap<>();
    long bytes = 0;
    for (Bytes key : keys) {
      if (rows.value(key) instanceof Value value && found.put(key, value) == null) {
        bytes += key.length() + value.bytes().length();
      }
      if (bytes > limits.readBytes()) {
        return new Reply.Refused(Reason.TOO_LARGE);
      }
    }
    return new Reply.Voted(new Answer.Committed(timeMs, found));
  }

  /// The same entry resolves the keys of this shard.
  private Reply decide(Attempt attempt, Answer answer, List<Bytes> keys) {
    boolean commits = answer instanceof Answer.Committed;
    Map<Boolean, List<Bytes>> here =
        keys.stream().collect(Collectors.partitioningBy(key -> locks.has(attempt, key)));
    List<Bytes> unresolved = commits ? requireNonNull(here.get(false)) : List.of();
    if (!unresolved.isEmpty() && open.bytes() >= limits.openBytes()) {
      return new Reply.Refused(Reason.FULL);
    }
    var written = resolve(attempt, requireNonNull(here.get(true)), answer.fate());
    var decision = new Row.Decision(attempt, answer, written, unresolved, elapsedMs);
    record(decision);
    return new Reply.Decided(decision);
  }

  private void record(Row.Decision decision) {
    rows.put(decision);
    if (!decision.isFinished()) {
      open.add(decision);
    }
  }

  private Map<Bytes, Written> resolve(Attempt attempt, List<Bytes> keys, Fate fate) {
    List<Write> staged = new ArrayList<>();
    List<Bytes> deletedTooLate = new ArrayList<>();
    for (Bytes key : keys) {
      if (locks.release(attempt, key) instanceof Row.Intent intent
          && intent.write() instanceof Write write) {
        staged.add(write);
        if (write instanceof Write.Delete && Locks.hasExpired(intent, nowMs)) {
          deletedTooLate.add(key);
        }
      }
    }
    Map<Bytes, Written> written = new TreeMap<>();
    if (fate instanceof Fate.Committed(var commitMs)) {
      // Also for a key that was only read: whoever has it next must not get an earlier time.
      timeMs = Math.max(timeMs, commitMs);
      written.putAll(write(staged, attempt, commitMs));
      // The transaction comes before the expiry, which the store does not know.
      for (Bytes key : deletedTooLate) {
        written.computeIfPresent(key, (_, gone) -> new Written(gone.version(), true, Value.NEVER));
      }
    }
    for (Bytes key : keys) {
      if (find(Row.Name.of(attempt, key)) instanceof Row.Ended earlier) {
        if (earlier.written() instanceof Written before) {
          written.put(key, before);
        }
      } else if (!isForgotten(attempt.txn())) {
        rows.put(new Row.Ended(attempt, key, written.get(key)));
      }
    }
    return written;
  }

  private Map<Bytes, Written> write(List<Write> writes, Attempt attempt, long commitMs) {
    Map<Bytes, Written> written = new TreeMap<>();
    if (!writes.isEmpty()) {
      var results = rows.write(writes, attempt.txn(), commitMs).iterator();
      writes.forEach(write -> written.put(write.key(), results.next()));
    }
    return written;
  }

  /// A range counts as a read of each key in it that has an intent, whether that key exists or not.
  private List<Row.Claim> claims(Attempt attempt, Txn txn, List<Bytes> keys) {
    Set<Bytes> used = new TreeSet<>(keys);
    txn.ranges().forEach(one -> locks.intents(one.range()).map(Row::key).forEach(used::add));
    return claims(attempt, used, txn.writesByKey().keySet());
  }

  private List<Row.Claim> claims(Attempt attempt, Collection<Bytes> keys, Set<Bytes> written) {
    return keys.stream()
        .map(key -> new Row.Claim(attempt, key, written.contains(key), elapsedMs))
        .toList();
  }

  /// Comes before each write that is no transaction. True if it may be applied now, at [#timeMs].
  ///
  /// @param place null at its first try. With one, it waits by its age as a transaction does
  /// @param keys all that it reads or writes
  public boolean admits(@Nullable Attempt place, Set<Bytes> keys, Set<Bytes> written) {
    if (place == null) {
      return !locks.mustWait(claims(NEWCOMER, keys, written), claimsStopAll, nowMs);
    }
    locks.dropClaims(place);
    return locks.queue(place, claims(place, keys, written), claimsStopAll, nowMs) == null;
  }

  /// Whether an intent makes a newcomer wait who reads this key, or writes it.
  public boolean isLocked(Bytes key, boolean writes) {
    return locks.mustWait(List.of(new Row.Claim(NEWCOMER, key, writes, elapsedMs)), false, nowMs);
  }

  /// Whether it is worth asking again for an attempt that was blocked. One without claims has been
  /// aborted, and shall learn that at once, unless there was no room for its claims.
  public boolean isTurnOf(Attempt attempt, boolean prepares) {
    List<Row.Claim> claims = locks.claimsOf(attempt);
    return claims.isEmpty()
        ? locks.hasRoom()
        : !locks.mustWait(claims, prepares || claimsStopAll, nowMs);
  }

  /// Comes before each linearizable read, in the state that it reads. Empty if the values may be
  /// returned. Otherwise the read waits for these attempts, which may have committed.
  ///
  /// @param awaited what an earlier look of the same read has returned. Any other writer was
  ///   prepared after the read began, so a read waits for one writer of a key at most. Each key is
  ///   then linearizable by itself; the keys of a range together are so only with null
  public Set<Attempt> beforeRead(KeyRange range, @Nullable Set<Attempt> awaited) {
    return locks
        .intents(range)
        .filter(intent ->
            Locks.hasExpired(intent, nowMs)
                || (intent.writes() && (awaited == null || awaited.contains(intent.attempt()))))
        .map(Row::attempt)
        .collect(Collectors.toSet());
  }

  /// The intents that may give more time to a value that looks expired. No read may miss such a
  /// value, because whoever has found a value expired must never see it again.
  public List<Row.Intent> prolonging(KeyRange range) {
    return locks
        .intents(range)
        .filter(intent ->
            Locks.hasExpired(intent, nowMs)
                && intent.write() instanceof Write.Edited edited
                && (edited.ttlMs() != 0 || edited.expiresAtMs() > nowMs))
        .toList();
  }

  public Stream<Row.Intent> intents(KeyRange range) {
    return locks.intents(range);
  }

  /// Those that have committed here, and may have intents in other shards.
  public Set<Attempt> unsettled() {
    return Set.copyOf(open.attempts());
  }

  /// What a committed attempt wrote at a key. Null before the resolve, and when it is forgotten.
  public @Nullable Written writtenBy(Attempt attempt, Bytes key) {
    return find(Row.Name.of(attempt, key)) instanceof Row.Ended ended ? ended.written() : null;
  }

  /// What seems abandoned, or keeps an older one waiting. The leader runs a [Resolver] for each.
  public List<Holder> overdue() {
    long sinceMs = elapsedMs - limits.patienceMs();
    return Stream.concat(locks.inTheWay(sinceMs, nowMs), open.openSince(sinceMs)).toList();
  }

  public boolean hasLocks() {
    return !locks.attempts().isEmpty();
  }

  /// While it is not, an idle leader writes empty entries, or nothing would become overdue.
  public boolean isAtRest() {
    return !hasLocks() && open.attempts().isEmpty();
  }

  /// See [Marks#timeMs].
  public long timeMs() {
    return timeMs;
  }

  /// No later write of this shard gets an earlier time.
  public long completeAtMs() {
    return Math.min(timeMs, locks.stagedFromMs());
  }

  public Marks marks() {
    long openFromMs =
        Stream.concat(locks.attempts().stream().limit(1), open.attempts().stream().limit(1))
            .mapToLong(attempt -> attempt.txn().issuedAtMs())
            .reduce(Long.MAX_VALUE, Math::min);
    // The client's clock may be ahead, so a value can expire before its transaction is dated.
    for (Row.Intent intent : prolonging(KeyRange.all())) {
      openFromMs = Math.min(openFromMs, intent.expiresAtMs() - 1);
    }
    return new Marks(nowMs, timeMs, elapsedMs, openFromMs);
  }
}
