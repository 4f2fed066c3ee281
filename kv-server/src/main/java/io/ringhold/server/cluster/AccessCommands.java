package io.ringhold.server.cluster;

import static io.ringhold.server.cluster.ClusterDecision.refused;

import io.ringhold.server.access.AccessPolicy;
import io.ringhold.server.access.Grant;
import io.ringhold.server.access.Permission;
import io.ringhold.server.access.Quota;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// Validates the admin commands on users and roles, and computes the next cluster document.
public final class AccessCommands {
  private static final Pattern ROLE = Pattern.compile("[a-z0-9]([-_.a-z0-9]{0,61}[a-z0-9])?");

  /// The pattern of user names. It also allows names of service accounts and e-mail addresses.
  private static final Pattern USER = Pattern.compile("[A-Za-z0-9][-_.:/@A-Za-z0-9]{0,252}");

  /// The reserved user names, which stand for callers with an admin or a node certificate.
  private static final Set<String> TRUSTED = Set.of("admin", "node");

  private static final Pattern SHA256 = Pattern.compile("[0-9a-f]{64}");
  private static final int PASSWORDS_MAX = 2;
  private static final AccessPolicy.User NEW_USER =
      new AccessPolicy.User(List.of(), List.of(), Quota.NONE);

  /// The most characters that users and roles may take in the cluster document, which is stored as
  /// one value. The rest of the document is not counted, so they also fit in a restored cluster.
  private static final int ACCESS_CHARS_MAX = 768 * 1024;

  private final ClusterState state;
  private final AccessPolicy access;

  private AccessCommands(ClusterState state) {
    this.state = state;
    this.access = state.access();
  }

  public static AccessCommands on(ClusterState state) {
    return new AccessCommands(state);
  }

  public ClusterDecision setRole(String name, List<Grant> grants) {
    if (!ROLE.matcher(name).matches()) {
      return refused(
          "INVALID_NAME",
          "'%s' cannot be the name of a role: use up to 63 lower-case letters and digits, with dots, dashes and underscores only between them",
          name);
    }
    for (Grant grant : grants) {
      if (grant.permission() == Permission.AUDIT && !state.allows(Feature.QUOTAS_AND_AUDIT)) {
        return refused(
            "BUILD_TOO_OLD", "some nodes run a version that cannot audit keys; upgrade them first");
      }
      if (grant.permission().isForKeys()
          && !grant.keyspace().equals(Grant.EVERY_KEYSPACE)
          && state.keyspace(grant.keyspace()).isEmpty()) {
        return refused("UNKNOWN_KEYSPACE", "there is no keyspace '%s'", grant.keyspace());
      }
    }
    return changed(with(access.roles(), name, grants.stream().distinct().toList()), access.users());
  }

  public ClusterDecision dropRole(String name) {
    if (!access.roles().containsKey(name)) {
      return refused("UNKNOWN_ROLE", "there is no role %s", name);
    }
    List<String> users =
        access.users().entrySet().stream()
            .filter(user -> user.getValue().roles().contains(name))
            .map(Map.Entry::getKey)
            .sorted()
            .toList();
    return users.isEmpty()
        ? changed(without(access.roles(), name), access.users())
        : refused("ROLE_IN_USE", "role %s is still given to %s", name, String.join(", ", users));
  }

  /// Creates a user without a password, or changes the roles of an existing user.
  public ClusterDecision setUser(String name, List<String> roles) {
    if (!USER.matcher(name).matches()) {
      return refused(
          "INVALID_NAME",
          "'%s' cannot be the name of a user: a name begins with a letter or a digit, can also contain . - _ : / @, and has at most 253 characters",
          name);
    }
    if (TRUSTED.contains(name)) {
      return refused(
          "INVALID_NAME",
          "'%s' cannot be the name of a user: it stands for callers with such a certificate",
          name);
    }
    for (String role : roles) {
      if (!access.roles().containsKey(role)) {
        return refused("UNKNOWN_ROLE", "there is no role %s", role);
      }
    }
    AccessPolicy.User before = access.users().getOrDefault(name, NEW_USER);
    List<String> distinct = roles.stream().distinct().toList();
    return withUser(name, new AccessPolicy.User(distinct, before.passwords(), before.quota()));
  }

  /// @param hash the new password's hash, from [AccessPolicy#hash]
  /// @param only whether all older passwords stop working; otherwise the newest of them stays valid
  public ClusterDecision addPassword(String user, String hash, boolean only) {
    AccessPolicy.User before = access.users().get(user);
    if (before == null) {
      return unknownUser(user);
    }
    if (user.contains(":")) {
      return refused(
          "INVALID_NAME",
          "user %s cannot have a password, because its name has a colon; it logs in with a token or a certificate",
          user);
    }
    if (!SHA256.matcher(hash).matches()) {
      return refused(
          "INVALID_PASSWORD", "a password comes as its SHA-256, in 64 hexadecimal digits");
    }
    List<String> passwords = new ArrayList<>(List.of(hash));
    if (!only) {
      before.passwords().stream()
          .filter(old -> !old.equals(hash))
          .limit(PASSWORDS_MAX - 1)
          .forEach(passwords::add);
    }
    return withUser(user, new AccessPolicy.User(before.roles(), passwords, before.quota()));
  }

  public ClusterDecision limitUser(String user, Quota quota) {
    AccessPolicy.User before = access.users().get(user);
    if (before == null) {
      return unknownUser(user);
    }
    if (quota.operationsPerSecond() < 0 || quota.bytesPerSecond() < 0) {
      return refused("LIMIT_EXCEEDED", "a limit cannot be negative; 0 means no limit");
    }
    return withUser(user, new AccessPolicy.User(before.roles(), before.passwords(), quota));
  }

  public ClusterDecision dropUser(String name) {
    return access.users().containsKey(name)
        ? changed(access.roles(), without(access.users(), name))
        : unknownUser(name);
  }

  private ClusterDecision withUser(String name, AccessPolicy.User user) {
    return changed(access.roles(), with(access.users(), name, user));
  }

  private static ClusterDecision unknownUser(String name) {
    return refused("UNKNOWN_USER", "there is no user %s", name);
  }

  private ClusterDecision changed(
      Map<String, List<Grant>> roles, Map<String, AccessPolicy.User> users) {
    if (!state.allows(Feature.USERS)) {
      return refused(
          "BUILD_TOO_OLD",
          "some nodes run a version that does not know users and roles; upgrade them first");
    }
    AccessPolicy next = new AccessPolicy(roles, users);
    if (next.equals(access)) {
      return new ClusterDecision.Accepted(state);
    }
    ClusterState after = state.withAccess(next);
    int otherChars = ClusterStateCodec.encode(state.withAccess(AccessPolicy.NONE)).length();
    return ClusterStateCodec.encode(after).length() - otherChars > ACCESS_CHARS_MAX
        ? refused("LIMIT_EXCEEDED", "the cluster has no room for more users and roles")
        : new ClusterDecision.Accepted(after);
  }

  /// Removes a keyspace's grants, so that they do not apply to a later keyspace of the same name.
  static AccessPolicy withoutKeyspace(AccessPolicy access, String keyspace) {
    Map<String, List<Grant>> roles = new TreeMap<>(access.roles());
    roles.replaceAll((_, grants) ->
        grants.stream().filter(grant -> !grant.keyspace().equals(keyspace)).toList());
    return new AccessPolicy(roles, access.users());
  }

  private static <T> Map<String, T> with(Map<String, T> all, String name, T changed) {
    Map<String, T> next = new TreeMap<>(all);
    next.put(name, changed);
    return next;
  }

  private static <T> Map<String, T> without(Map<String, T> all, String name) {
    Map<String, T> next = new TreeMap<>(all);
    next.remove(name);
    return next;
  }
}
