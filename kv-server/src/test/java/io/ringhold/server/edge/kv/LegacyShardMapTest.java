package io.ringhold.server.edge.kv;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.api.v1.ClusterMapResponse;
import io.ringhold.api.v1.MapResponse;
import io.ringhold.ring.KeyHash;
import io.ringhold.ring.Sharding;
import org.junit.jupiter.api.Test;

class LegacyShardMapTest {
  private static ClusterMapResponse map(Sharding sharding) {
    var map = ClusterMapResponse.newBuilder().setCluster("orders").setEpoch(7);
    map.addNodesBuilder().setName("node-0").setAddress("localhost:7000");
    for (int shard = 0; shard < sharding.shards(); shard++) {
      String node = "node-" + shard;
      map.addShardsBuilder().setShard(shard).addReplicas(node).setLeader(node).setTerm(3);
    }
    return sharding.wasSplit() ? map.addAllArcStarts(sharding.starts()).build() : map.build();
  }

  private static Sharding split(Sharding sharding, int shard, int parts, int of) {
    return sharding.split(shard, sharding.arcOf(shard).behind(parts, of));
  }

  @Test
  void withoutSplitsItIsTheClusterMap() {
    ClusterMapResponse map = map(Sharding.equal(12));
    assertThat(LegacyShardMap.of(map).toByteString()).isEqualTo(map.toByteString());
  }

  @Test
  void afterSplitsAClientThatCutsTheRingEvenlyFindsTheLeaderOfEachKey() {
    Sharding sharding = split(split(split(Sharding.equal(1), 0, 1, 3), 1, 1, 2), 0, 1, 2);
    MapResponse map = LegacyShardMap.of(map(sharding));

    assertThat(map.getShardsList())
        .extracting(MapResponse.Shard::getShard)
        .containsExactly(0, 3, 1, 1, 2, 2);
    for (int i = 0; i < 1_000; i++) {
      byte[] key = ("key-" + i).getBytes(UTF_8);
      int arc = (int) Math.unsignedMultiplyHigh(KeyHash.of(key), map.getShardsCount());
      assertThat(map.getShards(arc).getLeader()).isEqualTo("node-" + sharding.shardOf(key));
    }
  }

  @Test
  void whenNoEqualArcsFitItNamesNoLeaders() {
    MapResponse map = LegacyShardMap.of(map(split(Sharding.equal(1), 0, 1, 10_007)));
    assertThat(map.getShardsList())
        .extracting(MapResponse.Shard::getLeader)
        .containsExactly("", "");
  }
}
