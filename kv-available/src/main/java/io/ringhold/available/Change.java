package io.ringhold.available;

/// What a client wants to do to a key.
public sealed interface Change {
  /// What the client had read, from [Contexts#open].
  default VersionVector context() {
    return VersionVector.EMPTY;
  }

  record Put(Blob value, VersionVector context) implements Change {}

  record Delete(VersionVector context) implements Change {}

  record Increment(long by) implements Change {}

  record Add(Blob element) implements Change {}

  record Remove(Blob element, VersionVector context) implements Change {}
}
