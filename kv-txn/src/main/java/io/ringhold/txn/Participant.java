package io.ringhold.txn;

import io.ringhold.bytes.Bytes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What one shard does for transactions. It depends on the log alone, so all replicas end equal.
///
/// All that it has in memory follows from its rows and marks. After a restart, a transfer or a
/// split, the shard makes a new one from those.
public final class Participant {
  private final Rows rows;
  private final Limits limits;
  private final Locks locks;
  private final Archive archive;
  private final Decisions decisions;
  private long timeMs;
  private long elapsedMs;

  public Participant(Rows rows, Marks marks, Limits limits) {
    this.rows = rows;
    this.limits = limits;
    this.locks = new Locks(rows, limits.openBytes());
    this.archive = new Archive(rows, limits.finishedBytes(), marks.forgottenMs());
    this.decisions = new Decisions(rows, archive, limits.openBytes());
    this.timeMs = marks.timeMs();
    this.elapsedMs = marks.elapsedMs();
    rows.scan(
        Long.MIN_VALUE,
        row -> {
          switch (row) {
            case Row.Lock lock -> locks.load(lock);
            case Row.Decision decision when !decision.isFinished() -> decisions.load(decision);
            case Row.Decision _, Row.Ended _ -> archive.load(row);
          }
          return true;
        });
  }

  /// Begins a log entry.
  ///
  /// @param nowMs the shard's time, which may be wrong
  /// @param sinceLastEntryMs by a clock that nobody can set, so that patience ends in any case
  public void advance(long nowMs, long sinceLastEntryMs) {
    timeMs = Math.max(timeMs, nowMs);
    elapsedMs += sinceLastEntryMs;
  }

  public Reply apply(Command command) {
    List<Bytes> target = command.target();
    if (!target.stream().allMatch(rows::owns)) {
      return new Reply.Elsewhere();
    }
    Attempt attempt = command.attempt();
    List<Bytes> anchor = List.of(attempt.anchor());
    Reply reply =
        switch (command) {
          case Command.Commit(var _, var txn) ->
              unlessOver(attempt, anchor, () -> commit(attempt, txn));
          case Command.Prepare(var _, var part) ->
              unlessOver(attempt, target, () -> prepare(attempt, part));
          case Command.Decide(var _, var answer, var keys) ->
              unlessOver(attempt, anchor, () -> decide(attempt, answer, keys));
          case Command.Abort _ ->
              unlessOver(
                  attempt,
                  anchor,
                  () -> {
                    resolve(attempt, anchor, new Fate.Aborted());
                    return new Reply.Aborted();
                  });
          case Command.Resolve(var _, var keys, var fate) -> {
            resolve(attempt, keys, fate);
            yield new Reply.Done();
          }
          case Command.Settle _ -> {
            decisions.settle(attempt);
            yield new Reply.Done();
          }
        };
    archive.trim();
    return reply;
  }

  /// The order matters: a commit ends its keys, too, and its decision may be forgotten first.
  private Reply unlessOver(Attempt attempt, List<Bytes> keys, Supplier<Reply> step) {
    // An attempt that still has to wait claims its keys again.
    locks.dropClaims(attempt);
    if (decisions.find(attempt) instanceof Row.Decision decision) {
      return new Reply.Decided(decision);
    }
    if (archive.mayHaveForgotten(attempt.txn())) {
      return new Reply.Refused(Reason.FORGOTTEN);
    }
    if (keys.stream().anyMatch(key -> archive.contains(new Row.Ended(attempt, key)))) {
      return new Reply.Aborted();
    }
    return step.get();
  }

  private Reply commit(Attempt attempt, Txn txn) {
    Reply vote = vote(attempt, txn);
    if (!(vote instanceof Reply.Voted(var answer))) {
      return vote;
    }
    if (answer instanceof Answer.Committed) {
      txn.writes().forEach(write -> rows.write(write, attempt.txn(), timeMs));
    }
    var decision = new Row.Decision(attempt, answer, List.of(), elapsedMs);
    decisions.add(decision);
    return new Reply.Decided(decision);
  }

  private Reply prepare(Attempt attempt, Txn part) {
    Reply vote = vote(attempt, part);
    if (!(vote instanceof Reply.Voted(Answer.Committed _))) {
      return vote;
    }
    Map<Bytes, Write> writes = part.writesByKey();
    List<Row.Intent> intents =
        part.keys().stream()
            .map(key -> new Row.Intent(attempt, key, writes.get(key), elapsedMs))
            .toList();
    return locks.take(intents) ? vote : new Reply.Refused(Reason.FULL);
  }

  /// Locks come first: behind an intent, even a condition that fails may have seen an old value.
  private Reply vote(Attempt attempt, Txn txn) {
    if (queue(attempt, txn.keys(), txn.writesByKey()::containsKey) instanceof Reply blocked) {
      return blocked;
    }
    for (Condition condition : txn.conditions()) {
      Value current = rows.value(condition.key());
      if (!condition.holds(current)) {
        return new Reply.Voted(
            new Answer.Failed(condition.key(), current == null ? 0 : current.version()));
      }
    }
    return read(txn.reads());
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
    if (commits && answer.bytes() > limits.readBytes()) {
      return new Reply.Refused(Reason.TOO_LARGE);
    }
    List<Bytes> unresolved = keys.stream().filter(key -> commits && !rows.owns(key)).toList();
    var decision = new Row.Decision(attempt, answer, unresolved, elapsedMs);
    if (!decisions.haveRoomFor(decision)) {
      return new Reply.Refused(Reason.FULL);
    }
    decisions.add(decision);
    resolve(attempt, keys.stream().filter(rows::owns).toList(), decision.fateOf(attempt));
    return new Reply.Decided(decision);
  }

  private void resolve(Attempt attempt, List<Bytes> keys, Fate fate) {
    for (Bytes key : keys) {
      Write staged = locks.release(attempt, key);
      if (fate instanceof Fate.Committed(var commitMs)) {
        // Also for a key that was only read: whoever has it next must not get an earlier time.
        timeMs = Math.max(timeMs, commitMs);
        if (staged != null) {
          rows.write(staged, attempt.txn(), commitMs);
        }
      }
      archive.keep(new Row.Ended(attempt, key));
    }
  }

  /// Comes before each write that is no transaction. Empty if it may be applied now, at the time of
  /// [#marks]. Otherwise it waits by its age, as a transaction does.
  public Optional<Reply.Blocked> beforeWrite(TxnId id, List<Bytes> keys) {
    if (locks.isEmpty()) {
      return Optional.empty();
    }
    var attempt = new Attempt(id, keys.getFirst(), 0, 0);
    locks.dropClaims(attempt);
    // Unlike an attempt, it queues again after it was resolved. Its claim would replace this row.
    keys.forEach(key -> archive.remove(new Row.Ended(attempt, key)));
    return Optional.ofNullable(queue(attempt, keys.stream().distinct().toList(), _ -> true));
  }

  private Reply.@Nullable Blocked queue(
      Attempt attempt, List<Bytes> keys, Predicate<Bytes> writes) {
    return locks.queue(
        attempt,
        keys.stream()
            .map(key -> new Row.Claim(attempt, key, writes.test(key), elapsedMs))
            .toList());
  }

  /// Comes before each linearizable get, in the state that it reads. Empty if the key's value may
  /// be returned. Otherwise the get waits for this attempt, which may have committed.
  ///
  /// @param awaited what an earlier look of the same get has returned. Any other attempt was
  ///   prepared after the get began, so a get waits for one at most
  public Optional<Attempt> beforeGet(Bytes key, @Nullable Attempt awaited) {
    return locks.writer(key).filter(writer -> awaited == null || awaited.equals(writer));
  }

  /// What seems abandoned. The shard's leader runs a [Resolver] for each.
  public List<Holder> overdue() {
    long sinceMs = elapsedMs - limits.patienceMs();
    return Stream.concat(locks.heldSince(sinceMs), decisions.openSince(sinceMs)).toList();
  }

  /// While it is not, an idle leader writes empty entries, or nothing would become overdue.
  public boolean isAtRest() {
    return locks.isEmpty() && decisions.areSettled();
  }

  public Marks marks() {
    return new Marks(timeMs, elapsedMs, archive.forgottenMs());
  }
}
