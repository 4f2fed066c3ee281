package io.ringhold.server.available;

import io.ringhold.bytes.Bytes;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;

/// Upper bounds for the sizes of the keys that this node has seen in one keyspace, with their
/// siblings. The few largest are known by name, so that they do not make all others count as large.
final class KeySizes {
  static final int NAMED = 8;

  private final Map<Bytes, Long> named = new HashMap<>();
  private long others;
  private long largest;

  synchronized void saw(Bytes key, long bytes) {
    if (bytes <= others) {
      return;
    }
    largest = Math.max(largest, bytes);
    named.merge(key, bytes, Math::max);
    if (named.size() > NAMED) {
      others = Collections.min(named.values());
      named.values().remove(others);
    }
  }

  synchronized long of(Bytes key) {
    return named.getOrDefault(key, others);
  }

  synchronized long largest() {
    return largest;
  }
}
