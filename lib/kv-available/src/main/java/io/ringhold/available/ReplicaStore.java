package io.ringhold.available;

import io.ringhold.bytes.Bytes;
import java.util.List;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/// The storage interface of one AVAILABLE [Replica]. Reads see all earlier writes. A crash may take
/// away the newest writes, but none without all later ones.
public interface ReplicaStore {
  @Nullable Siblings get(Bytes key);

  /// Stores a key's siblings, and lists the key under its Merkle tree leaf, which never changes.
  void put(int leaf, Bytes key, Siblings siblings);

  /// Replaces the siblings of a key that is stored already, and so is listed under its leaf.
  void overwrite(Bytes key, Siblings siblings);

  void remove(int leaf, Bytes key);

  /// Returns a copy of the keys of a Merkle tree leaf, in ascending order.
  List<Bytes> keys(int leaf);

  /// Begins to bring the keys of a leaf into memory, so that reading them will not wait for a disk.
  ///
  /// @param then runs later on the replica's thread, if the result is true
  /// @return false if there is nothing to wait for
  default boolean prefetch(int leaf, Runnable then) {
    return false;
  }

  /// Visits the keys of a range in its order, until the visitor returns false.
  void scan(Range range, BiPredicate<Bytes, Siblings> visitor);

  /// Lists keys that were stored or removed after a mark, starting at the key `from`. The work
  /// depends on what has changed, and not on the number of keys.
  Reply.Changes changes(ChangePosition.Mark after, Bytes from);

  /// Returns the saved counter that numbers this replica's writes, or 0 on a new disk.
  long counter();

  void saveCounter(long counter);

  /// Returns the saved version vector of the writes, to any key, that this replica has or knows to
  /// be superseded. It is empty on a new disk.
  VersionVector seen();

  void saveSeen(VersionVector seen);
}
