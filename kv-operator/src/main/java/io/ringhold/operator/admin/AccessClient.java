package io.ringhold.operator.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.ringhold.api.admin.v1.AccessRequest;
import io.ringhold.api.admin.v1.AccessResponse;
import io.ringhold.api.admin.v1.AddPasswordRequest;
import io.ringhold.api.admin.v1.AdminGrpc.AdminBlockingStub;
import io.ringhold.api.admin.v1.ClusterRequest;
import io.ringhold.api.admin.v1.ClusterResponse;
import io.ringhold.api.admin.v1.DropRoleRequest;
import io.ringhold.api.admin.v1.DropUserRequest;
import io.ringhold.api.admin.v1.Grant;
import io.ringhold.api.admin.v1.LimitUserRequest;
import io.ringhold.api.admin.v1.Role;
import io.ringhold.api.admin.v1.SetRoleRequest;
import io.ringhold.api.admin.v1.SetUserRequest;
import io.ringhold.operator.api.KvRoleSpec;
import io.ringhold.operator.api.KvUserSpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Sets the users and roles of one cluster. Each method can be repeated: the cluster changes only
/// what differs.
public record AccessClient(AdminClient admin) {
  /// Sets a role's grants. It skips those with an unknown keyspace or an empty range, and returns a
  /// message for each. Otherwise the cluster would refuse the whole change and keep the old grants.
  public List<String> setRole(String name, List<KvRoleSpec.Grant> grants)
      throws AdminCallException {
    ClusterResponse now = admin.call(stub -> stub.cluster(ClusterRequest.getDefaultInstance()));
    Set<String> known = new HashSet<>(Set.of("", "*"));
    now.getKeyspacesList().forEach(keyspace -> known.add(keyspace.getName()));
    Role.Builder role = Role.newBuilder().setName(name);
    List<String> problems = new ArrayList<>();
    for (KvRoleSpec.Grant grant : grants) {
      if (grant.keyspace != null && !known.contains(grant.keyspace)) {
        problems.add("keyspace %s does not exist".formatted(grant.keyspace));
      } else if (utf8(grant.to).length > 0
          && Arrays.compareUnsigned(utf8(grant.from), utf8(grant.to)) >= 0) {
        problems.add("from '%s' is not before to '%s'".formatted(grant.from, grant.to));
      } else {
        grant.permissions.forEach(permission -> role.addGrants(wire(permission, grant)));
      }
    }
    admin.call(stub ->
        stub.setRole(SetRoleRequest.newBuilder().setRole(role).setEpoch(now.getEpoch()).build()));
    return problems;
  }

  private static Grant wire(KvRoleSpec.Permission permission, KvRoleSpec.Grant grant) {
    byte[] start = utf8(grant.prefix == null ? grant.from : grant.prefix);
    byte[] end = utf8(grant.prefix == null ? grant.to : grant.prefix);
    if (grant.prefix != null && end.length > 0) {
      end[end.length - 1]++; // UTF-8 has no byte 0xff
    }
    return Grant.newBuilder()
        .setPermission(Grant.Permission.valueOf(permission.name().toUpperCase(Locale.ROOT)))
        .setKeyspace(requireNonNullElse(grant.keyspace, ""))
        .setStart(ByteString.copyFrom(start))
        .setEnd(ByteString.copyFrom(end))
        .build();
  }

  private static byte[] utf8(@Nullable String text) {
    return requireNonNullElse(text, "").getBytes(UTF_8);
  }

  /// Drops a role. If users still have it, the role stays, but loses all its grants.
  public void dropRole(String name) throws AdminCallException {
    AccessResponse now = admin.call(AccessClient::list);
    if (now.getUsersList().stream().anyMatch(user -> user.getRolesList().contains(name))) {
      setRole(name, List.of());
    } else if (roles(now).contains(name)) {
      admin.call(stub ->
          stub.dropRole(
              DropRoleRequest.newBuilder().setName(name).setEpoch(now.getEpoch()).build()));
    }
  }

  /// Sets a user's roles and rate limits. It skips and returns the roles that do not exist, because
  /// the cluster would otherwise refuse the change, and a typo would keep the old roles in force.
  public List<String> setUser(String name, KvUserSpec user) throws AdminCallException {
    return admin.call(stub -> {
      AccessResponse now = list(stub);
      List<String> known = user.roles.stream().filter(roles(now)::contains).toList();
      long epoch =
          stub.setUser(
                  SetUserRequest.newBuilder()
                      .setName(name)
                      .addAllRoles(known)
                      .setEpoch(now.getEpoch())
                      .build())
              .getEpoch();
      var _ =
          stub.limitUser(
              LimitUserRequest.newBuilder()
                  .setUser(name)
                  .setOperationsPerSecond(user.operationsPerSecond)
                  .setBytesPerSecond(user.bytesPerSecond)
                  .setEpoch(epoch)
                  .build());
      return user.roles.stream().filter(role -> !known.contains(role)).toList();
    });
  }

  /// Sets a user's password. All other passwords of the user stop working.
  public void setPassword(String user, String password) throws AdminCallException {
    ByteString hash = ByteString.copyFrom(Hashing.sha256().hashString(password, UTF_8).asBytes());
    admin.call(stub ->
        stub.addPassword(
            AddPasswordRequest.newBuilder()
                .setUser(user)
                .setSha256(hash)
                .setOnly(true)
                .setEpoch(list(stub).getEpoch())
                .build()));
  }

  public void dropUser(String name) throws AdminCallException {
    AccessResponse now = admin.call(AccessClient::list);
    if (now.getUsersList().stream().anyMatch(user -> user.getName().equals(name))) {
      admin.call(stub ->
          stub.dropUser(
              DropUserRequest.newBuilder().setName(name).setEpoch(now.getEpoch()).build()));
    }
  }

  private static AccessResponse list(AdminBlockingStub stub) {
    return stub.access(AccessRequest.getDefaultInstance());
  }

  private static List<String> roles(AccessResponse access) {
    return access.getRolesList().stream().map(Role::getName).toList();
  }
}
