package io.ringhold.bench;

import io.ringhold.client.KvClient;

/// Ringhold's lock, through its own client.
record RingholdLocker(KvClient client) implements Locker {
  @Override
  public void holding(Runnable action) {
    try (var _ =
        client
            .tryAcquire("", LOCK, new byte[0], TTL, Cluster.PATIENCE)
            .orElseThrow(() -> new IllegalStateException("a client waited for the lock in vain"))) {
      action.run();
    }
  }

  @Override
  public void close() {
    client.close();
  }
}
