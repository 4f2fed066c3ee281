package io.ringhold.backup;

import com.google.common.hash.BloomFilter;
import com.google.common.hash.Funnels;

/// A set of object names in 24 MB, however many they are. It never misses a name that was added.
/// With ten million names, it wrongly contains one in 10,000 others, and far fewer with fewer.
final class NameFilter {
  private final BloomFilter<CharSequence> names =
      BloomFilter.create(Funnels.unencodedCharsFunnel(), 10_000_000, 1e-4);

  void add(String name) {
    var _ = names.put(name);
  }

  boolean mayContain(String name) {
    return names.mightContain(name);
  }
}
