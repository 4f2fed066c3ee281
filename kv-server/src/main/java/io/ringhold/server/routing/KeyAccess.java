package io.ringhold.server.routing;

import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import io.ringhold.server.access.Access;
import io.ringhold.server.access.Denied;
import io.ringhold.server.access.Identity;
import io.ringhold.server.access.Permission;
import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.cluster.Keyspace;
import io.ringhold.server.shard.Condition;
import io.ringhold.server.shard.Operation;
import io.ringhold.server.shard.StorageKeys;
import java.util.List;
import java.util.function.Supplier;

/// Refuses what a caller may not do with keys. They are storage keys here, as in what is carried
/// out, so that nothing else can be checked than what is done.
final class KeyAccess {
  private final Supplier<ClusterState> state;

  KeyAccess(Supplier<ClusterState> state) {
    this.state = state;
  }

  KeyAudit audit() {
    return new KeyAudit(state);
  }

  ClusterState state() {
    return state.get();
  }

  Access current() {
    return state.get().access();
  }

  /// @throws Denied when one of the operations is not permitted
  void requireWrite(Identity caller, List<Operation> operations) {
    if (caller.isTrusted()) {
      return;
    }
    for (Operation operation : operations) {
      require(caller, Permission.WRITE, operation.key());
      if (operation.condition() instanceof Condition.IfHeld fence) {
        require(caller, Permission.READ, fence.lease());
      }
      if (tellsWhatIsThere(operation)) {
        require(caller, Permission.READ, operation.key());
      }
    }
  }

  private static boolean tellsWhatIsThere(Operation operation) {
    return operation instanceof Operation.Delete
        || !(operation.condition() instanceof Condition.None);
  }

  void requireRead(Identity caller, Bytes key) {
    if (!caller.isTrusted()) {
      require(caller, Permission.READ, key);
    }
  }

  private void require(Identity caller, Permission wanted, Bytes key) {
    ClusterState now = state.get();
    String keyspace = keyspace(now, key);
    Bytes userKey = Keyspace.userKey(key);
    if (!now.access().permits(caller, wanted, keyspace, userKey)) {
      throw denied(caller, wanted, "the key '" + userKey + "'", keyspace);
    }
  }

  void requireRead(Identity caller, KeyRange range) {
    if (caller.isTrusted()) {
      return;
    }
    ClusterState now = state.get();
    String keyspace = keyspace(now, range.from());
    KeyRange keys = userKeys(range);
    if (!now.access().permits(caller, Permission.READ, keyspace, keys)) {
      Bytes to = keys.to();
      throw denied(
          caller,
          Permission.READ,
          "all keys from '%s' to %s"
              .formatted(keys.from(), to == null ? "the end" : "'" + to + "'"),
          keyspace);
    }
  }

  /// An end outside of the keyspace of its start is the end of that keyspace.
  static KeyRange userKeys(KeyRange range) {
    Bytes keyspace = range.from().slice(0, Integer.BYTES);
    Bytes to = range.to();
    return new KeyRange(
        Keyspace.userKey(range.from()),
        to != null && to.startsWith(keyspace) ? Keyspace.userKey(to) : null);
  }

  static String keyspace(ClusterState state, Bytes key) {
    for (Keyspace keyspace : state.keyspaces()) {
      if (key.startsWith(StorageKeys.prefix(keyspace.id()))) {
        return keyspace.name();
      }
    }
    return "";
  }

  private static Denied denied(Identity caller, Permission wanted, String what, String keyspace) {
    return new Denied(
        "user '%s' may not %s %s in keyspace %s. An administrator can allow it with: kv role grant"
            .formatted(
                caller.name(), wanted == Permission.READ ? "read" : "write", what, keyspace));
  }
}
