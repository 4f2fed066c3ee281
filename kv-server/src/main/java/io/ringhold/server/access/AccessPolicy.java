package io.ringhold.server.access;

import com.google.common.hash.Hashing;
import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/// Role-based access control: a cluster's users and roles, and the permission checks on them.
///
/// @param roles the grants of each role, by role name
/// @param users the users, by name
public record AccessPolicy(Map<String, List<Grant>> roles, Map<String, User> users) {
  public static final AccessPolicy NONE = new AccessPolicy(Map.of(), Map.of());

  public AccessPolicy {
    roles = Map.copyOf(roles);
    users = Map.copyOf(users);
  }

  /// @param roles the names of the user's roles
  /// @param passwords hashes from [#hash], newest first. Passwords are generated and long, so a
  ///   fast hash function is safe
  public record User(List<String> roles, List<String> passwords, Quota quota) {
    public User {
      roles = List.copyOf(roles);
      passwords = List.copyOf(passwords);
    }
  }

  /// Returns the SHA-256 of a password in hexadecimal.
  public static String hash(String password) {
    return Hashing.sha256().hashString(password, StandardCharsets.UTF_8).toString();
  }

  public boolean isPasswordOf(String user, String password) {
    User known = users.get(user);
    // No constant-time comparison is needed: a partial match of a hash reveals no password.
    return known != null && known.passwords().contains(hash(password));
  }

  /// Whether the caller has a permission that is not tied to keys, such as OBSERVE. ADMIN has all.
  public boolean permits(Identity caller, Permission wanted) {
    return anyOf(caller, grant -> grant.permission() == wanted);
  }

  public boolean permits(Identity caller, Permission wanted, String keyspace, Bytes key) {
    return anyOf(caller, grant -> grant.covers(wanted, keyspace, key));
  }

  /// Whether the caller is trusted, has ADMIN, or has one grant of `wanted` for the whole range.
  public boolean permits(Identity caller, Permission wanted, String keyspace, KeyRange keys) {
    return anyOf(caller, grant -> grant.covers(wanted, keyspace, keys));
  }

  public boolean audits(Identity caller) {
    return has(caller, grant -> grant.permission() == Permission.AUDIT);
  }

  /// Whether the caller's accesses to at least one key of the range must go to the audit log.
  public boolean audits(Identity caller, String keyspace, KeyRange keys) {
    return has(caller, grant -> grant.overlaps(Permission.AUDIT, keyspace, keys));
  }

  /// Whether any grant of the caller matches. Trusted callers and administrators always pass.
  private boolean anyOf(Identity caller, Predicate<Grant> wanted) {
    return caller.isTrusted()
        || has(caller, grant -> grant.permission() == Permission.ADMIN || wanted.test(grant));
  }

  private boolean has(Identity caller, Predicate<Grant> wanted) {
    User user = caller.isTrusted() ? null : users.get(caller.name());
    if (user == null) {
      return false;
    }
    for (String role : user.roles()) {
      for (Grant grant : roles.getOrDefault(role, List.of())) {
        if (wanted.test(grant)) {
          return true;
        }
      }
    }
    return false;
  }
}
