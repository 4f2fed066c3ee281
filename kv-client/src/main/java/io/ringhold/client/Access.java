package io.ringhold.client;

import java.util.List;

/// The users and roles of a cluster. They are enforced only where nodes have certificates: other
/// nodes let everybody do everything.
///
/// @param epoch of the cluster when it was read
public record Access(List<Role> roles, List<User> users, long epoch) {
  public Access {
    roles = List.copyOf(roles);
    users = List.copyOf(users);
  }

  public enum Permission {
    /// Read keys. Conditions and deletes need it as well, since their answers tell what is there.
    READ,
    /// Put and delete keys.
    WRITE,
    /// Permits nothing: the user's reads and writes of these keys go to the audit log.
    AUDIT,
    /// See how the cluster is.
    OBSERVE,
    /// Everything.
    ADMIN,
    /// Of a newer server.
    UNKNOWN
  }

  public record Role(String name, List<Grant> grants) {
    public Role {
      grants = List.copyOf(grants);
    }
  }

  /// @param keyspace `*` for every one; empty for [Permission#OBSERVE] and [Permission#ADMIN]
  /// @param keys only `from` and `to` matter
  public record Grant(Permission permission, String keyspace, ScanRange keys) {
    /// For the cluster as a whole.
    public static Grant of(Permission permission) {
      return new Grant(permission, "", ScanRange.all());
    }
  }

  /// @param passwords how many work; a user without one comes with a certificate or a token
  public record User(String name, List<String> roles, int passwords, Quota quota) {
    public User {
      roles = List.copyOf(roles);
    }
  }

  /// How much a user may ask of each node. 0 means no limit.
  ///
  /// @param bytesPerSecond of the keys and values that are written and read
  public record Quota(long operationsPerSecond, long bytesPerSecond) {}

  /// What came of a change.
  ///
  /// @param notTold nodes that did not answer. They may go by the old users and roles until the
  ///   others can reach them
  public record Change(long epoch, List<String> notTold) {
    public Change {
      notTold = List.copyOf(notTold);
    }
  }
}
