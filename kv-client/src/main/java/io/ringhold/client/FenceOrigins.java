package io.ringhold.client;

import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Remembers which cluster issued each [Fence] of this process, since that released record cannot
/// get a new field. Fences are compared by identity, because two clusters issue equal ones.
final class FenceOrigins {
  private static final ReferenceQueue<Fence> COLLECTED = new ReferenceQueue<>();
  private static final Map<Reference<? extends Fence>, String> CLUSTER_IDS =
      new ConcurrentHashMap<>();

  private FenceOrigins() {}

  static void remember(Fence fence, String clusterId) {
    for (var key = COLLECTED.poll(); key != null; key = COLLECTED.poll()) {
      CLUSTER_IDS.remove(key);
    }
    CLUSTER_IDS.put(new Key(fence), clusterId);
  }

  /// Returns the id of the cluster that issued a fence; empty if the program made or parsed it.
  static String clusterIdOf(Fence fence) {
    return CLUSTER_IDS.getOrDefault(new Key(fence), "");
  }

  private static final class Key extends WeakReference<Fence> {
    private final int hash;

    Key(Fence fence) {
      super(fence, COLLECTED);
      hash = System.identityHashCode(fence);
    }

    @Override
    public boolean equals(@Nullable Object other) {
      Fence fence = get();
      return this == other || (fence != null && other instanceof Key key && key.refersTo(fence));
    }

    @Override
    public int hashCode() {
      return hash;
    }
  }
}
