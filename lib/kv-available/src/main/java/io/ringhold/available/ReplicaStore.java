package io.ringhold.available;

import io.ringhold.bytes.Bytes;
import java.util.List;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/// The storage interface of one AVAILABLE [Replica]. Reads see all earlier writes. A crash may take
/// away the newest writes, but none without all later ones.
public interface ReplicaStore {
  @Nullable Siblings get(Bytes key);

  /// @param leaf of the Merkle tree; always the same for a key
  void put(int leaf, Bytes key, Siblings siblings);

  /// For a key that is stored, so that its leaf lists it already.
  void overwrite(Bytes key, Siblings siblings);

  void remove(int leaf, Bytes key);

  /// A copy, in ascending order.
  List<Bytes> keys(int leaf);

  /// Shows the keys of a range in its order, until the visitor returns false.
  void scan(Range range, BiPredicate<Bytes, Siblings> visitor);

  /// 0 on a new disk.
  long counter();

  void saveCounter(long counter);

  /// [VersionVector#EMPTY] on a new disk.
  VersionVector seen();

  void saveSeen(VersionVector seen);
}
