package io.ringhold.txn;

import io.ringhold.bytes.Bytes;
import io.ringhold.txn.Coordinator.Plan;
import io.ringhold.txn.Tally.Event;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/// The shell of coordinators and resolvers. It can be killed before any action of theirs, which
/// ends all that it runs, and it learns of splits and moves late.
final class Node implements TxnRoutes {
  private final Stage stage;
  private final Cluster cluster;
  private final Network network;
  private List<Shard> map;
  private int life;

  Node(Stage stage, Cluster cluster) {
    this.stage = stage;
    this.cluster = cluster;
    this.network = new Network(stage);
    this.map = cluster.shards();
  }

  @Override
  public int shardOf(Bytes key) {
    int id = 0;
    while (!map.get(id).keys.contains(key)) {
      id++;
    }
    return id;
  }

  void coordinate(TxnId id, long call, Txn txn, Consumer<TxnOutcome> client) {
    // During an upgrade, the calls of one transaction follow different plans.
    Plan plan = stage.world.any(List.of(Plan.values()));
    if (plan == Plan.PREPARE_ALL && !txn.ranges().isEmpty()) {
      plan = Plan.ANCHOR_LAST;
    }
    var coordinator = new Coordinator(this, stage.weather.limits(), id, call, txn, plan);
    var run = new Run(coordinator, client);
    stage.world.after(stage.weather.deadlineMs(), () -> run.step(coordinator::expire));
    run.step(coordinator::start);
  }

  void resolve(LockHolder holder) {
    resolve(new TxnResolver(this, holder));
  }

  private void resolve(TxnResolver resolver) {
    new Run(
            resolver,
            outcome -> {
              throw new AssertionError("a resolver reports " + outcome);
            })
        .step(resolver::start);
  }

  /// The caller hears nothing if the shard is silent or elsewhere.
  <R> void ask(Bytes key, Function<Shard, R> request, Consumer<Optional<R>> caller) {
    Shard address = map.get(shardOf(key));
    network.<Optional<R>>call(
        () -> cluster.ask(address, key, request.andThen(Optional::of), Optional.empty()),
        reply -> {
          Optional<R> served = reply.flatMap(inner -> inner);
          if (served.isEmpty()) {
            hearOfChanges();
          }
          caller.accept(served);
        });
  }

  private void hearOfChanges() {
    if (!stage.strikes(30)) {
      map = cluster.shards();
    }
  }

  /// One machine, for as long as the node lives.
  private final class Run {
    private final int born = life;
    private final TxnStateMachine machine;
    private final Consumer<TxnOutcome> client;

    Run(TxnStateMachine machine, Consumer<TxnOutcome> client) {
      this.machine = machine;
      this.client = client;
    }

    void step(Supplier<List<TxnAction>> actions) {
      if (born != life) {
        return;
      }
      for (TxnAction action : actions.get()) {
        if (stage.strikes(stage.weather.kills())) {
          Sightings.killedBefore(action).ifPresent(stage.tally::count);
          life++;
          return;
        }
        switch (action) {
          case TxnAction.Send(var command) -> send(command);
          case TxnAction.SendLater(var command) ->
              stage.afterAPause(() -> step(() -> List.of(new TxnAction.Send(command))));
          case TxnAction.Run(var resolver) -> resolve(resolver);
          case TxnAction.Report(var outcome) -> client.accept(outcome);
        }
      }
    }

    private void send(TxnLogCommand command) {
      Bytes key = command.target().getFirst();
      Shard address = map.get(shardOf(key));
      network.call(
          () -> cluster.ask(address, key, shard -> shard.apply(command), new TxnReply.Elsewhere()),
          reply -> step(() -> hear(command, reply.orElseGet(TxnReply.Silent::new))));
    }

    private List<TxnAction> hear(TxnLogCommand sent, TxnReply reply) {
      if (reply instanceof TxnReply.Elsewhere) {
        hearOfChanges();
        stage.tally.countIf(
            sent instanceof TxnLogCommand.Commit && divide(sent.target()).size() > 1,
            Event.SPLIT_BEFORE_A_ONE_SHARD_COMMIT);
      }
      Sightings.of(machine, sent, reply).ifPresent(stage.tally::count);
      return stage.flaw.react(machine, sent, reply);
    }
  }
}
