package io.ringhold.server.edge.admin;

import io.ringhold.api.admin.v1.CancelRecoveryRequest;
import io.ringhold.api.admin.v1.CancelRecoveryResponse;
import io.ringhold.api.admin.v1.RecoverRequest;
import io.ringhold.api.admin.v1.RecoverResponse;
import io.ringhold.api.admin.v1.RecoverResponse.Loss;
import io.ringhold.api.admin.v1.RecoverResponse.State;
import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.cluster.Keyspace;
import io.ringhold.server.cluster.Member;
import io.ringhold.server.node.ServingNode;
import io.ringhold.server.raft.recovery.ShardCopy;
import io.ringhold.server.recovery.RecoveryCoordinator;
import io.ringhold.server.recovery.RecoveryPlan;
import io.ringhold.server.shard.StorageKeys;
import io.ringhold.server.shard.TransactionTrace;
import io.ringhold.server.wire.Responses;
import java.io.IOException;

/// Handles `Admin/Recover` and `Admin/CancelRecovery`.
final class RecoverCalls {
  private RecoverCalls() {}

  static RecoverResponse recover(ServingNode node, RecoverRequest request)
      throws IOException, InterruptedException {
    RecoveryCoordinator recovery = node.recovery();
    var response = RecoverResponse.newBuilder();
    String planId = request.getConfirmPlanId();
    if (planId.isEmpty()) {
      if (everyShardServes(node)) {
        throw RecoveryCoordinator.majorityAnswers();
      }
      RecoveryPlan plan = recovery.plan();
      planId = plan.id();
      describe(plan, response);
      response
          .setState(State.PLANNED)
          .setWaitingFor(recovery.survivor().isStopped() ? recovery.waitingFor() : "");
    } else if (recovery.isRecoveredBy(planId)) {
      recovery.decidedPlan(planId).ifPresent(plan -> describe(plan, response));
      response.setState(State.RECOVERED);
    } else {
      if (recovery.confirmedUntil(planId).isEmpty()) {
        confirm(node, planId);
      }
      String expiry =
          recovery
              .confirmedUntil(planId)
              .map(end -> ". The confirmation expires at " + end)
              .orElse("");
      response.setState(State.CONFIRMED).setWaitingFor(recovery.waitingFor() + expiry);
    }
    return response.setPlanId(planId).setNewClusterId(RecoveryPlan.clusterIdAfter(planId)).build();
  }

  private static void confirm(ServingNode node, String planId)
      throws IOException, InterruptedException {
    if (everyShardServes(node)) {
      node.recovery().requireNotEnded(planId);
      throw RecoveryCoordinator.majorityAnswers();
    }
    node.recovery().confirm(planId);
  }

  /// Whether every shard has a leader, so that a recovery can be refused without replaying logs.
  /// Always false if this node has stopped for a recovery: it may need a new plan to serve again.
  private static boolean everyShardServes(ServingNode node) throws InterruptedException {
    return !node.recovery().survivor().isStopped()
        && HealthReports.judged(NodeStatusSurvey.of(node)).shards().stream()
            .noneMatch(shard -> shard.leader().isEmpty());
  }

  static CancelRecoveryResponse cancel(ServingNode node, CancelRecoveryRequest request)
      throws IOException, InterruptedException {
    return CancelRecoveryResponse.newBuilder()
        .addAllNodesInDoubt(node.recovery().cancel(request.getPlanId()))
        .build();
  }

  private static void describe(RecoveryPlan plan, RecoverResponse.Builder response) {
    plan.after().belonging().forEach(member -> response.addSurvivors(disk(member)));
    plan.lost().forEach(member -> response.addLost(disk(member)));
    response.addAllWarnings(plan.warnings());
    for (RecoveryPlan.Source source : plan.sources()) {
      response
          .addShardsBuilder()
          .setShard(source.shard())
          .setLoss(loss(source))
          .setNode(plan.after().nameOf(source.storeId()))
          .setLastIndex(source.copy() instanceof ShardCopy copy ? copy.logEnd().index() : 0)
          .setLastEntryAtMs(source.completeAtMs());
    }
    for (TransactionTrace trace : plan.possiblyTorn()) {
      String keyspace =
          plan.after().keyspaces().stream()
              .filter(one -> trace.anchor().startsWith(StorageKeys.prefix(one.id())))
              .map(Keyspace::name)
              .findFirst()
              .orElse("");
      response
          .addTransactionsBuilder()
          .setId(trace.id())
          .setKeyspace(keyspace)
          .setAnchorKey(Responses.wrap(StorageKeys.userKey(trace.anchor())));
    }
  }

  /// Returns what a shard may lose. The meta group never loses everything: each node has its state.
  private static Loss loss(RecoveryPlan.Source source) {
    if (source.copy() == null && source.shard() != ClusterState.META) {
      return Loss.EVERYTHING;
    }
    return source.hasMajority() ? Loss.NOTHING : Loss.LATER_WRITES;
  }

  private static RecoverResponse.Disk disk(Member member) {
    return RecoverResponse.Disk.newBuilder()
        .setNode(member.name())
        .setStoreId(member.storeId())
        .build();
  }
}
