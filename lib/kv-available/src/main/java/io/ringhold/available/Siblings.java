package io.ringhold.available;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ringhold.bytes.Bytes;
import io.ringhold.ring.Murmur3;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The concurrent values of one key, with their dotted version vector. A write that the vector
/// covers, and that is not among the siblings, was superseded.
///
/// @param vector the context for the next write of a client that was shown these siblings
/// @param all in the order of their dots
public record Siblings(VersionVector vector, List<Sibling> all) {
  public static final Siblings NONE = new Siblings(VersionVector.EMPTY, List.of());
  static final Comparator<Sibling> BY_DOT = Comparator.comparing(Sibling::dot);

  public Siblings {
    all = List.copyOf(all);
    for (int i = 0; i < all.size(); i++) {
      var dot = all.get(i).dot();
      if (!vector.covers(dot) || (i > 0 && all.get(i - 1).dot().compareTo(dot) >= 0)) {
        throw new IllegalArgumentException(dot + " is out of order, or beyond its vector");
      }
    }
  }

  /// Returns the concurrent values, or the elements of a set, without duplicates and tombstones.
  public List<Bytes> values() {
    if (all.size() == 1 && all.getFirst() instanceof Sibling.Value only) {
      return List.of(only.bytes()); // looking for duplicates would hash all its bytes
    }
    return live().map(Sibling.Value::bytes).distinct().toList();
  }

  /// The value of a counter. It wraps around like a `long`.
  public long count() {
    return live().mapToLong(value -> ByteBuffer.wrap(value.bytes().array()).getLong()).sum();
  }

  Stream<Sibling.Value> live() {
    return all.stream().filter(Sibling.Value.class::isInstance).map(Sibling.Value.class::cast);
  }

  /// Whether the sibling is a tombstone that is no longer needed, because the key's version vector
  /// covers all writes that it removes. Any later write can take its place.
  boolean isSpent(Sibling sibling) {
    return sibling instanceof Sibling.Tombstone tombstone && vector.covers(tombstone.observed());
  }

  /// Merges two states of a key. A sibling stays unless the other state has seen and dropped it.
  Siblings merge(Siblings other) {
    var kept = new ArrayList<Sibling>();
    for (var mine : all) {
      if (!other.vector.covers(mine.dot())
          || Collections.binarySearch(other.all, mine, BY_DOT) >= 0) {
        kept.add(mine);
      }
    }
    for (var theirs : other.all) {
      if (!vector.covers(theirs.dot())) {
        kept.add(theirs);
      }
    }
    kept.sort(BY_DOT);
    return new Siblings(vector.join(other.vector), kept);
  }

  Siblings without(Predicate<Sibling> gone) {
    var kept = new ArrayList<>(all);
    return kept.removeIf(gone) ? new Siblings(vector, kept) : this;
  }

  /// Returns a hash of the key and the write ids (dots) of its siblings, or 0 without siblings. It
  /// leaves out the version vector, which can differ between replicas with the same data.
  long digest(Bytes key) {
    long hash = all.isEmpty() ? 0 : Murmur3.hash64(key.array(), 0, key.length());
    for (var sibling : all) {
      var dot = sibling.dot();
      byte[] store = dot.actor().store().getBytes(UTF_8);
      var link = ByteBuffer.allocate(3 * Long.BYTES + store.length);
      link.putLong(hash).putLong(dot.counter()).putLong(dot.actor().incarnation()).put(store);
      hash = Murmur3.hash64(link.array(), 0, link.capacity());
    }
    return hash;
  }

  /// Returns the size that counts against a key's limit: the values, and 64 bytes for each sibling.
  public long bytes() {
    long bytes = 0;
    for (var sibling : all) {
      var payload =
          switch (sibling) {
            case Sibling.Value value -> value.bytes();
            case Sibling.Tombstone tombstone -> tombstone.element();
          };
      bytes += 64 + (payload == null ? 0 : payload.length());
    }
    return bytes;
  }
}
