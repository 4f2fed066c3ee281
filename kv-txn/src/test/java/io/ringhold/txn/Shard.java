package io.ringhold.txn;

import static java.util.Objects.requireNonNull;

import io.ringhold.bytes.Bytes;
import io.ringhold.txn.Tally.Event;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A Raft group as the protocol sees it: it applies one entry at a time, and keeps what it has
/// applied. A split or a move ends it, and makes new ones from its store.
final class Shard {
  /// What a get finds: a value, or an attempt to wait for.
  record Look(@Nullable Value value, @Nullable Attempt awaited) {}

  final int id;
  final List<Bytes> keys;
  private final Stage stage;
  private final MemoryRows rows;

  /// Stands in for the sessions of the server, which make a plain put happen once.
  private final Map<TxnId, Long> puts = new HashMap<>();

  private Participant participant;
  private int skewMs;
  private long lastEntryMs;
  private long downUntilMs;

  Shard(Stage stage, int id, List<Bytes> keys) {
    this(stage, id, keys, new MemoryRows(keys, stage.ledger::applied), Marks.NEW);
  }

  private Shard(Stage stage, int id, List<Bytes> keys, MemoryRows rows, Marks marks) {
    this.stage = stage;
    this.id = id;
    this.keys = keys;
    this.rows = rows;
    this.participant = open(marks);
    this.skewMs = stage.anySkew();
    this.lastEntryMs = stage.world.now();
  }

  private Participant open(Marks marks) {
    return new Participant(rows, marks, stage.flaw.distort(stage.weather.limits()));
  }

  Shard successor(int newId, List<Bytes> owned) {
    MemoryRows copy = rows.copyFor(owned);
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

  Reply apply(Command command) {
    long nowMs = beginEntry();
    Marks before = participant.marks();
    long version = rows.version();
    Reply reply =
        stage.flaw.hidesLocksFrom(command, rows)
            ? applyBlindly(command)
            : participant.apply(stage.flaw.distort(command, before.timeMs()));
    stage.ledger.replied(command, reply, nowMs);
    stage.tally.countIf(
        participant.marks().timeMs() > before.timeMs(), Event.COMMIT_TIME_AHEAD_OF_THE_CLOCK);
    endEntry(stage.flaw.distort(before, participant.marks(), rows.version() > version));
    return reply;
  }

  private Reply applyBlindly(Command command) {
    List<Row> locks = rows.own().stream().filter(Row.Lock.class::isInstance).toList();
    rows.removeIf(locks::contains);
    participant = open(participant.marks());
    Reply reply = participant.apply(command);
    locks.forEach(rows::put);
    return reply;
  }

  /// Answers as a transaction would: with its time once it is applied.
  Reply put(TxnId txn, Write write) {
    beginEntry();
    if (!puts.containsKey(txn)) {
      var blocked = participant.beforeWrite(txn, List.of(write.key()));
      if (blocked.isPresent() && stage.flaw != Flaw.PUT_IGNORES_INTENTS) {
        stage.tally.count(Event.PUT_WAITED);
        endEntry(participant.marks());
        return blocked.get();
      }
      puts.put(txn, participant.marks().timeMs());
      rows.write(write, txn, participant.marks().timeMs());
    }
    return new Reply.Voted(new Answer.Committed(requireNonNull(puts.get(txn)), Map.of()));
  }

  Look get(Bytes key, @Nullable Attempt awaited) {
    Optional<Attempt> writer = participant.beforeGet(key, awaited);
    if (writer.isPresent() && stage.flaw != Flaw.GET_IGNORES_INTENTS) {
      stage.tally.count(Event.GET_WAITED);
      return new Look(null, writer.get());
    }
    stage.tally.countIf(
        participant.beforeGet(key, null).isPresent(), Event.GET_PASSED_A_LATER_INTENT);
    return new Look(rows.value(key), null);
  }

  /// What the leader does on a timer.
  List<Holder> sweep() {
    if (!isUp() || participant.isAtRest() || stage.flaw == Flaw.NOBODY_LOOKS_FOR_THE_ABANDONED) {
      return List.of();
    }
    beginEntry();
    return participant.overdue();
  }

  private long beginEntry() {
    long nowMs = stage.clockMs() + skewMs;
    participant.advance(nowMs, stage.world.now() - lastEntryMs);
    lastEntryMs = stage.world.now();
    return nowMs;
  }

  private void endEntry(Marks marks) {
    if (stage.flaw != Flaw.NONE) {
      // As a compaction would, this also drops what a split has left behind.
      rows.removeIf(row -> stage.flaw.loses(row, marks) || !rows.owns(row.key()));
      participant = open(marks);
    }
  }

  List<Row> rows() {
    return rows.own();
  }
}
