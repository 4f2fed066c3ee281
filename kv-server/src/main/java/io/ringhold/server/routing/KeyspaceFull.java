package io.ringhold.server.routing;

import io.ringhold.server.cluster.Keyspace;

/// A write has a put, and its keyspace has reached its quota. This attempt has changed nothing.
public final class KeyspaceFull extends RuntimeException {
  private static final long serialVersionUID = 1L;

  KeyspaceFull(Keyspace keyspace) {
    super(
        "keyspace %s has reached its quota of %s, so this put is refused; reads and deletes still work. Delete keys, or raise the quota with: kv keyspace quota %s"
            .formatted(keyspace.name(), keyspace.quota().asQuota(), keyspace.name()),
        null,
        false,
        false);
  }
}
