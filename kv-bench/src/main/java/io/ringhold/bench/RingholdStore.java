package io.ringhold.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ringhold.client.Answer;
import io.ringhold.client.ClusterHealth;
import io.ringhold.client.ClusterMap;
import io.ringhold.client.ClusterState;
import io.ringhold.client.Condition;
import io.ringhold.client.ConditionFailedException;
import io.ringhold.client.KvClient;
import io.ringhold.client.KvClientOptions;
import io.ringhold.client.ReadLevel;
import io.ringhold.client.ScanRange;
import io.ringhold.client.Txn;
import java.net.URI;
import java.util.List;

/// Ringhold, through its own client.
final class RingholdStore implements Store {
  private static final byte[] TO_THE_END = {};
  private static final int HTTP_PORT_OFFSET = 200;

  private final KvClient client;

  RingholdStore(List<String> endpoints) {
    this(KvClientOptions.to(endpoints.toArray(String[]::new)));
  }

  RingholdStore(KvClientOptions options) {
    client = KvClient.connect(options);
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
  public void increment(byte[] key) {
    client.increment("", key, 1);
  }

  @Override
  public Accounts.Balance balance(byte[] account) {
    return client
        .get("", account, ReadLevel.LINEARIZABLE)
        .entry()
        .map(entry -> Accounts.Balance.of(entry.value(), entry.version()))
        .orElseThrow(() -> new IllegalStateException("lost: " + new String(account, UTF_8)));
  }

  @Override
  public boolean book(List<Accounts.Booking> bookings) {
    var txn = new Txn();
    for (var one : bookings) {
      txn.ifVersion("", one.key(), one.ifVersion()).put("", one.key(), one.value());
    }
    try {
      client.txn(txn);
      return true;
    } catch (ConditionFailedException _) {
      return false;
    }
  }

  @Override
  public void close() {
    client.close();
  }

  /// The node that leads the last shard; empty unless all shards are whole.
  String leaderIfWhole() {
    return client.admin().health() instanceof Answer.Known<ClusterHealth>(var health)
            && health.level() == ClusterHealth.Level.WHOLE
        ? health.shards().getLast().leader()
        : "";
  }

  /// Whether nothing moves, and each shard is whole and led by its preferred leader.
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

  int shards() {
    return client.admin().cluster().known().shards().size();
  }

  /// An AVAILABLE keyspace of the same cluster.
  Store available() throws InterruptedException {
    return new AvailableStore(client.options());
  }

  /// The same cluster, through the HTTP port of the node that leads its first shard.
  Store overHttp() {
    ClusterMap map = client.clusterMap();
    String preferredLeader = map.shards().getFirst().replicas().getFirst();
    return new HttpStore(
        URI.create("//" + map.node(preferredLeader).orElseThrow().address()).getPort()
            + HTTP_PORT_OFFSET);
  }
}
