package io.ringhold.available;

import io.ringhold.bytes.Bytes;

/// A client's write to one key of an AVAILABLE keyspace, such as a put or an increment.
public sealed interface Change {
  /// Returns the causal context: the versions that the client had read before this write.
  default VersionVector context() {
    return VersionVector.EMPTY;
  }

  record Put(Bytes value, VersionVector context) implements Change {}

  record Delete(VersionVector context) implements Change {}

  record Increment(long by) implements Change {}

  record Add(Bytes element) implements Change {}

  record Remove(Bytes element, VersionVector context) implements Change {}

  /// Adds a sibling or an element from a backup. Merges can take a key beyond the limits of other
  /// writes, so this may do that too.
  record Restore(Bytes value) implements Change {}

  /// Whether the change is a delete or a remove, which adds no value.
  default boolean removes() {
    return this instanceof Delete || this instanceof Remove;
  }

  /// Returns the size of the change's value or element, or 0 if it has none.
  default int bytes() {
    return switch (this) {
      case Put(var value, _) -> value.length();
      case Add(var element) -> element.length();
      case Remove(var element, _) -> element.length();
      case Restore(var value) -> value.length();
      case Delete _, Increment _ -> 0;
    };
  }
}
