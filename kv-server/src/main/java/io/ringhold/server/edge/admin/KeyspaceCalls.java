package io.ringhold.server.edge.admin;

import io.ringhold.api.admin.v1.Available;
import io.ringhold.api.admin.v1.ChangeResponse;
import io.ringhold.api.admin.v1.CreateKeyspaceRequest;
import io.ringhold.api.admin.v1.DropKeyspaceRequest;
import io.ringhold.api.admin.v1.KeyspaceResponse;
import io.ringhold.api.admin.v1.LimitKeyspaceRequest;
import io.ringhold.api.admin.v1.Quorums;
import io.ringhold.api.admin.v1.SetKeyspaceQuotaRequest;
import io.ringhold.api.admin.v1.SetQuorumsRequest;
import io.ringhold.available.ConflictPolicy;
import io.ringhold.server.cluster.ClusterDecision;
import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.cluster.KeyspaceAdminCommands;
import io.ringhold.server.cluster.KeyspaceSize;
import io.ringhold.server.edge.calls.MetaLeaderRouter;
import io.ringhold.server.node.ServingNode;
import io.ringhold.server.request.RequestLimits;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Function;

/// Handles the admin RPCs that create, change and drop keyspaces, on the meta group's leader.
public final class KeyspaceCalls {
  private static final KeyspaceAdminCommands.Ceiling CEILING =
      new KeyspaceAdminCommands.Ceiling(RequestLimits.KEY_BYTES_MAX, RequestLimits.VALUE_BYTES_MAX);

  private static final int SECRET_BYTES = 32;
  private static final SecureRandom RANDOM = new SecureRandom();

  private KeyspaceCalls() {}

  public static KeyspaceResponse create(ServingNode node, CreateKeyspaceRequest request)
      throws InterruptedException {
    String name = request.getName();
    List<String> behind = mayServeDropped(node, name);
    Function<KeyspaceAdminCommands, ClusterDecision> command =
        commands -> behind.isEmpty() ? create(commands, request) : nameInUse(name, behind);
    return answer(node, request.getEpoch(), name, command);
  }

  /// Returns the nodes that may still serve a dropped AVAILABLE keyspace of this name. They would
  /// acknowledge writes meant for a new keyspace of the same name, and lose them.
  private static List<String> mayServeDropped(ServingNode node, String name)
      throws InterruptedException {
    ClusterState state = ClusterStateMapper.confirmed(node);
    return KeyspaceAdminCommands.wasAvailable(state, name)
        ? AccessCalls.notTold(node, state)
        : List.of();
  }

  private static ClusterDecision nameInUse(String name, List<String> nodes) {
    return new ClusterDecision.Refused(
        "NAME_IN_USE",
        "nodes %s do not answer, and may still serve the dropped AVAILABLE keyspace %s. Nothing was created; start or replace these nodes, or choose another name"
            .formatted(nodes, name));
  }

  private static ClusterDecision create(
      KeyspaceAdminCommands commands, CreateKeyspaceRequest request) {
    ClusterDecision created =
        commands.create(request.getName(), request.getKeyBytesMax(), request.getValueBytesMax());
    if (!request.hasAvailable()) {
      return created;
    }
    if (request.getAvailable().getPolicy() == Available.Policy.UNRECOGNIZED) {
      return new ClusterDecision.Refused(
          "UNKNOWN_POLICY", "this node does not know the policy; upgrade it");
    }
    byte[] secret = new byte[SECRET_BYTES];
    RANDOM.nextBytes(secret);
    ConflictPolicy policy = ConflictPolicy.valueOf(request.getAvailable().getPolicy().name());
    Quorums asked = request.getAvailable().getQuorums();
    return commands.available(
        created,
        policy,
        asked.getN(),
        asked.getR(),
        asked.getW(),
        HexFormat.of().formatHex(secret));
  }

  static KeyspaceResponse setQuorums(ServingNode node, SetQuorumsRequest request)
      throws InterruptedException {
    Quorums asked = request.getQuorums();
    Function<KeyspaceAdminCommands, ClusterDecision> command =
        commands ->
            commands.setQuorums(request.getName(), asked.getN(), asked.getR(), asked.getW());
    return answer(node, request.getEpoch(), request.getName(), command);
  }

  public static ChangeResponse drop(ServingNode node, DropKeyspaceRequest request)
      throws InterruptedException {
    ClusterState next =
        changed(node, request.getEpoch(), commands -> commands.drop(request.getName()));
    // Its permissions go with it. They must not apply to a new keyspace of the same name.
    return AccessCalls.announce(node, next);
  }

  static KeyspaceResponse limit(ServingNode node, LimitKeyspaceRequest request)
      throws InterruptedException {
    Function<KeyspaceAdminCommands, ClusterDecision> command =
        commands ->
            commands.limit(request.getName(), request.getKeyBytesMax(), request.getValueBytesMax());
    return answer(node, request.getEpoch(), request.getName(), command);
  }

  static KeyspaceResponse setQuota(ServingNode node, SetKeyspaceQuotaRequest request)
      throws InterruptedException {
    var quota = new KeyspaceSize(request.getQuota().getBytes(), request.getQuota().getKeys());
    String name = request.getName();
    return answer(node, request.getEpoch(), name, commands -> commands.setQuota(name, quota));
  }

  private static ClusterState changed(
      ServingNode node, long epoch, Function<KeyspaceAdminCommands, ClusterDecision> command)
      throws InterruptedException {
    return MetaLeaderRouter.changed(
        node, epoch, state -> command.apply(KeyspaceAdminCommands.on(state, CEILING)));
  }

  private static KeyspaceResponse answer(
      ServingNode node,
      long epoch,
      String name,
      Function<KeyspaceAdminCommands, ClusterDecision> command)
      throws InterruptedException {
    ClusterState state = changed(node, epoch, command);
    return KeyspaceResponse.newBuilder()
        .setEpoch(state.epoch())
        .setKeyspace(ClusterStateMapper.keyspace(state, state.keyspace(name).orElseThrow()))
        .build();
  }
}
