package io.ringhold.server.edge.admin;

import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import io.ringhold.api.admin.v1.AccessRequest;
import io.ringhold.api.admin.v1.AccessResponse;
import io.ringhold.api.admin.v1.AddPasswordRequest;
import io.ringhold.api.admin.v1.Catalog;
import io.ringhold.api.admin.v1.ChangeResponse;
import io.ringhold.api.admin.v1.DropRoleRequest;
import io.ringhold.api.admin.v1.DropUserRequest;
import io.ringhold.api.admin.v1.LimitUserRequest;
import io.ringhold.api.admin.v1.Role;
import io.ringhold.api.admin.v1.SetRoleRequest;
import io.ringhold.api.admin.v1.SetUserRequest;
import io.ringhold.api.admin.v1.StatusRequest;
import io.ringhold.api.admin.v1.User;
import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import io.ringhold.server.access.AccessPolicy;
import io.ringhold.server.access.Grant;
import io.ringhold.server.access.Permission;
import io.ringhold.server.access.Quota;
import io.ringhold.server.cluster.AccessCommands;
import io.ringhold.server.cluster.ClusterDecision;
import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.cluster.Keyspace;
import io.ringhold.server.cluster.Member;
import io.ringhold.server.edge.calls.CallRunner;
import io.ringhold.server.edge.calls.EpochSyncInterceptor;
import io.ringhold.server.edge.calls.MetaLeaderRouter;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.membership.CatalogHistory;
import io.ringhold.server.membership.ParallelCalls;
import io.ringhold.server.node.ServingNode;
import io.ringhold.server.time.Deadline;
import io.ringhold.server.wire.RequestReader;
import io.ringhold.server.wire.Responses;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Function;

/// Handles the admin RPCs for users and roles, on the leader of the meta group.
public final class AccessCalls {
  private static final Duration TELLING_MAX = Duration.ofSeconds(3);
  private static final Duration PAUSE = Duration.ofMillis(20);

  private AccessCalls() {}

  public static AccessResponse list(ServingNode node, AccessRequest request)
      throws InterruptedException {
    long nowMs = node.raft().nowMs();
    ClusterState state = ClusterStateMapper.confirmed(node);
    AccessResponse.Builder response = describe(state);
    if (request.getCatalogsFromEpoch() > 0) {
      node.meta()
          .catalogs(request.getCatalogsFromEpoch(), state, nowMs, CallRunner.deadline())
          .orElseThrow(() -> Errors.metaUnavailable("the earlier catalogs could not be read"))
          .forEach(period -> response.addCatalogs(catalog(period)));
    }
    return response.build();
  }

  private static Catalog.Builder catalog(CatalogHistory.Period period) {
    ClusterState state = period.state();
    AccessResponse.Builder access = describe(state);
    var catalog =
        Catalog.newBuilder()
            .setFromMs(period.fromMs())
            .setUntilMs(period.untilMs())
            .addAllRoles(access.getRolesList())
            .addAllUsers(access.getUsersList());
    state.keyspaces().stream()
        .filter(keyspace -> !keyspace.dropped())
        .forEach(keyspace -> catalog.addKeyspaces(ClusterStateMapper.keyspace(state, keyspace)));
    return catalog;
  }

  private static AccessResponse.Builder describe(ClusterState state) {
    AccessPolicy access = state.access();
    AccessResponse.Builder response = AccessResponse.newBuilder().setEpoch(state.epoch());
    new TreeMap<>(access.roles())
        .forEach((name, grants) ->
            response.addRoles(
                Role.newBuilder()
                    .setName(name)
                    .addAllGrants(grants.stream().map(AccessCalls::grant).toList())));
    new TreeMap<>(access.users())
        .forEach((name, user) ->
            response.addUsers(
                User.newBuilder()
                    .setName(name)
                    .addAllRoles(user.roles())
                    .setOperationsPerSecond(user.quota().operationsPerSecond())
                    .setBytesPerSecond(user.quota().bytesPerSecond())
                    .setPasswords(user.passwords().size())));
    return response;
  }

  private static io.ringhold.api.admin.v1.Grant grant(Grant grant) {
    var wire =
        io.ringhold.api.admin.v1.Grant.newBuilder()
            .setPermission(
                switch (grant.permission()) {
                  case READ -> io.ringhold.api.admin.v1.Grant.Permission.READ;
                  case WRITE -> io.ringhold.api.admin.v1.Grant.Permission.WRITE;
                  case AUDIT -> io.ringhold.api.admin.v1.Grant.Permission.AUDIT;
                  case OBSERVE -> io.ringhold.api.admin.v1.Grant.Permission.OBSERVE;
                  case ADMIN -> io.ringhold.api.admin.v1.Grant.Permission.ADMIN;
                })
            .setKeyspace(grant.keyspace())
            .setStart(Responses.wrap(grant.keys().from()));
    if (grant.keys().to() != null) {
      wire.setEnd(Responses.wrap(grant.keys().to()));
    }
    return wire.build();
  }

  private static Grant grant(io.ringhold.api.admin.v1.Grant wire) {
    Permission permission =
        switch (wire.getPermission()) {
          case READ -> Permission.READ;
          case WRITE -> Permission.WRITE;
          case AUDIT -> Permission.AUDIT;
          case OBSERVE -> Permission.OBSERVE;
          case ADMIN -> Permission.ADMIN;
          case PERMISSION_UNSPECIFIED, UNRECOGNIZED ->
              throw Errors.invalid("UNKNOWN_PERMISSION", "a grant has a permission");
        };
    if (!permission.isForKeys()) {
      return Grant.forCluster(permission);
    }
    Bytes from = RequestReader.bytes(wire.getStart());
    Bytes to = wire.getEnd().isEmpty() ? null : RequestReader.bytes(wire.getEnd());
    if (to != null && from.compareTo(to) >= 0) {
      throw Errors.invalid(
          "EMPTY_RANGE", "a grant for keys from '%s' to '%s' covers none".formatted(from, to));
    }
    return new Grant(
        permission,
        wire.getKeyspace().isEmpty() ? Keyspace.DEFAULT : wire.getKeyspace(),
        new KeyRange(from, to));
  }

  static ChangeResponse setRole(ServingNode node, SetRoleRequest request)
      throws InterruptedException {
    List<Grant> grants =
        request.getRole().getGrantsList().stream().map(AccessCalls::grant).toList();
    return change(
        node,
        request.getEpoch(),
        commands -> commands.setRole(request.getRole().getName(), grants));
  }

  static ChangeResponse dropRole(ServingNode node, DropRoleRequest request)
      throws InterruptedException {
    return change(node, request.getEpoch(), commands -> commands.dropRole(request.getName()));
  }

  static ChangeResponse setUser(ServingNode node, SetUserRequest request)
      throws InterruptedException {
    return change(
        node,
        request.getEpoch(),
        commands -> commands.setUser(request.getName(), request.getRolesList()));
  }

  static ChangeResponse addPassword(ServingNode node, AddPasswordRequest request)
      throws InterruptedException {
    String hash = HexFormat.of().formatHex(request.getSha256().toByteArray());
    return change(
        node,
        request.getEpoch(),
        commands -> commands.addPassword(request.getUser(), hash, request.getOnly()));
  }

  static ChangeResponse limitUser(ServingNode node, LimitUserRequest request)
      throws InterruptedException {
    Quota quota = new Quota(request.getOperationsPerSecond(), request.getBytesPerSecond());
    return change(
        node, request.getEpoch(), commands -> commands.limitUser(request.getUser(), quota));
  }

  static ChangeResponse dropUser(ServingNode node, DropUserRequest request)
      throws InterruptedException {
    return change(node, request.getEpoch(), commands -> commands.dropUser(request.getName()));
  }

  private static ChangeResponse change(
      ServingNode node, long epoch, Function<AccessCommands, ClusterDecision> command)
      throws InterruptedException {
    return announce(
        node, MetaLeaderRouter.changed(node, epoch, now -> command.apply(AccessCommands.on(now))));
  }

  /// Waits up to 3 s for the other nodes to get `state`. The response names those that may lack it.
  static ChangeResponse announce(ServingNode node, ClusterState state) throws InterruptedException {
    return ChangeResponse.newBuilder()
        .setEpoch(state.epoch())
        .addAllNotTold(notTold(node, state))
        .build();
  }

  /// Waits up to 3 s until the other nodes have this cluster state, so that a change applies on
  /// every node. Returns the names of the nodes that have not confirmed it in time.
  static List<String> notTold(ServingNode node, ClusterState state) throws InterruptedException {
    // The change is made: the answer must reach the caller before its deadline.
    long nanos = Math.min(TELLING_MAX.toNanos(), CallRunner.deadline().remainingNanos() / 2);
    Deadline deadline = Deadline.in(Duration.ofNanos(nanos));
    List<Member> others =
        state
            .belonging()
            .filter(member -> !member.storeId().equals(node.self().storeId()))
            .toList();
    var told = ParallelCalls.ask(others, member -> isTold(node, member, state.epoch(), deadline));
    return others.stream().filter(one -> !told.getOrDefault(one, false)).map(Member::name).toList();
  }

  private static boolean isTold(ServingNode node, Member member, long epoch, Deadline deadline)
      throws InterruptedException {
    while (!knows(node, member, epoch, deadline)) {
      if (deadline.isOver()) {
        return false;
      }
      Thread.sleep(PAUSE);
    }
    return true;
  }

  /// Asks whether `member` has reached `epoch`. The RPC also makes a node that is behind catch up.
  private static boolean knows(ServingNode node, Member member, long epoch, Deadline deadline) {
    Metadata headers = new Metadata();
    headers.put(EpochSyncInterceptor.EPOCH, Long.toString(epoch));
    try {
      return node.peers()
              .admin(member.storeId(), deadline)
              .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
              .status(StatusRequest.getDefaultInstance())
              .getEpoch()
          >= epoch;
    } catch (StatusRuntimeException _) {
      return false;
    }
  }
}
