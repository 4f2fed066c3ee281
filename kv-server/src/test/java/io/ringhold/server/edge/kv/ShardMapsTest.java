package io.ringhold.server.edge.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.server.edge.NodeWithoutShards;
import io.ringhold.server.node.ServingNode;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ShardMapsTest {
  @Test
  void aNodeGuessesTheLeaderOfAShardThatItDoesNotHold(@TempDir Path root) throws Exception {
    try (var fixture = new NodeWithoutShards(root)) {
      ServingNode node = fixture.serving();
      assertThat(ShardMaps.of(node).getShards(0).getGuessedLeader()).isEqualTo("b");

      node.requests().strong().shards().routes().leaderIs(0, "d");
      assertThat(ShardMaps.of(node).getShards(0).getGuessedLeader()).isEqualTo("d");
      assertThat(ShardMaps.of(node).getShards(0).getTerm()).isZero();
      assertThat(ShardMaps.of(node).getShards(0).getLeader()).isEmpty();
    }
  }
}
