package io.ringhold.bench;

import io.ringhold.client.KvClient;

/// Takes and releases the lock of the lock benchmark through Ringhold's Java client.
record RingholdLocker(KvClient client) implements Locker {
  @Override
  public void holding(Runnable action) {
    try (var _ =
        client
            .tryAcquire("", LOCK, new byte[0], TTL, Cluster.TIMEOUT)
            .orElseThrow(() -> new IllegalStateException("a client waited for the lock in vain"))) {
      action.run();
    }
  }

  @Override
  public void close() {
    client.close();
  }
}
