package io.ringhold.verify.nemesis;

import io.ringhold.client.ClusterState;
import io.ringhold.client.KvAdmin;
import io.ringhold.client.KvException;
import io.ringhold.client.NodeStatus;
import io.ringhold.verify.ProcessCluster;
import io.ringhold.verify.ServerProcess;
import io.ringhold.verify.nemesis.FaultWaiter.Found;
import io.ringhold.verify.nemesis.FaultWaiter.Look;
import io.ringhold.verify.nemesis.FaultWaiter.NotYet;
import io.ringhold.verify.nemesis.FaultWaiter.On;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// The admin client of the faults: it reads and changes the cluster's configuration, waits until
/// the cluster has settled, and retries transient failures.
final class RetryingAdmin {
  private static final Duration POLL = Duration.ofMillis(300);
  private static final Duration PROMPT_POLL = Duration.ofMillis(20);

  /// The reasons of refusals that are worth a retry. For example, a node without assigned replicas
  /// does not count as drained until it has deleted them.
  private static final Set<String> PASSING =
      Set.of(
          "EPOCH_OLD",
          "QUORUM_LOST",
          "NODE_ALIVE",
          "NOT_PROVEN",
          "NOT_DRAINED",
          "MOVE_RUNNING",
          "SPLIT_RUNNING");

  private final KvAdmin admin;
  private final KvAdmin forChanges;
  private final FaultWaiter waiter;

  /// Polls through `admin`, whose short deadline lets the next poll try another node. Changes go
  /// through `forChanges`, which needs a longer deadline.
  RetryingAdmin(KvAdmin admin, KvAdmin forChanges, FaultWaiter waiter) {
    this.forChanges = forChanges;
    this.admin = admin;
    this.waiter = waiter;
  }

  KvAdmin forChanges() {
    return forChanges;
  }

  /// Polls `ask` until it returns the reservation of a node for a new fault to hit.
  ///
  /// @throws InterruptedException also if the run stops injecting faults meanwhile
  VictimPicker.Claim pick(Supplier<Optional<VictimPicker.Claim>> ask) throws InterruptedException {
    Optional<VictimPicker.Claim> claim =
        waiter.until(
            "a node to harm",
            On.ANOTHER_FAULT,
            POLL,
            () -> {
              if (waiter.haveFaultsEnded()) {
                return new Found<>(Optional.empty());
              }
              Optional<VictimPicker.Claim> free = ask.get();
              return free.isPresent() ? new Found<>(free) : new NotYet<>("none can be spared");
            });
    return claim.orElseThrow(InterruptedException::new);
  }

  /// Waits until no other fault has reserved this node, and reserves it.
  VictimPicker.Claim claim(VictimPicker victims, ServerProcess node) throws InterruptedException {
    return waiter.until(
        node.name() + " to be free",
        On.ANOTHER_FAULT,
        POLL,
        () ->
            victims
                .of(node)
                .<Look<VictimPicker.Claim>>map(Found::new)
                .orElseGet(() -> new NotYet<>("another fault has it")));
  }

  ClusterState state() {
    return admin.cluster().known();
  }

  ClusterState awaitState() throws InterruptedException {
    return ask("the state of the cluster", POLL, () -> new Found<>(state()));
  }

  NodeStatus status(ServerProcess node) {
    return admin.status(ProcessCluster.endpoint(node));
  }

  NodeStatus awaitStatus(ServerProcess node) throws InterruptedException {
    return ask("the status of " + node.name(), POLL, () -> new Found<>(status(node)));
  }

  /// Waits until no replica move is planned or running, and no shard is being split.
  void awaitSettled() throws InterruptedException {
    until("the moves to end", _ -> admin.isSettled().known(), WaitReasons::moves);
  }

  /// Polls the cluster state until `holds` accepts it. In progress and timeout messages, `what`
  /// names the goal, and `why` describes the obstacle.
  void until(String what, Predicate<ClusterState> holds, Function<ClusterState, String> why)
      throws InterruptedException {
    ask(what, POLL, () -> look(holds, why));
  }

  /// Polls the cluster state every 20 ms until `holds` accepts it, to catch a move's short phases.
  void soon(String what, Predicate<ClusterState> holds) throws InterruptedException {
    ask(what, PROMPT_POLL, () -> look(holds, WaitReasons::moves));
  }

  private Look<ClusterState> look(
      Predicate<ClusterState> holds, Function<ClusterState, String> why) {
    ClusterState state = state();
    return holds.test(state) ? new Found<>(state) : new NotYet<>(why.apply(state));
  }

  void untilAll(String what, List<ServerProcess> nodes, Predicate<ServerProcess> holds)
      throws InterruptedException {
    ask(
        what,
        POLL,
        () -> {
          var late = nodes.stream().filter(holds.negate()).map(ServerProcess::name).toList();
          return late.isEmpty() ? new Found<>(nodes) : new NotYet<>("not yet " + late);
        });
  }

  private <T> T ask(String what, Duration poll, Supplier<Look<T>> look)
      throws InterruptedException {
    return waiter.until(
        what,
        On.CLUSTER,
        poll,
        () -> {
          try {
            return look.get();
          } catch (KvException e) {
            return new NotYet<>(WaitReasons.refusal(e));
          }
        });
  }

  /// Calls `change` with the cluster's current epoch, and retries transient failures. A permanent
  /// refusal after an attempt of unknown outcome is taken to mean that this attempt succeeded.
  ///
  /// @param what names the change in messages, such as "the removal of node-1"
  void change(String what, LongFunction<Object> change) throws InterruptedException {
    change(what, Set.of(), change);
  }

  /// Makes an admin change with retries, and also retries the refusal reasons in `alsoPassing`.
  void change(String what, Set<String> alsoPassing, LongFunction<Object> change)
      throws InterruptedException {
    var doubt = new AtomicBoolean();
    waiter.until(
        what,
        On.CLUSTER,
        POLL,
        () -> {
          try {
            var _ = change.apply(state().epoch());
          } catch (KvException e) {
            if (e.kind() == KvException.Kind.INDETERMINATE) {
              doubt.set(true);
            }
            if (e.kind() != KvException.Kind.REFUSED
                || PASSING.contains(e.reason())
                || alsoPassing.contains(e.reason())) {
              return new NotYet<>(WaitReasons.refusal(e));
            }
            if (!doubt.get()) {
              throw e;
            }
          }
          return new Found<>(what);
        });
  }

  /// Waits until none of a node's replicas is quarantined, and no unfinished move involves it.
  void awaitWhole(ServerProcess node) throws InterruptedException {
    ask(
        "all replicas of " + node.name(),
        POLL,
        () -> {
          List<String> problems =
              status(node).replicas().stream()
                  .filter(replica -> replica.role() == NodeStatus.Role.QUARANTINED)
                  .map(replica -> "shard %d: %s".formatted(replica.shard(), replica.problem()))
                  .toList();
          return look(
              state ->
                  problems.isEmpty()
                      && state.unfinishedMoves().stream()
                          .noneMatch(move -> move.concerns(node.name())),
              state -> "problems %s; %s".formatted(problems, WaitReasons.moves(state)));
        });
  }
}
