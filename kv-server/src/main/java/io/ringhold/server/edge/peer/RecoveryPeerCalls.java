package io.ringhold.server.edge.peer;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.ringhold.api.peer.v1.PrepareRecoveryRequest;
import io.ringhold.api.peer.v1.PrepareRecoveryResponse;
import io.ringhold.server.cluster.Member;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.failure.Failure;
import io.ringhold.server.node.NodeHolder;
import io.ringhold.server.node.ServingNode;
import io.ringhold.server.recovery.RecoveryCodec;
import io.ringhold.server.recovery.RecoveryPeers;
import io.ringhold.server.recovery.RecoveryStatus;
import io.ringhold.server.recovery.RecoveryStatus.Stage;
import io.ringhold.server.recovery.Survivor;
import io.ringhold.server.routing.PeerClients;
import io.ringhold.server.time.Deadline;
import io.ringhold.server.wire.ErrorReader;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Client and server side of `Peer/PrepareRecovery`.
public record RecoveryPeerCalls(PeerClients peers) implements RecoveryPeers {
  private static final Duration SHORT = Duration.ofSeconds(3);
  private static final Duration REPLAYING = Duration.ofMinutes(10);
  private static final Set<Status.Code> SILENCES =
      Set.of(Status.Code.UNAVAILABLE, Status.Code.DEADLINE_EXCEEDED);

  /// Asks a node what data it has for a recovery. A quick first RPC detects an unreachable node,
  /// which counts as lost; only then follows the slow RPC that replays logs.
  @Override
  public RecoveryPeers.Answer ask(String clusterId, Member member) {
    boolean hasAnswered = false;
    try {
      var response = call(member, request(clusterId, member), SHORT);
      hasAnswered = true;
      if (response.getSurvives()) {
        response = call(member, request(clusterId, member).setReport(true), REPLAYING);
      }
      if (!response.getDecision().isEmpty()) {
        return new Decided(RecoveryCodec.decision(response.getDecision()));
      }
      return response.getSurvives()
          ? new Reported(RecoveryCodec.report(response.getReport()))
          : new Lost();
    } catch (StatusRuntimeException e) {
      boolean isSilent =
          !hasAnswered
              && ErrorReader.info(e).isEmpty()
              && SILENCES.contains(e.getStatus().getCode());
      return isSilent ? new Lost() : new Failed(failure(member, e));
    }
  }

  private static Failure failure(Member member, StatusRuntimeException e) {
    if (e.getStatus().getCode() == Status.Code.FAILED_PRECONDITION) {
      return ErrorReader.failure(e);
    }
    return e.getStatus().getCode() == Status.Code.UNIMPLEMENTED
        ? Errors.verbRefused(
            "BUILD_TOO_OLD",
            "node %s runs a version that cannot recover; nothing was changed. Upgrade it first"
                .formatted(member.name()))
        : Errors.notReady(
            "node %s answers, but has not reported its copies (%s). Try again in a moment"
                .formatted(member.name(), ErrorReader.description(e)));
  }

  @Override
  public boolean stop(String clusterId, Member member, String planId, List<String> survivors) {
    return status(
            member, request(clusterId, member).setStopForPlanId(planId).addAllSurvivors(survivors))
        .isPresent();
  }

  @Override
  public Optional<RecoveryStatus> status(String clusterId, Member member) {
    return status(member, request(clusterId, member));
  }

  private Optional<RecoveryStatus> status(Member member, PrepareRecoveryRequest.Builder request) {
    try {
      return Optional.of(call(member, request, SHORT))
          .filter(PrepareRecoveryResponse::getSurvives)
          .map(RecoveryPeerCalls::statusIn);
    } catch (StatusRuntimeException _) {
      return Optional.empty();
    }
  }

  private static RecoveryStatus statusIn(PrepareRecoveryResponse response) {
    if (!response.hasDecided()) {
      return RecoveryStatus.UNKNOWN;
    }
    return response.getDecided()
        ? RecoveryStatus.DECIDED
        : new RecoveryStatus(
            Stage.UNDECIDED, response.getEndedPlansMap(), response.getPossibleDecidersList());
  }

  @Override
  public Optional<RecoveryStatus> end(String clusterId, Member member, String planId, String why) {
    return status(member, request(clusterId, member).setEndPlanId(planId).setEndReason(why));
  }

  private static PrepareRecoveryRequest.Builder request(String clusterId, Member member) {
    return PrepareRecoveryRequest.newBuilder().setClusterId(clusterId).setStoreId(member.storeId());
  }

  /// Calls `PrepareRecovery` without a cluster id header, as a recovered node has a new cluster id.
  private PrepareRecoveryResponse call(
      Member member, PrepareRecoveryRequest.Builder request, Duration timeout) {
    return peers
        .peerAtAddress(member.grpcAddress(), Deadline.in(timeout))
        // A decision grows with the number of replicas, and cannot be taken back if it is too
        // large.
        .withMaxInboundMessageSize(Integer.MAX_VALUE)
        .prepareRecovery(request.build());
  }

  static PrepareRecoveryResponse answer(NodeHolder nodes, PrepareRecoveryRequest request)
      throws IOException {
    var response = PrepareRecoveryResponse.newBuilder();
    if (!nodes.introduction().storeId().equals(request.getStoreId())) {
      return response.build();
    }
    ServingNode node = nodes.serving();
    Survivor survivor = node.recovery().survivor();
    if (survivor.hasDecisionFor(request.getClusterId())) {
      // A large decision would outlast the short call, and this node would count as lost.
      if (request.getReport()) {
        response.setDecision(RecoveryCodec.encode(survivor.decisionFor(request.getClusterId())));
      }
      return response.setSurvives(true).setDecided(true).build();
    }
    if (!node.view().state().clusterId().equals(request.getClusterId())) {
      if (survivor.isStopped()) {
        throw Errors.notReady("it has yet to apply the last recovery");
      }
      return response.build();
    }
    if (!request.getStopForPlanId().isEmpty()) {
      survivor.stopFor(request.getStopForPlanId(), request.getSurvivorsList());
    }
    if (!request.getEndPlanId().isEmpty()) {
      survivor.endConfirmation(request.getEndPlanId(), request.getEndReason());
    }
    if (request.getReport()) {
      response.setReport(RecoveryCodec.encode(survivor.reportToPeer()));
    }
    RecoveryStatus status = survivor.status();
    return response
        .setSurvives(true)
        .setDecided(status.stage() == Stage.DECIDED)
        .putAllEndedPlans(status.endedPlans())
        .addAllPossibleDeciders(status.possibleDeciders())
        .build();
  }
}
