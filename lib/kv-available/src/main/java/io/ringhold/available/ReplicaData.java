package io.ringhold.available;

import io.ringhold.bytes.Bytes;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/// Reads and merges the stored keys of one AVAILABLE replica, keeps their Merkle tree up to date,
/// numbers the replica's writes, and collects its tombstones.
///
/// The vector `seen` holds for all keys at once: each write that it covers is here, or was
/// superseded. It is joined into the vector of every key, present or not. So a collected tombstone
/// still defeats the values that it deleted, however late a message or a hint brings them.
///
/// The disk may be an earlier copy of itself, and then its counter is behind dots that others hold.
/// So the counter skips every dot of this actor that it hears of, and a new life begins at the
/// clock.
final class ReplicaData {
  /// The byte budget of one tombstone collection pass. Each key read costs [#KEY_COST_BYTES] extra.
  private static final long SWEEP_BYTES = 2 << 20;

  private static final long KEY_COST_BYTES = 4 << 10;

  /// The minimum charge against [#SWEEP_BYTES] for a Merkle leaf whose tombstones cannot all be
  /// removed yet. It keeps the passes of tombstone collection short while a replica is down.
  private static final long FRUITLESS_LEAF_COST_BYTES = SWEEP_BYTES / 16;

  /// At the first write after a start, the write counter jumps to at least the time in ms times
  /// this. A replica issues fewer writes per ms, so that is above all counters used before.
  private static final long DOTS_PER_MS = 1_000;

  private final Actor self;
  private final ConflictPolicy policy;
  private final ReplicaStore store;
  private final MerkleTree tree;
  private final BitSet leavesToSweep = new BitSet();
  private int sweptLeaf = -1;
  private boolean sweepWaits;
  private VersionVector seen;
  private long counter;
  private boolean hasIssued;
  private boolean isCatchingUp = true;

  ReplicaData(Actor self, ConflictPolicy policy, ReplicaStore store, int treeDepth) {
    this.self = self;
    this.policy = policy;
    this.store = store;
    tree = new MerkleTree(treeDepth);
    seen = store.seen();
    counter = store.counter();
    store.scan(
        Range.ALL,
        (key, siblings) -> {
          index(tree.leafOf(key), key, Siblings.NONE, siblings);
          return true;
        });
  }

  MerkleTree tree() {
    return tree;
  }

  Reply.Status status() {
    return new Reply.Status(isCatchingUp ? seen.listed(self) : counter, seen, tree.root());
  }

  boolean isCatchingUp() {
    return isCatchingUp;
  }

  /// Marks the replica as caught up after a pull from all peers, and raises its write counter to
  /// the highest number among its own writes that a peer has seen.
  void caughtUp(Collection<Reply.Status> others) {
    others.forEach(status -> skipTo(status.seen().listed(self)));
    isCatchingUp = false;
  }

  private void skipTo(long used) {
    if (used > counter) {
      counter = used;
      store.saveCounter(counter);
    }
  }

  Siblings get(Bytes key) {
    return withSeen(Objects.requireNonNullElse(store.get(key), Siblings.NONE));
  }

  private Siblings withSeen(Siblings stored) {
    return new Siblings(seen.join(stored.vector()), stored.all());
  }

  Dot nextDot(long nowMs) {
    skipTo(Math.max(counter + 1, hasIssued ? 0 : nowMs * DOTS_PER_MS));
    hasIssued = true;
    return new Dot(self, counter);
  }

  void merge(Bytes key, Siblings theirs) {
    var mine = get(key);
    replace(key, mine, policy.merge(mine, theirs));
  }

  void replace(Bytes key, Siblings before, Siblings after) {
    if (!after.equals(before)) {
      skipTo(after.vector().listed(self));
      int leaf = tree.leafOf(key);
      if (before.all().isEmpty()) {
        store.put(leaf, key, after);
      } else {
        store.overwrite(key, after);
      }
      index(leaf, key, before, after);
    }
  }

  void haveSeen(VersionVector more) {
    if (!seen.covers(more)) {
      seen = seen.join(more);
      store.saveSeen(seen);
    }
  }

  boolean prefetch(int leaf, Runnable then) {
    return store.prefetch(leaf, then);
  }

  Request.GetPage askForPage(int leaf, Bytes from) {
    var digests = new HashMap<Bytes, Long>();
    keys(leaf, from).forEach(key -> digests.put(key, get(key).digest(key)));
    return new Request.GetPage(leaf, from, digests);
  }

  /// Returns a page of the keys of a Merkle leaf whose hashes differ from the asking replica's. It
  /// includes keys that only the asker has, since this replica may have collected their delete.
  Reply.Page page(Request.GetPage request) {
    var keys = new TreeSet<>(keys(request.leaf(), request.from()));
    keys.addAll(request.digests().keySet());
    return page(
        keys, (key, siblings) -> siblings.digest(key) != request.digests().getOrDefault(key, 0L));
  }

  /// Returns a page with the first of the ascending `keys` that are `wanted`.
  Reply.Page page(Collection<Bytes> keys, BiPredicate<Bytes, Siblings> wanted) {
    var page = new TreeMap<Bytes, Siblings>();
    long bytes = 0;
    for (var key : keys) {
      var siblings = get(key);
      if (wanted.test(key, siblings)) {
        bytes += key.length() + siblings.bytes();
        if (bytes > Reply.Page.BYTES && !page.isEmpty()) {
          return new Reply.Page(page, key);
        }
        page.put(key, siblings);
      }
    }
    return new Reply.Page(page, null);
  }

  Reply.Changes changes(ChangePosition.Mark after, Bytes from) {
    return store.changes(after, from);
  }

  Reply.Page range(Request.GetRange request) {
    var keys = new TreeMap<Bytes, Siblings>(request.range().order());
    long[] bytes = {0};
    store.scan(
        request.range(),
        (key, siblings) -> {
          boolean isFull = keys.size() >= request.keysMax() || bytes[0] > Reply.Page.BYTES;
          keys.put(key, withSeen(siblings));
          bytes[0] = isFull ? -1 : bytes[0] + key.length() + siblings.bytes();
          return !isFull;
        });
    return new Reply.Page(keys, bytes[0] < 0 ? keys.pollLastEntry().getKey() : null);
  }

  /// Removes tombstones that all replicas have (`confirmed`), leaf by leaf, within a byte budget.
  ///
  /// @param isStopped ends a pass that has waited for the disk, as the members may have changed
  void sweep(Predicate<Dot> confirmed, BooleanSupplier isStopped) {
    if (!sweepWaits) {
      sweep(confirmed, isStopped, leavesToSweep.cardinality(), SWEEP_BYTES);
    }
  }

  private void sweep(Predicate<Dot> confirmed, BooleanSupplier isStopped, int leaves, long budget) {
    while (leaves > 0 && budget > 0) {
      int next = leavesToSweep.nextSetBit(sweptLeaf + 1);
      sweptLeaf = next >= 0 ? next : leavesToSweep.nextSetBit(0);
      int leavesLeft = --leaves;
      long budgetLeft = budget;
      Runnable resume =
          () -> {
            sweepWaits = false;
            if (!isStopped.getAsBoolean()) {
              sweep(confirmed, isStopped, leavesLeft, budgetLeft - sweepLeaf(confirmed));
            }
          };
      sweepWaits = store.prefetch(sweptLeaf, resume);
      if (sweepWaits) {
        return;
      }
      budget -= sweepLeaf(confirmed);
    }
  }

  private long sweepLeaf(Predicate<Dot> confirmed) {
    leavesToSweep.clear(sweptLeaf);
    long cost = 0;
    for (var key : store.keys(sweptLeaf)) {
      var before = get(key);
      cost += KEY_COST_BYTES + before.bytes();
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
    return leavesToSweep.get(sweptLeaf) ? Math.max(cost, FRUITLESS_LEAF_COST_BYTES) : cost;
  }

  private List<Bytes> keys(int leaf, Bytes from) {
    return store.keys(leaf).stream().filter(key -> key.compareTo(from) >= 0).toList();
  }

  private void index(int leaf, Bytes key, Siblings before, Siblings after) {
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
