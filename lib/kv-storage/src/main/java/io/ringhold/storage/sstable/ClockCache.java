package io.ringhold.storage.sstable;

import java.util.LinkedHashMap;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/// Bounds the total weight of open resources. It closes the least recently used ones, which it
/// finds with the CLOCK algorithm, so that a use takes no lock.
final class ClockCache {
  /// A resource that can be closed at any time, and that opens itself again when it is needed.
  abstract static class Member {
    /// Whether this was used since eviction last checked it. It is a hint, so races are harmless.
    private boolean used;

    final void markUsed() {
      // Write only if the flag changes, because all readers share this cache line.
      if (!used) {
        used = true;
      }
    }

    /// Closes the resource. The cache has already removed it, and holds no lock.
    abstract void evict();
  }

  private final long weightMax;
  private final SequencedMap<Member, Long> weights = new LinkedHashMap<>();
  private long weight;

  ClockCache(long weightMax) {
    this.weightMax = weightMax;
  }

  /// Adds a member that is not in the cache. The caller must call [#shrink] afterwards.
  synchronized void add(Member member, long itsWeight) {
    weights.put(member, itsWeight);
    weight += itsWeight;
  }

  synchronized void remove(Member member) {
    if (weights.remove(member) instanceof Long itsWeight) {
      weight -= itsWeight;
    }
  }

  /// Evicts members until the total weight is within the limit, or one is left. The caller must not
  /// hold a member's lock, because two threads could then deadlock evicting each other's member.
  void shrink() {
    while (removeVictim() instanceof Member victim) {
      victim.evict();
    }
  }

  private synchronized @Nullable Member removeVictim() {
    if (weight <= weightMax || weights.size() == 1) {
      return null;
    }
    // One round is the limit, because readers may mark the members as fast as they are passed.
    for (int left = weights.size(); left > 0 && weights.firstEntry().getKey().used; left--) {
      var oldest = weights.pollFirstEntry();
      oldest.getKey().used = false;
      weights.putLast(oldest.getKey(), oldest.getValue());
    }
    var victim = weights.pollFirstEntry();
    weight -= victim.getValue();
    return victim.getKey();
  }
}
