package io.ringhold.txn;

import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Makes one request after the other: transactions, gets and puts. It retries on any node, also
/// while an earlier call still runs, and also when it has its answer.
final class Client {
  private static final int CALLS_MAX = 4;

  private final Stage stage;
  private final List<Node> nodes;
  private final Bytes name;
  private final int skewMs;
  private int left;
  private @Nullable Request current;

  Client(Stage stage, List<Node> nodes, int number, int requests) {
    this.stage = stage;
    this.nodes = nodes;
    this.name = Bytes.utf8(Integer.toString(number));
    this.skewMs = stage.anySkew();
    this.left = requests;
  }

  void begin() {
    if (left == 0) {
      return;
    }
    var id = new TxnId(stage.clockMs() + skewMs, name, left--);
    Bytes key = anyKeyOf(stage.world.any(Cluster.TAGS));
    switch (stage.world.between(0, 5)) {
      case 0 -> get(issue(id, new Txn(List.of(), List.of(key), List.of())), null);
      case 1 -> put(issue(id, new Txn(List.of(), List.of(), List.of(anyWrite(id, key)))), null);
      default -> call(issue(id, anyTxn(id)));
    }
  }

  boolean isDone() {
    return left == 0 && current == null;
  }

  private Request issue(TxnId id, Txn txn) {
    Request request = stage.ledger.issued(id, txn, stage.world.now());
    current = request;
    return request;
  }

  private void end(Request request) {
    if (request.equals(current)) {
      current = null;
      request.tookMs = stage.world.now() - request.issuedAtMs;
      stage.world.after(stage.world.between(0, 3), this::begin);
    }
  }

  private void get(Request request, @Nullable Set<Attempt> awaited) {
    Bytes key = request.txn.reads().getFirst();
    anyNode()
        .ask(
            key,
            shard -> shard.get(key, awaited),
            reply -> {
              if (reply.isEmpty() || !reply.get().awaited().isEmpty()) {
                stage.afterAPause(
                    () -> get(request, reply.isEmpty() ? awaited : reply.get().awaited()));
                return;
              }
              Value value = reply.get().value();
              request.isGet = true;
              var answer =
                  new TxnAnswer.Committed(0, value == null ? Map.of() : Map.of(key, value));
              answered(request, new TxnOutcome.Answered(answer, Map.of()));
            });
  }

  /// It takes a place in the queue once it has met a lock.
  private void put(Request request, @Nullable Attempt place) {
    TxnWrite write = request.txn.writes().getFirst();
    anyNode()
        .ask(
            write.key(),
            shard -> shard.put(request.id, write, place),
            reply -> {
              if (reply.isPresent() && reply.get().isPresent()) {
                answered(request, reply.get().get());
                return;
              }
              Attempt next = reply.isEmpty() ? place : new Attempt(request.id, write.key(), 0, 0);
              stage.afterAPause(() -> put(request, next));
            });
  }

  private void answered(Request request, TxnOutcome.Answered outcome) {
    stage.ledger.ended(request, outcome);
    end(request);
  }

  private void call(Request request) {
    int call = ++request.calls;
    Runnable retry =
        () -> {
          if (request.calls > call || !request.equals(current)) {
            return;
          }
          if (call < CALLS_MAX && stage.world.chance(75)) {
            call(request);
          } else {
            end(request);
          }
        };
    int deadlineMs = stage.weather.deadlineMs();
    stage.world.after(stage.strikes(stage.weather.lost()) ? 5 : deadlineMs + 40, retry);
    long number = stage.flaw == Flaw.CALLS_SHARE_THEIR_ATTEMPTS ? 0 : call;
    anyNode()
        .coordinate(
            request.id,
            number,
            request.txn,
            outcome -> {
              stage.ledger.ended(request, outcome);
              if (outcome instanceof TxnOutcome.NotApplied) {
                request.deniedCalls.add((long) call);
              }
              if (!(outcome instanceof TxnOutcome.Answered)) {
                stage.afterAPause(retry);
                return;
              }
              end(request);
              if (stage.strikes(stage.weather.lost())) {
                stage.world.after(stage.world.between(0, 200), () -> call(request));
              }
            });
  }

  private Txn anyTxn(TxnId id) {
    var keys = new ArrayList<>(Cluster.TAGS.stream().map(this::anyKeyOf).toList());
    Collections.shuffle(keys, stage.world.random);
    boolean onlyReads = stage.world.chance(20);
    List<TxnCondition> conditions = new ArrayList<>();
    List<Bytes> reads = new ArrayList<>();
    List<TxnWrite> writes = new ArrayList<>();
    for (Bytes key : keys.subList(0, stage.world.any(List.of(1, 2, 2, 2, 3, 3, 4, 6)))) {
      boolean isWritten = !onlyReads && stage.world.chance(60);
      boolean isChecked = stage.world.chance(25);
      if (isWritten) {
        writes.add(stage.world.chance(25) ? anyEdit(id, key) : anyWrite(id, key));
      }
      if (isChecked) {
        conditions.add(anyCondition(key));
      }
      if (!(isWritten || isChecked) || stage.world.chance(40)) {
        reads.add(key);
      }
    }
    if (stage.world.chance(20)) {
      conditions.add(anyRange());
    }
    return new Txn(conditions, reads, writes);
  }

  private Bytes anyKeyOf(Bytes tag) {
    return stage.world.any(Cluster.keysOf(List.of(tag)));
  }

  private TxnCondition anyRange() {
    Bytes start = Bytes.utf8(stage.world.any(List.of("f", "f", "f1")));
    Bytes end = Bytes.utf8(stage.world.any(List.of("f2", "g", "g")));
    long count =
        Cluster.KEYS.stream()
            .filter(key -> Examples.isIn(new KeyRange(start, end), key))
            .map(stage.ledger::changesOf)
            .filter(changes -> !changes.isEmpty() && changes.getLast().value() != null)
            .count();
    return new TxnCondition.IfCount(start, end, (int) count);
  }

  /// Most hold when they are made, and some are out of date.
  private TxnCondition anyCondition(Bytes key) {
    List<Change> changes = stage.ledger.changesOf(key);
    int seen = changes.size() - (stage.world.chance(25) ? 1 : 0);
    Value value = seen <= 0 ? null : changes.get(seen - 1).value();
    if (value == null) {
      return new TxnCondition.IfAbsent(key);
    }
    return stage.world.chance(50)
        ? new TxnCondition.IfVersion(key, value.version())
        : new TxnCondition.IfValue(key, value.bytes());
  }

  private TxnWrite anyWrite(TxnId id, Bytes key) {
    return stage.world.chance(15)
        ? new TxnWrite.Delete(key)
        : new TxnWrite.Put(key, valueOf(id), anyTtlMs());
  }

  private TxnWrite anyEdit(TxnId id, Bytes key) {
    return switch (stage.world.between(0, 2)) {
      case 0 -> new TxnWrite.SetValue(key, valueOf(id));
      case 1 -> new TxnWrite.SetTtl(key, anyTtlMs());
      default -> new TxnWrite.Increment(key, stage.world.between(1, 9), 0);
    };
  }

  private Bytes valueOf(TxnId id) {
    return Bytes.utf8(name + "0" + id.request());
  }

  private int anyTtlMs() {
    return stage.world.chance(stage.weather.mortal()) ? stage.world.between(5, 50) : 0;
  }

  private Node anyNode() {
    return stage.world.any(nodes);
  }
}
