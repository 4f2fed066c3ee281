package io.ringhold.server.edge.admin;

import static io.ringhold.server.wire.RequestReader.bytes;
import static io.ringhold.server.wire.Responses.wrap;

import io.ringhold.api.admin.v1.AvailablePosition;
import io.ringhold.api.admin.v1.ReadAvailableChangesRequest;
import io.ringhold.api.admin.v1.ReadAvailableChangesResponse;
import io.ringhold.api.admin.v1.ReadAvailableChangesResponse.Outcome;
import io.ringhold.available.Actor;
import io.ringhold.available.ChangePage;
import io.ringhold.available.ChangePosition;
import io.ringhold.available.ChangePosition.Mark;
import io.ringhold.server.available.AvailableNode;
import io.ringhold.server.available.ShardId;
import io.ringhold.server.cluster.AvailableLayout;
import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.cluster.Feature;
import io.ringhold.server.edge.calls.CallRunner;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.node.ServingNode;
import io.ringhold.server.wire.Responses;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Handles the RPC with which backups and their log read AVAILABLE keyspaces (ADR 60).
final class AvailableChangeCalls {
  private AvailableChangeCalls() {}

  static ReadAvailableChangesResponse read(ServingNode node, ReadAvailableChangesRequest request)
      throws InterruptedException {
    ClusterState state = node.view().state();
    if (!state.allows(Feature.AVAILABLE_CHANGES)) {
      throw Errors.notReady(
          "not all nodes have reported that they can list the changes of AVAILABLE keyspaces. Finish the upgrade");
    }
    if (!node.available().hasStarted()) {
      throw Errors.notReady("node %s still opens its replicas".formatted(node.name()));
    }
    if (request.getShard() < 0 || request.getShard() >= AvailableLayout.SHARDING.shards()) {
      throw Errors.invalid("INVALID_POSITION", "an AVAILABLE keyspace has no such shard");
    }
    AvailableLayout layout =
        state.keyspaces().stream()
            .filter(keyspace -> keyspace.id() == request.getKeyspaceId() && !keyspace.dropped())
            .flatMap(keyspace -> Stream.ofNullable(keyspace.available()))
            .findAny()
            .orElse(null);
    var response = ReadAvailableChangesResponse.newBuilder();
    if (layout == null) {
      return response.setOutcome(Outcome.TOO_FEW_REPLICAS).build();
    }
    var id = new ShardId(request.getKeyspaceId(), request.getShard());
    var call = new AvailableNode.Call(id, layout, layout.quorums(), CallRunner.deadline());
    AvailablePosition before = request.getPosition();
    long beganAtMs = before.getPassCount() > 0 ? before.getPassBeganAtMs() : node.raft().nowMs();
    ChangePosition position = request.hasPosition() ? position(before) : null;
    switch (node.available().changes(call, position, request.getAllKeys())) {
      case ChangePage.TooFewReplicas _ -> response.setOutcome(Outcome.TOO_FEW_REPLICAS);
      case ChangePage.PositionGone _ -> response.setOutcome(Outcome.POSITION_GONE);
      case ChangePage.Read(var keys, var next, boolean endsPass) -> {
        response.setOutcome(Outcome.READ).setMore(!endsPass);
        response.setReadAtMs(node.raft().nowMs());
        response
            .getPositionBuilder()
            .addAllRead(marks(next.read()))
            .addAllPass(marks(next.pass()))
            .setNextKey(wrap(next.nextKey()))
            .setPassBeganAtMs(endsPass ? 0 : beganAtMs)
            .setCompleteAtMs(endsPass ? beganAtMs : before.getCompleteAtMs());
        keys.forEach((key, siblings) ->
            response
                .addEntriesBuilder()
                .setKey(wrap(key))
                .addAllValues(
                    layout.policy().values(siblings).stream().map(Responses::wrap).toList()));
      }
    }
    return response.build();
  }

  private static ChangePosition position(AvailablePosition wire) {
    return new ChangePosition(
        marks(wire.getReadList()), marks(wire.getPassList()), bytes(wire.getNextKey()));
  }

  private static Map<Actor, Mark> marks(List<AvailablePosition.Mark> wire) {
    Map<Actor, Mark> marks = new TreeMap<>();
    for (var mark : wire) {
      if (mark.getIncarnation() < 1 || mark.getSequence() < 0) {
        throw Errors.invalid("INVALID_POSITION", "no node has given out this position");
      }
      marks.put(
          new Actor(mark.getStoreId(), mark.getIncarnation()),
          new Mark(mark.getSequence(), mark.getAtMs()));
    }
    return marks;
  }

  private static List<AvailablePosition.Mark> marks(Map<Actor, Mark> marks) {
    return marks.entrySet().stream()
        .map(one ->
            AvailablePosition.Mark.newBuilder()
                .setStoreId(one.getKey().store())
                .setIncarnation(one.getKey().incarnation())
                .setSequence(one.getValue().sequence())
                .setAtMs(one.getValue().atMs())
                .build())
        .toList();
  }
}
