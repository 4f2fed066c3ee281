package io.ringhold.server.routing;

import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import io.ringhold.server.access.Identity;
import io.ringhold.server.access.Permission;
import io.ringhold.server.access.Usage;
import io.ringhold.server.cluster.Keyspace;
import io.ringhold.server.shard.Condition;
import io.ringhold.server.shard.Operation;
import java.util.List;

/// Permissions, quota and audit for one caller's requests to an AVAILABLE keyspace. All keys are
/// storage keys. It throws what [ShardCalls] throws.
public final class KeyChecks {
  private final KeyAccess access;
  private final Usage usage;
  private final Identity who;

  KeyChecks(KeyAccess access, Usage usage, Identity who) {
    this.access = access;
    this.usage = usage;
    this.who = who;
  }

  public void beforeRead(Bytes key) {
    access.requireRead(who, key);
    usage.admit(who);
    usage.charge(who, 1, Keyspace.userKey(key)::length);
  }

  /// @param reads true for writes that need the permission to read as well, such as deletes
  public void beforeWrite(Bytes key, int valueBytes, boolean reads) {
    access.requireWrite(who, List.of(new Operation.Put(key, Bytes.EMPTY, new Condition.None())));
    if (reads) {
      access.requireRead(who, key);
    }
    usage.admit(who);
    usage.charge(who, 1, () -> (long) Keyspace.userKey(key).length() + valueBytes);
  }

  public void beforeScan(KeyRange range) {
    access.requireRead(who, range);
    if (access.current().audits(who)) {
      access.audit().range(who, "scan", range, "OK");
    }
  }

  /// Whether the answer to a write may show the key's values.
  public boolean mayRead(Keyspace keyspace, Bytes userKey) {
    return who.isTrusted()
        || access.current().permits(who, Permission.READ, keyspace.name(), userKey);
  }

  public void done(String verb, Bytes key, String result, long answerBytes) {
    usage.charge(who, 0, () -> answerBytes);
    if (access.current().audits(who)) {
      access.audit().log(who, verb, key, result);
    }
  }
}
