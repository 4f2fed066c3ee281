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
/// @param roles by name, with what each permits
/// @param users by name
public record AccessPolicy(Map<String, List<Grant>> roles, Map<String, User> users) {
  public static final AccessPolicy NONE = new AccessPolicy(Map.of(), Map.of());

  public AccessPolicy {
    roles = Map.copyOf(roles);
    users = Map.copyOf(users);
  }

  /// @param roles their names
  /// @param passwords hashes as of [#hash], newest first. Passwords are generated and long, so that
  ///   nobody can guess them from a hash that is quick to make
  public record User(List<String> roles, List<String> passwords, Quota quota) {
    public User {
      roles = List.copyOf(roles);
      passwords = List.copyOf(passwords);
    }
  }

  /// SHA-256 as hexadecimal digits.
  public static String hash(String password) {
    return Hashing.sha256().hashString(password, StandardCharsets.UTF_8).toString();
  }

  public boolean isPasswordOf(String user, String password) {
    User known = users.get(user);
    // Hashes may be compared in any time: how far one is right tells nothing about the password.
    return known != null && known.passwords().contains(hash(password));
  }

  /// Whether a caller may do something that concerns the cluster as a whole.
  public boolean permits(Identity caller, Permission wanted) {
    return anyOf(caller, grant -> grant.permission() == wanted);
  }

  public boolean permits(Identity caller, Permission wanted, String keyspace, Bytes key) {
    return anyOf(caller, grant -> grant.covers(wanted, keyspace, key));
  }

  /// One grant has to cover the whole range.
  public boolean permits(Identity caller, Permission wanted, String keyspace, KeyRange keys) {
    return anyOf(caller, grant -> grant.covers(wanted, keyspace, keys));
  }

  public boolean audits(Identity caller) {
    return has(caller, grant -> grant.permission() == Permission.AUDIT);
  }

  /// Whether a role of the caller audits at least one of the keys.
  public boolean audits(Identity caller, String keyspace, KeyRange keys) {
    return has(caller, grant -> grant.overlaps(Permission.AUDIT, keyspace, keys));
  }

  /// Whoever is trusted or is an administrator may do everything.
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
