package io.ringhold.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ringhold.client.Answer;
import io.ringhold.client.ClusterHealth;
import io.ringhold.client.ClusterMap;
import io.ringhold.client.ClusterState;
import io.ringhold.client.Condition;
import io.ringhold.client.KvAdmin;
import io.ringhold.client.KvClient;
import io.ringhold.client.KvClientOptions;
import io.ringhold.client.ReadLevel;
import io.ringhold.client.Ringhold;
import io.ringhold.client.ScanRange;
import io.ringhold.client.Transaction;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;

/// Sends the benchmark's requests to Ringhold through its Java client.
final class RingholdStore implements ValueStore {
  private static final byte[] TO_THE_END = {};
  private static final int HTTP_PORT_OFFSET = 200;

  private final Ringhold ringhold;
  private final KvClient client;

  RingholdStore(List<String> endpoints) {
    this(KvClientOptions.to(endpoints.toArray(String[]::new)));
  }

  RingholdStore(KvClientOptions options) {
    ringhold = Ringhold.connect(options);
    client = ringhold.client();
  }

  @Override
  public void put(byte[] key, byte[] value) {
    client.put("", key, value, Condition.NONE);
  }

  @Override
  public void get(byte[] key) {
    if (client.get("", key, ReadLevel.LINEARIZABLE).entry().isEmpty()) {
      throw new IllegalStateException("lost: " + new String(key, UTF_8));
    }
  }

  @Override
  public void scan(byte[] from, int entries) {
    var range = ScanRange.between(from, TO_THE_END).limit(entries);
    int found = 0;
    try (var scan = client.scan("", range, ReadLevel.LINEARIZABLE)) {
      for (; scan.hasNext(); found++) {
        scan.next();
      }
    }
    if (found != entries) {
      throw new IllegalStateException("a scan found %d of %d".formatted(found, entries));
    }
  }

  @Override
  public byte[] value(byte[] key) {
    return client
        .get("", key, ReadLevel.LINEARIZABLE)
        .entry()
        .orElseThrow(() -> new IllegalStateException("lost: " + new String(key, UTF_8)))
        .value();
  }

  @Override
  public List<byte[]> values(byte[] from, int limit) {
    var range = ScanRange.between(from, TO_THE_END).limit(limit);
    List<byte[]> values = new ArrayList<>();
    try (var scan = client.scan("", range, ReadLevel.LINEARIZABLE)) {
      scan.forEachRemaining(entry -> values.add(entry.value()));
    }
    return values;
  }

  @Override
  public void increment(byte[] key) {
    client.increment("", key, 1);
  }

  @Override
  public void transfer(byte[] from, byte[] to) {
    ringhold.transact(tx -> add(tx, from, -1) + add(tx, to, 1));
  }

  private long add(Transaction tx, byte[] account, long amount) {
    var accounts = ringhold.keyspace("default").strings();
    String key = new String(account, UTF_8);
    long balance = Long.parseLong(tx.get(accounts, key).orElseThrow()) + amount;
    tx.put(accounts, key, Long.toString(balance));
    return balance;
  }

  @Override
  public void close() {
    ringhold.close();
  }

  /// Returns the name of the last shard's leader if the cluster is fully healthy, or else "".
  String leaderIfWhole() {
    return client.admin().health() instanceof Answer.Known<ClusterHealth>(var health)
            && health.level() == ClusterHealth.Level.WHOLE
        ? health.shards().getLast().leader()
        : "";
  }

  /// Whether no move or split runs, and each shard is healthy and led by its preferred leader.
  boolean isBalanced() {
    return client.admin().isSettled() instanceof Answer.Known<Boolean>(var isSettled)
        && isSettled
        && client.admin().cluster() instanceof Answer.Known<ClusterState>(var state)
        && client.admin().health() instanceof Answer.Known<ClusterHealth>(var health)
        && health.level() == ClusterHealth.Level.WHOLE
        && state.shards().stream().allMatch(placed -> isLedAsPlaced(placed, health));
  }

  private static boolean isLedAsPlaced(ClusterState.Placed placed, ClusterHealth health) {
    return health.shards().stream()
        .anyMatch(shard ->
            shard.shard() == placed.shard() && shard.leader().equals(placed.nodes().getFirst()));
  }

  KvAdmin admin() {
    return client.admin();
  }

  int shards() {
    return client.admin().cluster().known().shards().size();
  }

  /// Creates a leaderless (AVAILABLE) keyspace in the same cluster, and returns a store for it.
  Store available() throws InterruptedException {
    return new AvailableStore(client.options());
  }

  /// Returns a store that sends its requests over HTTP to the first shard's preferred leader.
  Store overHttp() {
    ClusterMap map = client.clusterMap();
    String preferredLeader = map.shards().getFirst().replicas().getFirst();
    return new HttpStore(
        URI.create("//" + map.node(preferredLeader).orElseThrow().address()).getPort()
            + HTTP_PORT_OFFSET);
  }
}
