package io.ringhold.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ringhold.client.AvailableKeyspace;
import io.ringhold.client.Keyspace;
import io.ringhold.client.KvAdmin;
import io.ringhold.client.KvClient;
import io.ringhold.client.KvClientOptions;
import io.ringhold.client.KvException;
import io.ringhold.client.ScanRange;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Sends the benchmark's requests to a leaderless (AVAILABLE) keyspace with N = 3 and R = W = 2.
/// Like an application, it gives each put the causal context that the key's last put returned.
final class AvailableStore implements Store {
  static final String NAME = "bench";
  private static final int ATTEMPTS = 100;

  private final KvClient client;
  private final AvailableKeyspace keyspace;
  private final Map<ByteBuffer, String> contexts = new ConcurrentHashMap<>();

  AvailableStore(KvClientOptions options) throws InterruptedException {
    client = KvClient.connect(options);
    keyspace = client.available(NAME);
    create(client.admin());
  }

  /// Creates the keyspace. Retries any failure, as a new cluster's feature level starts too low.
  private static void create(KvAdmin admin) throws InterruptedException {
    for (int attempt = 1; ; attempt++) {
      try {
        admin.createAvailableKeyspace(
            NAME,
            Keyspace.Limits.UNCHANGED,
            Keyspace.Policy.SIBLINGS,
            new Keyspace.Quorums(3, 2, 2),
            admin.cluster().known().epoch());
        return;
      } catch (KvException e) {
        if (attempt == ATTEMPTS) {
          throw e;
        }
        Thread.sleep(200);
      }
    }
  }

  @Override
  public void put(byte[] key, byte[] value) {
    var name = ByteBuffer.wrap(key);
    contexts.put(name, keyspace.put(key, value, contexts.getOrDefault(name, "")).context());
  }

  @Override
  public void get(byte[] key) {
    if (keyspace.get(key).values().isEmpty()) {
      throw new IllegalStateException("lost: " + new String(key, UTF_8));
    }
  }

  @Override
  public void scan(byte[] from, int entries) {
    try (var scan = client.scan(NAME, ScanRange.between(from, new byte[0]).limit(entries))) {
      for (int i = 0; i < entries; i++) {
        scan.next();
      }
    }
  }

  @Override
  public void close() {
    client.close();
  }
}
