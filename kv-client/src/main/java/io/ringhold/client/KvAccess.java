package io.ringhold.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.ringhold.api.admin.v1.AccessRequest;
import io.ringhold.api.admin.v1.AddPasswordRequest;
import io.ringhold.api.admin.v1.AdminGrpc;
import io.ringhold.api.admin.v1.ChangeResponse;
import io.ringhold.api.admin.v1.DropRoleRequest;
import io.ringhold.api.admin.v1.DropUserRequest;
import io.ringhold.api.admin.v1.Grant;
import io.ringhold.api.admin.v1.LimitUserRequest;
import io.ringhold.api.admin.v1.Role;
import io.ringhold.api.admin.v1.SetRoleRequest;
import io.ringhold.api.admin.v1.SetUserRequest;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.List;

/// The API for managing users and roles. Changes name an epoch and fail as those of [KvAdmin] do.
/// When one returns, all nodes use it, except those in [Access.Change#notTold].
public final class KvAccess {
  private static final int PASSWORD_BYTES = 24;

  private final AnyNodeCaller caller;

  KvAccess(AnyNodeCaller caller) {
    this.caller = caller;
  }

  public Access list() {
    var answer = caller.read(AdminGrpc.getAccessMethod(), AccessRequest.getDefaultInstance());
    return new Access(
        answer.getRolesList().stream().map(KvAccess::role).toList(),
        answer.getUsersList().stream()
            .map(user ->
                new Access.User(
                    user.getName(),
                    user.getRolesList(),
                    user.getPasswords(),
                    new Access.Quota(user.getOperationsPerSecond(), user.getBytesPerSecond())))
            .toList(),
        answer.getEpoch());
  }

  private static Access.Role role(Role wire) {
    return new Access.Role(
        wire.getName(), wire.getGrantsList().stream().map(KvAccess::grant).toList());
  }

  private static Access.Grant grant(Grant wire) {
    return new Access.Grant(
        switch (wire.getPermission()) {
          case READ -> Access.Permission.READ;
          case WRITE -> Access.Permission.WRITE;
          case AUDIT -> Access.Permission.AUDIT;
          case OBSERVE -> Access.Permission.OBSERVE;
          case ADMIN -> Access.Permission.ADMIN;
          case PERMISSION_UNSPECIFIED, UNRECOGNIZED -> Access.Permission.UNKNOWN;
        },
        wire.getKeyspace(),
        ScanRange.between(wire.getStart().toByteArray(), wire.getEnd().toByteArray()));
  }

  /// Creates a role, or replaces all that it grants.
  public Access.Change setRole(Access.Role role, long epoch) {
    var wire = Role.newBuilder().setName(role.name());
    for (Access.Grant grant : role.grants()) {
      wire.addGrants(
          Grant.newBuilder()
              .setPermission(permission(grant.permission()))
              .setKeyspace(grant.keyspace())
              .setStart(ProtoMapper.bytes(grant.keys().from()))
              .setEnd(ProtoMapper.bytes(grant.keys().to())));
    }
    var request = SetRoleRequest.newBuilder().setRole(wire).setEpoch(epoch).build();
    return change(caller.change(AdminGrpc.getSetRoleMethod(), request));
  }

  private static Grant.Permission permission(Access.Permission permission) {
    return switch (permission) {
      case READ -> Grant.Permission.READ;
      case WRITE -> Grant.Permission.WRITE;
      case AUDIT -> Grant.Permission.AUDIT;
      case OBSERVE -> Grant.Permission.OBSERVE;
      case ADMIN -> Grant.Permission.ADMIN;
      case UNKNOWN -> throw new IllegalArgumentException("a grant of a newer server");
    };
  }

  /// Deletes a role. This is refused while a user has the role.
  public Access.Change dropRole(String name, long epoch) {
    var request = DropRoleRequest.newBuilder().setName(name).setEpoch(epoch).build();
    return change(caller.change(AdminGrpc.getDropRoleMethod(), request));
  }

  /// Sets a user's roles. A missing user is created without a password; others keep theirs.
  public Access.Change setUser(String name, List<String> roles, long epoch) {
    var request =
        SetUserRequest.newBuilder().setName(name).addAllRoles(roles).setEpoch(epoch).build();
    return change(caller.change(AdminGrpc.getSetUserMethod(), request));
  }

  /// A random password, for [#addPassword].
  public static String newPassword() {
    byte[] random = new byte[PASSWORD_BYTES];
    new SecureRandom().nextBytes(random);
    return Base64.getUrlEncoder().withoutPadding().encodeToString(random);
  }

  /// Gives a user one more password, of which only the hash is sent. The newest two passwords work,
  /// so that applications can change over one after the other.
  ///
  /// @param password a result of [#newPassword]; a self-chosen one can be guessed from its hash
  /// @param only whether the user's other passwords stop working at once
  public Access.Change addPassword(String user, String password, boolean only, long epoch) {
    var request =
        AddPasswordRequest.newBuilder()
            .setUser(user)
            .setSha256(sha256(password))
            .setOnly(only)
            .setEpoch(epoch)
            .build();
    return change(caller.change(AdminGrpc.getAddPasswordMethod(), request));
  }

  private static ByteString sha256(String password) {
    try {
      return ByteString.copyFrom(
          MessageDigest.getInstance("SHA-256").digest(password.getBytes(UTF_8)));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JVM has SHA-256", e);
    }
  }

  /// Replaces the quota of a user. Requests above it get `QUOTA_EXCEEDED`, and [KvClient] retries
  /// them.
  public Access.Change limitUser(String user, Access.Quota quota, long epoch) {
    var request =
        LimitUserRequest.newBuilder()
            .setUser(user)
            .setOperationsPerSecond(quota.operationsPerSecond())
            .setBytesPerSecond(quota.bytesPerSecond())
            .setEpoch(epoch)
            .build();
    return change(caller.change(AdminGrpc.getLimitUserMethod(), request));
  }

  /// Deletes a user. The user's calls are then refused, also on open connections.
  public Access.Change dropUser(String name, long epoch) {
    var request = DropUserRequest.newBuilder().setName(name).setEpoch(epoch).build();
    return change(caller.change(AdminGrpc.getDropUserMethod(), request));
  }

  private static Access.Change change(ChangeResponse wire) {
    return new Access.Change(wire.getEpoch(), wire.getNotToldList());
  }
}
