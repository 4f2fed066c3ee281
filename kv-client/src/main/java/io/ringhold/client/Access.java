package io.ringhold.client;

import java.util.List;

/// The users and roles of a cluster. They are enforced only where nodes have certificates: other
/// nodes let everybody do everything.
///
/// @param epoch the epoch of the cluster when the users and roles were read
public record Access(List<Role> roles, List<User> users, long epoch) {
  public Access {
    roles = List.copyOf(roles);
    users = List.copyOf(users);
  }

  public enum Permission {
    /// Permits reads. Conditions and deletes need it too, as their responses reveal stored data.
    READ,
    /// Permits puts. A delete, or a write with a condition, needs [#READ] as well.
    WRITE,
    /// Grants no access, but sends the user's reads and writes of these keys to the audit log.
    AUDIT,
    /// Permits reading the state of the cluster.
    OBSERVE,
    /// Permits every request.
    ADMIN,
    /// A permission of a newer server, which this client does not know.
    UNKNOWN
  }

  public record Role(String name, List<Grant> grants) {
    public Role {
      grants = List.copyOf(grants);
    }
  }

  /// @param keyspace `*` for all keyspaces; empty for [Permission#OBSERVE] and [Permission#ADMIN]
  /// @param keys the range that the grant covers; only its `from` and `to` matter
  public record Grant(Permission permission, String keyspace, ScanRange keys) {
    /// Returns a grant for the cluster as a whole, not for a keyspace.
    public static Grant of(Permission permission) {
      return new Grant(permission, "", ScanRange.all());
    }
  }

  /// @param passwords the number of valid passwords; a user with none needs a certificate or token
  public record User(String name, List<String> roles, int passwords, Quota quota) {
    public User {
      roles = List.copyOf(roles);
    }
  }

  /// How much a user may ask of each node. 0 means no limit.
  ///
  /// @param bytesPerSecond the limit on the bytes of keys and values that are written and read
  public record Quota(long operationsPerSecond, long bytesPerSecond) {}

  /// The result of a change to the users or roles.
  ///
  /// @param notTold the nodes that did not respond. They may enforce the old users and roles until
  ///   the other nodes can reach them
  public record Change(long epoch, List<String> notTold) {
    public Change {
      notTold = List.copyOf(notTold);
    }
  }
}
