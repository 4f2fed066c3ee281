package io.ringhold.txn;

import io.ringhold.bytes.Bytes;
import org.jspecify.annotations.Nullable;

/// What must hold for a key, or the transaction writes nothing.
public sealed interface Condition {
  Bytes key();

  record IfVersion(Bytes key, long version) implements Condition {}

  record IfAbsent(Bytes key) implements Condition {}

  record IfValue(Bytes key, Bytes value) implements Condition {}

  /// The key is a lease with this token.
  record IfHeld(Bytes key, long token) implements Condition {}

  default boolean holds(@Nullable Value current, boolean isLease) {
    return switch (this) {
      case IfVersion(var _, var version) -> current != null && current.version() == version;
      case IfAbsent _ -> current == null;
      case IfValue(var _, var value) -> current != null && current.bytes().equals(value);
      case IfHeld(var _, var token) -> isLease && current != null && current.version() == token;
    };
  }
}
