package io.ringhold.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.ring.Sharding;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

@SuppressWarnings("deprecation")
class DeprecatedNamesTest {
  @Test
  void aTopologyIsTheClusterMap() throws IOException {
    try (var cluster = new FakeCluster();
        var client = cluster.client()) {
      ClusterMap map = client.clusterMap();
      Topology topology = client.topology();
      assertThat(topology)
          .hasToString(map.toString().replace("ClusterMap", "Topology"))
          .isEqualTo(new Topology(map.cluster(), map.epoch(), topology.nodes(), topology.shards()));
      assertThat(topology.leaderOf(0).orElseThrow().address())
          .isEqualTo(map.leaderOf(0).orElseThrow().address());
    }
  }

  @Test
  void aTopologyKnowsOfSplits() {
    var shards =
        List.of(
            new ClusterMap.Shard(0, List.of(), null, 0),
            new ClusterMap.Shard(1, List.of(), null, 0));
    var map = new ClusterMap("orders", 1, List.of(), shards, Sharding.equal(1).split(0, 1L << 60));
    for (int i = 0; i < 100; i++) {
      byte[] key = ("key" + i).getBytes(UTF_8);
      assertThat(Topology.of(map).shardOf(key)).isEqualTo(map.shardOf(key));
    }
  }

  @Test
  void detoursAreConnectTo() {
    var pairs = Map.of("node-0:7400", "127.0.0.1:7500");
    var plain = KvClientOptions.to("node-0:7400");
    assertThat(plain.withDetours(pairs))
        .isEqualTo(plain.withConnectTo(pairs))
        .isEqualTo(
            new KvClientOptions(
                plain.endpoints(),
                plain.deadline(),
                plain.attemptTimeout(),
                plain.maxOutstanding(),
                pairs));
    assertThat(plain.withConnectTo(pairs).detours()).isEqualTo(pairs);
  }

  @Test
  void theShortConstructorsLeaveOutWhatCameLater() {
    assertThat(new Keyspace("orders", 1, 2, 3))
        .isEqualTo(new Keyspace("orders", 1, 2, 3, Keyspace.Size.NONE, null, false, null));
    assertThat(new Move.Plan(7, List.of())).isEqualTo(new Move.Plan(7, List.of(), 0));
    assertThat(new NodeStatus("c", "n", "s", "v", true, "r", 1, 2, 3, List.of(), 4, "z", List.of()))
        .isEqualTo(
            new NodeStatus(
                "c", "n", "s", "v", true, "r", 1, 2, 3, List.of(), 4, "z", List.of(), Map.of(),
                List.of(), 0))
        .isEqualTo(
            new NodeStatus(
                "c", "n", "s", "v", true, "r", 1, 2, 3, List.of(), 4, "z", List.of(), Map.of(),
                List.of(), 0, null));
  }
}
