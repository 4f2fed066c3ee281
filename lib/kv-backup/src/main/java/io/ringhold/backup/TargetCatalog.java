package io.ringhold.backup;

import com.google.protobuf.Message;
import io.ringhold.api.admin.v1.AccessRequest;
import io.ringhold.api.admin.v1.AccessResponse;
import io.ringhold.api.admin.v1.AdminGrpc;
import io.ringhold.api.admin.v1.ClusterRequest;
import io.ringhold.api.admin.v1.ClusterResponse;
import io.ringhold.api.admin.v1.CreateKeyspaceRequest;
import io.ringhold.api.admin.v1.DropKeyspaceRequest;
import io.ringhold.api.admin.v1.Keyspace;
import io.ringhold.api.admin.v1.LimitKeyspaceRequest;
import io.ringhold.api.admin.v1.LimitUserRequest;
import io.ringhold.api.admin.v1.Member;
import io.ringhold.api.admin.v1.Quorums;
import io.ringhold.api.admin.v1.Role;
import io.ringhold.api.admin.v1.SetKeyspaceQuotaRequest;
import io.ringhold.api.admin.v1.SetRoleRequest;
import io.ringhold.api.admin.v1.SetUserRequest;
import io.ringhold.api.admin.v1.User;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.Collectors;

/// Reads and changes the keyspaces, roles and users of the target cluster of a restore. Each change
/// is idempotent.
record TargetCatalog(AdminRpcClient nodes) {
  Map<String, Keyspace> keyspaces() throws IOException, InterruptedException {
    return nodes.cluster().getKeyspacesList().stream()
        .collect(Collectors.toMap(Keyspace::getName, keyspace -> keyspace));
  }

  private static Set<String> names(ClusterResponse cluster) {
    return cluster.getKeyspacesList().stream().map(Keyspace::getName).collect(Collectors.toSet());
  }

  /// Creates a keyspace with the name and mode of `like` unless it exists, and returns it.
  Keyspace create(Keyspace like) throws IOException, InterruptedException {
    change((admin, now) ->
        names(now).contains(like.getName()) ? now : admin.createKeyspace(creation(like, now)));
    return keyspace(like.getName());
  }

  Keyspace keyspace(String name) throws IOException, InterruptedException {
    if (keyspaces().get(name) instanceof Keyspace found) {
      return found;
    }
    throw new IOException("keyspace %s was dropped meanwhile".formatted(name));
  }

  /// Returns the request to create a keyspace. N, R and W are capped at the number of active nodes.
  private static CreateKeyspaceRequest creation(Keyspace like, ClusterResponse cluster) {
    var request =
        CreateKeyspaceRequest.newBuilder().setName(like.getName()).setEpoch(cluster.getEpoch());
    if (like.hasAvailable()) {
      int nodes =
          (int)
              cluster.getMembersList().stream()
                  .filter(member -> member.getState() == Member.State.ACTIVE)
                  .count();
      Quorums saved = like.getAvailable().getQuorums();
      request
          .getAvailableBuilder()
          .setPolicy(like.getAvailable().getPolicy())
          .getQuorumsBuilder()
          .setN(Math.min(saved.getN(), nodes))
          .setR(Math.min(saved.getR(), nodes))
          .setW(Math.min(saved.getW(), nodes));
    }
    return request.build();
  }

  void drop(String name) throws IOException, InterruptedException {
    change((admin, now) ->
        names(now).contains(name)
            ? admin.dropKeyspace(
                DropKeyspaceRequest.newBuilder().setName(name).setEpoch(now.getEpoch()).build())
            : now);
  }

  /// Gives `target` the size limits and the quota of `like`, and returns the updated keyspace. It
  /// skips settings that are equal already, as each change rewrites the whole cluster state.
  Keyspace limit(Keyspace target, Keyspace like) throws IOException, InterruptedException {
    if (target.getKeyBytesMax() != like.getKeyBytesMax()
        || target.getValueBytesMax() != like.getValueBytesMax()) {
      var limits =
          LimitKeyspaceRequest.newBuilder()
              .setName(target.getName())
              .setKeyBytesMax(like.getKeyBytesMax())
              .setValueBytesMax(like.getValueBytesMax());
      change((admin, now) -> admin.limitKeyspace(limits.setEpoch(now.getEpoch()).build()));
    }
    if (!target.getQuota().equals(like.getQuota())) {
      var quota =
          SetKeyspaceQuotaRequest.newBuilder().setName(target.getName()).setQuota(like.getQuota());
      change((admin, now) -> admin.setKeyspaceQuota(quota.setEpoch(now.getEpoch()).build()));
    }
    return target.toBuilder()
        .setKeyBytesMax(like.getKeyBytesMax())
        .setValueBytesMax(like.getValueBytesMax())
        .setQuota(like.getQuota())
        .build();
  }

  /// Creates the saved roles and users that the cluster lacks. A backup has no passwords.
  void addMissing(AccessResponse saved) throws IOException, InterruptedException {
    AccessResponse existing = nodes.ask(admin -> admin.access(AccessRequest.getDefaultInstance()));
    for (Role role : saved.getRolesList()) {
      if (existing.getRolesList().stream()
          .noneMatch(other -> other.getName().equals(role.getName()))) {
        change((admin, now) ->
            admin.setRole(
                SetRoleRequest.newBuilder()
                    .setRole(withoutDropped(role, now))
                    .setEpoch(now.getEpoch())
                    .build()));
      }
    }
    for (User user : saved.getUsersList()) {
      // The roles come last. A user who has none, and no password, may be from an interrupted run.
      if (existing.getUsersList().stream()
          .filter(other -> other.getRolesCount() > 0 || other.getPasswords() > 0)
          .noneMatch(other -> other.getName().equals(user.getName()))) {
        if (user.getOperationsPerSecond() > 0 || user.getBytesPerSecond() > 0) {
          setUser(user.getName(), List.of());
          var quota =
              LimitUserRequest.newBuilder()
                  .setUser(user.getName())
                  .setOperationsPerSecond(user.getOperationsPerSecond())
                  .setBytesPerSecond(user.getBytesPerSecond());
          change((admin, now) -> admin.limitUser(quota.setEpoch(now.getEpoch()).build()));
        }
        setUser(user.getName(), user.getRolesList());
      }
    }
  }

  private void setUser(String name, List<String> roles) throws IOException, InterruptedException {
    var request = SetUserRequest.newBuilder().setName(name).addAllRoles(roles);
    change((admin, now) -> admin.setUser(request.setEpoch(now.getEpoch()).build()));
  }

  private static Role withoutDropped(Role role, ClusterResponse cluster) {
    var grants =
        role.getGrantsList().stream()
            .filter(grant ->
                Set.of("", "*").contains(grant.getKeyspace())
                    || names(cluster).contains(grant.getKeyspace()));
    return role.toBuilder().clearGrants().addAllGrants(grants.toList()).build();
  }

  private void change(BiFunction<AdminGrpc.AdminBlockingStub, ClusterResponse, Message> change)
      throws IOException, InterruptedException {
    var _ =
        nodes.ask(admin -> change.apply(admin, admin.cluster(ClusterRequest.getDefaultInstance())));
  }
}
