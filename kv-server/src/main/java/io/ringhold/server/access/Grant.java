package io.ringhold.server.access;

import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;

/// One permission of a role.
///
/// @param keyspace a keyspace's name, or [#EVERY_KEYSPACE]; empty for a cluster-wide permission
/// @param keys the range of user keys, without the keyspace's prefix
public record Grant(Permission permission, String keyspace, KeyRange keys) {
  public static final String EVERY_KEYSPACE = "*";

  public static Grant forCluster(Permission permission) {
    return new Grant(permission, "", KeyRange.all());
  }

  boolean covers(Permission wanted, String inKeyspace, KeyRange other) {
    return isFor(wanted, inKeyspace)
        && keys.from().compareTo(other.from()) <= 0
        && (keys.to() == null || (other.to() != null && other.to().compareTo(keys.to()) <= 0));
  }

  boolean covers(Permission wanted, String inKeyspace, Bytes key) {
    return isFor(wanted, inKeyspace)
        && keys.from().compareTo(key) <= 0
        && (keys.to() == null || key.compareTo(keys.to()) < 0);
  }

  boolean overlaps(Permission wanted, String inKeyspace, KeyRange other) {
    return isFor(wanted, inKeyspace)
        && (other.to() == null || keys.from().compareTo(other.to()) < 0)
        && (keys.to() == null || other.from().compareTo(keys.to()) < 0);
  }

  private boolean isFor(Permission wanted, String inKeyspace) {
    return permission == wanted && (keyspace.equals(inKeyspace) || keyspace.equals(EVERY_KEYSPACE));
  }
}
