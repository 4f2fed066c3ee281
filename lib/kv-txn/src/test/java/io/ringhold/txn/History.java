package io.ringhold.txn;

import static io.ringhold.txn.Oracle.require;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.summarizingLong;
import static java.util.stream.Collectors.summingLong;

import io.ringhold.txn.Oracle.Finding;
import io.ringhold.txn.Tally.Event;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// One run from a seed: clients work under faults, the faults end, and all is judged.
final class History {
  private static final int SWEEP_MS = 25;
  private static final int STUCK_MS = 30_000;

  /// A request in a crowd has at most seven older ones to wait for. The slowest takes about 120 ms.
  private static final int STARVED_MS = 600;

  private final Stage stage;
  private final Cluster cluster;
  private final List<Node> nodes;

  private History(Stage stage, int shards) {
    this.stage = stage;
    this.cluster = new Cluster(stage, shards);
    this.nodes = Stream.generate(() -> new Node(stage, cluster)).limit(3).toList();
  }

  static Ledger withFaults(long seed, Flaw flaw, Tally tally) {
    var world = new World(seed);
    var stage = new Stage(world, Weather.any(world), flaw, tally);
    return new History(stage, world.between(1, 3)).run(4, 6);
  }

  /// Eight clients fight for six keys, and only the order by age gets them through.
  static void inACrowd(long seed, Flaw flaw) {
    var stage = new Stage(new World(seed), Weather.CALM, flaw, new Tally());
    for (Request request : new History(stage, 3).run(8, 40).requests()) {
      require(!request.answers().isEmpty(), Finding.STUCK, request);
      require(request.tookMs <= STARVED_MS, Finding.STARVED, request);
    }
  }

  /// Each key has a shard of its own.
  static void amongFleetingValues(long seed, Flaw flaw) {
    new History(new Stage(new World(seed), Weather.FLEETING, flaw, new Tally()), 6).run(4, 25);
  }

  private Ledger run(int clientCount, int requestsEach) {
    List<Client> clients =
        IntStream.range(0, clientCount)
            .mapToObj(number -> new Client(stage, nodes, number, requestsEach))
            .toList();
    clients.forEach(Client::begin);
    while (!clients.stream().allMatch(Client::isDone)) {
      require(stage.world.now() < STUCK_MS, Finding.STUCK, stage.weather);
      pass(SWEEP_MS);
    }
    stage.stopFaults();
    pass(3 * Network.DELAY_MS_MAX);
    for (Shard shard : cluster.shards()) {
      shard.rows().forEach(row -> require(row.isFinished(), Finding.LEFT_OVER, row));
    }
    Oracle.judge(stage.ledger);
    stage.ledger.requests().forEach(this::count);
    return stage.ledger;
  }

  private void pass(int durationMs) {
    for (int ms = 0; ms < durationMs; ms += SWEEP_MS) {
      boolean wasBusy = stage.world.run(SWEEP_MS);
      for (Shard shard : cluster.shards()) {
        for (LockHolder holder : shard.sweep()) {
          stage.tally.count(Event.ABANDONED);
          stage.world.any(nodes).resolve(holder);
        }
        if (wasBusy) {
          requireWithinLimits(shard.rows());
        }
      }
    }
  }

  /// One attempt may go beyond the limit.
  private void requireWithinLimits(List<TxnRow> rows) {
    for (Class<? extends TxnRow> kind : List.of(TxnRow.Lock.class, TxnRow.Decision.class)) {
      var bytes =
          rows.stream()
              .filter(row -> kind.isInstance(row) && !row.isFinished())
              .collect(groupingBy(TxnRow::attempt, summingLong(TxnRow::bytes)))
              .values()
              .stream()
              .collect(summarizingLong(Long::longValue));
      require(
          bytes.getCount() == 0
              || bytes.getSum() - bytes.getMax() < stage.weather.limits().openBytes(),
          Finding.OVER_THE_LIMIT,
          rows);
    }
  }

  private void count(Request request) {
    boolean isApplied = !request.changes.isEmpty();
    for (TxnOutcome outcome : request.outcomes) {
      switch (outcome) {
        case TxnOutcome.Answered(var answer, var _) ->
            stage.tally.countIf(
                answer instanceof TxnAnswer.Committed
                    && !isApplied
                    && request.preparedAtMs != Long.MIN_VALUE,
                Event.READ_ONLY_ACROSS_SHARDS);
        case TxnOutcome.NotApplied _ -> stage.tally.count(Event.NOT_APPLIED);
        case TxnOutcome.Unknown(var reason) when reason == TxnFailureReason.ANSWER_LOST ->
            stage.tally.count(Event.ANSWER_LOST);
        case TxnOutcome.Unknown _ ->
            stage.tally.count(
                isApplied ? Event.UNKNOWN_AND_APPLIED : Event.UNKNOWN_AND_NOT_APPLIED);
      }
    }
  }
}
