package io.ringhold.available;

import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Predicate;

/// The keys of a replica, with their Merkle tree.
///
/// The vector `seen` holds for all keys at once: each write that it covers is here, or was
/// superseded. It is joined into the vector of every key, present or not. So a collected tombstone
/// still defeats the values that it deleted, however late a message or a hint brings them.
final class Contents {
  private static final long PAGE_BYTES = 1 << 20;

  private final Policy policy;
  private final Store store;
  private final MerkleTree tree;
  private final BitSet leavesToSweep = new BitSet();
  private int sweptLeaf = -1;
  private VersionVector seen;
  private long counter;

  Contents(Policy policy, Store store, int treeDepth) {
    this.policy = policy;
    this.store = store;
    tree = new MerkleTree(treeDepth);
    seen = store.seen();
    counter = store.counter();
    for (int leaf = 0; leaf < tree.leaves(); leaf++) {
      for (var key : store.keys(leaf)) {
        index(leaf, key, Siblings.NONE, get(key));
      }
    }
  }

  MerkleTree tree() {
    return tree;
  }

  Reply.Status status() {
    return new Reply.Status(counter, seen, tree.root());
  }

  Siblings get(Blob key) {
    return store.get(key) instanceof Siblings stored
        ? new Siblings(stored.vector().join(seen), stored.all())
        : new Siblings(seen, List.of());
  }

  Dot nextDot(Actor self) {
    store.saveCounter(++counter);
    return new Dot(self, counter);
  }

  void merge(Blob key, Siblings theirs) {
    var mine = get(key);
    replace(key, mine, policy.merge(mine, theirs));
  }

  void replace(Blob key, Siblings before, Siblings after) {
    if (!after.equals(before)) {
      int leaf = tree.leafOf(key);
      store.put(leaf, key, after);
      index(leaf, key, before, after);
    }
  }

  void haveSeen(VersionVector more) {
    if (!seen.covers(more)) {
      seen = seen.join(more);
      store.saveSeen(seen);
    }
  }

  Request.GetPage askForPage(int leaf, Blob from) {
    var digests = new HashMap<Blob, Long>();
    keys(leaf, from).forEach(key -> digests.put(key, get(key).digest(key)));
    return new Request.GetPage(leaf, from, digests);
  }

  Reply.Page page(Request.GetPage request) {
    var differing = new TreeMap<Blob, Siblings>();
    long bytes = 0;
    for (var key : keys(request.leaf(), request.from())) {
      var siblings = get(key);
      if (siblings.digest(key) != request.digests().getOrDefault(key, 0L)) {
        bytes += key.length() + siblings.bytes();
        if (bytes > PAGE_BYTES && !differing.isEmpty()) {
          return new Reply.Page(differing, key);
        }
        differing.put(key, siblings);
      }
    }
    return new Reply.Page(differing, null);
  }

  /// Collects what it may in the next leaf that has tombstones.
  void sweep(Predicate<Dot> confirmed) {
    int next = leavesToSweep.nextSetBit(sweptLeaf + 1);
    sweptLeaf = next >= 0 ? next : leavesToSweep.nextSetBit(0);
    if (sweptLeaf < 0) {
      return;
    }
    leavesToSweep.clear(sweptLeaf);
    for (var key : store.keys(sweptLeaf)) {
      var before = get(key);
      var after =
          before.without(one -> one instanceof Sibling.Tombstone && confirmed.test(one.dot()));
      if (after.all().isEmpty() && seen.covers(after.vector())) {
        store.remove(sweptLeaf, key);
        tree.toggle(sweptLeaf, before.digest(key));
      } else {
        replace(key, before, after);
        markForSweep(sweptLeaf, after);
      }
    }
  }

  private List<Blob> keys(int leaf, Blob from) {
    return store.keys(leaf).stream().filter(key -> key.compareTo(from) >= 0).toList();
  }

  private void index(int leaf, Blob key, Siblings before, Siblings after) {
    tree.toggle(leaf, before.digest(key) ^ after.digest(key));
    markForSweep(leaf, after);
  }

  private void markForSweep(int leaf, Siblings siblings) {
    var all = siblings.all();
    if (all.isEmpty() || all.stream().anyMatch(Sibling.Tombstone.class::isInstance)) {
      leavesToSweep.set(leaf);
    }
  }
}
