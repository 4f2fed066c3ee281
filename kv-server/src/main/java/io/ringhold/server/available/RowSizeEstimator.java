package io.ringhold.server.available;

import io.ringhold.bytes.Bytes;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;

/// Keeps upper bounds for the row sizes (all siblings of a key) seen in one AVAILABLE keyspace. The
/// few largest rows are tracked by key, so that they do not inflate the bound of all others.
final class RowSizeEstimator {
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
