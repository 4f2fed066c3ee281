package io.ringhold.txn;

import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import io.ringhold.txn.Tally.Event;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A Raft group as the protocol sees it: it applies one entry at a time, and keeps what it has
/// applied. A split or a move ends it, and makes new ones from its store.
final class Shard {
  /// What a get finds: a value, unless there are attempts to wait for.
  record Look(@Nullable Value value, Set<Attempt> awaited) {}

  final int id;
  final List<Bytes> keys;
  private final Stage stage;
  private final MemoryRows rows;

  /// Stands in for the sessions of the server, which make a plain put happen once.
  private final Map<TxnId, TxnOutcome.Answered> puts = new HashMap<>();

  private Participant participant;
  private int skewMs;
  private long lastEntryMs;
  private long downUntilMs;

  /// As in the server, it may not know which keys it was never given.
  static Shard found(Stage stage, int id, List<Bytes> keys) {
    long keepMs =
        stage.flaw == Flaw.ANOTHER_REPLICA ? Long.MAX_VALUE : stage.weather.limits().keepMs();
    List<Bytes> owned = stage.world.chance(50) ? Cluster.KEYS : keys;
    return new Shard(
        stage, id, keys, new MemoryRows(owned, keepMs, stage.ledger::applied), TxnWatermarks.NEW);
  }

  private Shard(Stage stage, int id, List<Bytes> keys, MemoryRows rows, TxnWatermarks marks) {
    this.stage = stage;
    this.id = id;
    this.keys = keys;
    this.rows = rows;
    this.participant = open(marks);
    this.skewMs = stage.anySkew();
    this.lastEntryMs = stage.world.now();
  }

  private Participant open(TxnWatermarks marks) {
    return new Participant(rows, marks, stage.flaw.distort(stage.weather.limits()));
  }

  Shard successor(int newId, List<Bytes> owned) {
    MemoryRows copy = rows.copyWithout(keys.stream().filter(key -> !owned.contains(key)).toList());
    if (stage.flaw == Flaw.SPLIT_LEAVES_ROWS_BEHIND && newId != id) {
      copy.removeIf(_ -> true);
    }
    var successor = new Shard(stage, newId, owned, copy, participant.marks());
    successor.puts.putAll(puts);
    return successor;
  }

  /// Another leader takes over, with another clock.
  void restart() {
    participant = open(participant.marks());
    skewMs = stage.anySkew();
    downUntilMs = stage.world.now() + stage.world.between(1, 40);
  }

  boolean isUp() {
    return stage.world.now() >= downUntilMs;
  }

  TxnReply apply(TxnLogCommand command) {
    long nowMs = beginEntry();
    TxnWatermarks before = participant.marks();
    long version = rows.version();
    TxnReply reply =
        stage.flaw.hidesLocks()
            ? applyBlindly(command)
            : participant.apply(stage.flaw.distort(command, before.timeMs()));
    stage.ledger.replied(command, reply, nowMs);
    stage.tally.countIf(
        participant.timeMs() > before.timeMs(), Event.COMMIT_TIME_AHEAD_OF_THE_CLOCK);
    endEntry(stage.flaw.distort(before, participant.marks(), rows.version() > version));
    return reply;
  }

  private TxnReply applyBlindly(TxnLogCommand command) {
    List<TxnRow> locks =
        rows.own().stream()
            .filter(row -> row instanceof TxnRow.Lock && stage.flaw.hides(row, command, rows))
            .toList();
    rows.removeIf(locks::contains);
    participant = open(participant.marks());
    TxnReply reply = participant.apply(command);
    locks.forEach(rows::put);
    return reply;
  }

  /// Answers as a transaction would, once it is applied.
  Optional<TxnOutcome.Answered> put(TxnId txn, TxnWrite write, @Nullable Attempt place) {
    beginEntry();
    if (!puts.containsKey(txn)) {
      Set<Bytes> key = Set.of(write.key());
      if (participant.admits(place, key, key) || stage.flaw == Flaw.PUT_IGNORES_INTENTS) {
        var answer = new TxnAnswer.Committed(participant.timeMs(), Map.of());
        TxnWriteResult written = rows.write(List.of(write), txn, answer.timeMs()).getFirst();
        puts.put(txn, new TxnOutcome.Answered(answer, Map.of(write.key(), written)));
      } else {
        stage.tally.count(place == null ? Event.PUT_MET_A_LOCK : Event.PUT_QUEUED);
      }
    }
    endEntry(participant.marks());
    return Optional.ofNullable(puts.get(txn));
  }

  Look get(Bytes key, @Nullable Set<Attempt> awaited) {
    var range = new KeyRange(key, key.next());
    Set<Attempt> writers = participant.beforeRead(range, awaited);
    if (!writers.isEmpty() && stage.flaw != Flaw.GET_IGNORES_INTENTS) {
      stage.tally.count(Event.GET_WAITED);
      return new Look(null, writers);
    }
    stage.tally.countIf(
        !participant.beforeRead(range, null).isEmpty(), Event.GET_PASSED_A_LATER_INTENT);
    return new Look(rows.value(key), Set.of());
  }

  /// What the leader does on a timer.
  List<LockHolder> sweep() {
    if (!isUp() || participant.isAtRest() || !stage.flaw.sweeps()) {
      return List.of();
    }
    beginEntry();
    return participant.overdue();
  }

  private long beginEntry() {
    long nowMs = stage.clockMs() + skewMs;
    participant.advance(nowMs, stage.world.now() - lastEntryMs);
    // Leaders learn of a new feature level at different times.
    participant.letClaimsStopAll(stage.strikes(stage.weather.lost()));
    lastEntryMs = stage.world.now();
    for (Change change : rows.advance(nowMs)) {
      stage.ledger.expired(change);
      Bytes key = change.write().key();
      stage.tally.countIf(
          participant.intents(new KeyRange(key, key.next())).findAny().isPresent(),
          Event.EXPIRED_UNDER_AN_INTENT);
    }
    promise();
    return nowMs;
  }

  private void endEntry(TxnWatermarks marks) {
    // A late resolve can write a value that has already expired.
    rows.advance(participant.marks().nowMs()).forEach(stage.ledger::expired);
    if (stage.flaw != Flaw.NONE) {
      // As a compaction would, this also drops what a split has left behind.
      TxnLimits limits = stage.weather.limits();
      rows.removeIf(row -> stage.flaw.loses(row, marks, limits) || !rows.owns(row.key()));
      if (stage.flaw.distortsRows()) {
        rows.own().forEach(row -> rows.put(stage.flaw.distort(row)));
      }
      participant = open(marks);
    }
    promise();
  }

  private void promise() {
    boolean isRash = stage.flaw == Flaw.COMPLETE_DESPITE_INTENTS;
    stage.ledger.completeAt(keys, isRash ? participant.timeMs() : participant.completeAtMs());
  }

  List<TxnRow> rows() {
    return rows.own();
  }
}
