package io.ringhold.server.edge.calls;

import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.ringhold.server.cluster.ClusterDecision;
import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.cluster.Member;
import io.ringhold.server.failure.BlockingTask;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.membership.MetaGroup;
import io.ringhold.server.node.ServingNode;
import io.ringhold.server.time.Deadline;
import io.ringhold.server.wire.ErrorReader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// Runs a cluster-wide request on the meta group's leader, forwarding it by at most one hop.
public final class MetaLeaderRouter {
  private static final Duration ELECTION = Duration.ofSeconds(6);
  private static final Duration PAUSE = Duration.ofMillis(100);
  private static final Duration PER_NODE = Duration.ofSeconds(5);

  private MetaLeaderRouter() {}

  public interface Remote<T> {
    T call(String storeId, Deadline deadline);
  }

  /// Runs a method of the admin service here if this node leads the meta group, or forwards it.
  public static <Q, A> A call(
      ServingNode node, MethodDescriptor<Q, A> method, Q request, MethodTable.Call<Q, A> here)
      throws InterruptedException {
    return call(
        node,
        () -> here.run(node, request),
        (store, deadline) -> {
          var leader = node.peers().admin(store, deadline);
          return ClientCalls.blockingUnaryCall(
              leader.getChannel(), method, leader.getCallOptions(), request);
        });
  }

  /// Runs `here` if this node leads the meta group, and otherwise forwards with `remote`.
  public static <T> T call(ServingNode node, BlockingTask<T> here, Remote<T> remote)
      throws InterruptedException {
    Deadline callers = CallRunner.deadline();
    Deadline election = Deadline.in(ELECTION);
    String why = "no node leads it";
    do {
      if (node.meta().isLedHere()) {
        return here.call();
      }
      if (ForwardingHeader.mustEndHere()) {
        throw Errors.metaUnavailable("node %s does not lead the meta group".formatted(node.name()));
      }
      for (String store : candidates(node)) {
        try {
          return remote.call(store, Deadline.in(PER_NODE));
        } catch (StatusRuntimeException e) {
          if (ErrorReader.isFinal(e) || ErrorReader.isIndeterminate(e)) {
            throw e;
          }
          if (ErrorReader.info(e).isEmpty() && !ErrorReader.isNeverSent(e)) {
            throw Errors.indeterminate(
                "the request was passed on to the leader of the meta group and no answer came back (%s); it may have been carried out"
                    .formatted(ErrorReader.description(e)));
          }
          why = ErrorReader.description(e);
        }
      }
      Thread.sleep(PAUSE);
    } while (!election.isOver() && !callers.isOver());
    throw Errors.metaUnavailable(
        "no leader of the meta group could be reached (%s). Nothing was changed, and this says nothing about the cluster; bring a majority of %s back"
            .formatted(why, node.view().state().nodesOf(ClusterState.META)));
  }

  /// Returns the store ids of the meta group's leader, then of its other voters, except this node.
  private static List<String> candidates(ServingNode node) {
    ClusterState state = node.view().state();
    List<String> stores = new ArrayList<>();
    if (node.meta().leader() instanceof String leader) {
      state.node(leader).map(Member::storeId).ifPresent(stores::add);
    }
    state.metaVoters().stream().filter(store -> !stores.contains(store)).forEach(stores::add);
    stores.remove(node.self().storeId());
    return stores;
  }

  /// Applies a command to the cluster state if that is still at `epoch`, and returns the new state.
  ///
  /// @throws io.ringhold.server.failure.Failure if the change was refused or not confirmed
  public static ClusterState changed(
      ServingNode node, long epoch, Function<ClusterState, ClusterDecision> command)
      throws InterruptedException {
    return done(node.meta().change(Optional.of(epoch), command, CallRunner.deadline()));
  }

  /// Returns the cluster state in a successful result, and throws a `Failure` for any other result.
  public static ClusterState done(MetaGroup.Result result) {
    return switch (result) {
      case MetaGroup.Result.Done(var state) -> state;
      case MetaGroup.Result.Refused(var reason, var message) ->
          throw Errors.verbRefused(reason, message);
      case MetaGroup.Result.Unknown(var why) -> throw Errors.metaUnavailable(why);
      case MetaGroup.Result.Indeterminate(var why) -> throw Errors.indeterminate(why);
    };
  }
}
