package io.ringhold.server.request;

import com.google.common.collect.Lists;
import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import io.ringhold.server.cluster.Keyspace;
import io.ringhold.server.shard.Condition;
import io.ringhold.server.shard.Operation;
import io.ringhold.server.shard.ReadModifyWrite;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A request's read or write of one key or range, as [RequestAuthorizer] checks and audits it. It
/// has storage keys, so exactly the keys that the request uses are checked.
///
/// @param verb the name of the access in the audit log
/// @param range null when only the key is used
/// @param lease the key of the lease that fences the write, which needs read permission
record KeyAccess(
    String verb,
    Bytes key,
    @Nullable KeyRange range,
    boolean reads,
    boolean writes,
    @Nullable Bytes lease) {
  static KeyAccess read(Bytes key) {
    return new KeyAccess("get", key, null, true, false, null);
  }

  /// Returns the access that a condition on a key makes: a read, as it reveals the key's state.
  static KeyAccess check(Bytes key) {
    return new KeyAccess("check", key, null, true, false, null);
  }

  static KeyAccess read(String verb, KeyRange range) {
    return new KeyAccess(verb, range.from(), range, true, false, null);
  }

  /// @param reads whether the response reveals the key's state, and so needs read permission
  static KeyAccess write(String verb, Bytes key, boolean reads) {
    return new KeyAccess(verb, key, null, reads, true, null);
  }

  static KeyAccess delete(KeyRange range) {
    return new KeyAccess("delete", range.from(), range, true, true, null);
  }

  static KeyAccess of(Operation operation) {
    String verb =
        switch (operation) {
          case Operation.Put _ -> "put";
          case Operation.Delete _ -> "delete";
          case Operation.Edit edit ->
              switch (edit.rewrite()) {
                case ReadModifyWrite.Increment _ -> "increment";
                case ReadModifyWrite.Ttl _ -> "ttl";
                case ReadModifyWrite.Value _ -> "put";
              };
        };
    return new KeyAccess(
        verb,
        operation.key(),
        null,
        !(operation instanceof Operation.Put) || !(operation.condition() instanceof Condition.None),
        true,
        operation.condition() instanceof Condition.IfHeld fence ? fence.lease() : null);
  }

  /// Returns each operation's access, lazily, because those of a trusted caller are never checked.
  static List<KeyAccess> of(List<Operation> operations) {
    return Lists.transform(operations, KeyAccess::of);
  }

  /// Returns the accessed range without the keyspace prefix. A null end is the keyspace's end.
  KeyRange userKeys() {
    Bytes to = range == null ? key.next() : range.to();
    return new KeyRange(
        Keyspace.userKey(key),
        to != null && to.startsWith(key.slice(0, Integer.BYTES)) ? Keyspace.userKey(to) : null);
  }

  String words() {
    KeyRange keys = userKeys();
    return range == null
        ? "'" + keys.from() + "'"
        : "'%s' to %s"
            .formatted(keys.from(), keys.to() == null ? "the end" : "'" + keys.to() + "'");
  }
}
