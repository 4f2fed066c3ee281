package io.ringhold.server.edge.admin;

import io.ringhold.api.admin.v1.ChangeResponse;
import io.ringhold.api.admin.v1.CreateKeyspaceRequest;
import io.ringhold.api.admin.v1.DropKeyspaceRequest;
import io.ringhold.api.admin.v1.KeyspaceResponse;
import io.ringhold.api.admin.v1.LimitKeyspaceRequest;
import io.ringhold.api.admin.v1.SetKeyspaceQuotaRequest;
import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.cluster.Decision;
import io.ringhold.server.cluster.KeyspaceSize;
import io.ringhold.server.cluster.KeyspaceVerbs;
import io.ringhold.server.edge.calls.MetaLeader;
import io.ringhold.server.node.ServingNode;
import io.ringhold.server.wire.Limits;
import java.util.function.Function;

/// The verbs on keyspaces, on the node that leads the meta group.
final class KeyspaceCalls {
  private static final KeyspaceVerbs.Ceiling CEILING =
      new KeyspaceVerbs.Ceiling(Limits.KEY_BYTES_MAX, Limits.VALUE_BYTES_MAX);

  private KeyspaceCalls() {}

  static KeyspaceResponse create(ServingNode node, CreateKeyspaceRequest request)
      throws InterruptedException {
    return answer(
        changed(
            node,
            request.getEpoch(),
            verbs ->
                verbs.create(
                    request.getName(), request.getKeyBytesMax(), request.getValueBytesMax())),
        request.getName());
  }

  static ChangeResponse drop(ServingNode node, DropKeyspaceRequest request)
      throws InterruptedException {
    ClusterState next = changed(node, request.getEpoch(), verbs -> verbs.drop(request.getName()));
    // Its permissions go with it. They must not apply to a new keyspace of the same name.
    return AccessCalls.announce(node, next);
  }

  static KeyspaceResponse limit(ServingNode node, LimitKeyspaceRequest request)
      throws InterruptedException {
    return answer(
        changed(
            node,
            request.getEpoch(),
            verbs ->
                verbs.limit(
                    request.getName(), request.getKeyBytesMax(), request.getValueBytesMax())),
        request.getName());
  }

  static KeyspaceResponse setQuota(ServingNode node, SetKeyspaceQuotaRequest request)
      throws InterruptedException {
    KeyspaceSize quota =
        new KeyspaceSize(request.getQuota().getBytes(), request.getQuota().getKeys());
    return answer(
        changed(node, request.getEpoch(), verbs -> verbs.setQuota(request.getName(), quota)),
        request.getName());
  }

  private static ClusterState changed(
      ServingNode node, long epoch, Function<KeyspaceVerbs, Decision> verb)
      throws InterruptedException {
    return MetaLeader.changed(node, epoch, state -> verb.apply(KeyspaceVerbs.on(state, CEILING)));
  }

  private static KeyspaceResponse answer(ClusterState state, String name) {
    return KeyspaceResponse.newBuilder()
        .setEpoch(state.epoch())
        .setKeyspace(ClusterAnswers.keyspace(state.keyspace(name).orElseThrow()))
        .build();
  }
}
