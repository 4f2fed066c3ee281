package io.ringhold.server.edge.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.api.admin.v1.Amount;
import io.ringhold.api.admin.v1.ShardCount;
import io.ringhold.ring.Arc;
import io.ringhold.ring.Sharding;
import io.ringhold.server.cluster.Keyspace;
import java.util.List;
import org.junit.jupiter.api.Test;

class KeyspaceTotalsTest {
  private static final Sharding TWO = Sharding.equal(2);
  private static final ShardCount FIRST = count(0, TWO.arcOf(0), 5);
  private static final ShardCount SECOND = count(1, TWO.arcOf(1), 7);

  private static ShardCount count(int shard, Arc arc, long keys) {
    var count = ShardCount.newBuilder().setKeyspaceId(1);
    count.getArcBuilder().setShard(shard).setStart(arc.start()).setEnd(arc.end());
    count.getAmountBuilder().setKeys(keys).setAccuracy(Amount.Accuracy.EXACT);
    return count.build();
  }

  private static String total(ShardCount... counts) {
    var keyspaces =
        List.of(new Keyspace("kept", 1, 9, 9, false), new Keyspace("dropped", 2, 9, 9, true));
    Amount total = KeyspaceTotals.of(keyspaces, TWO, List.of(counts)).getTotal();
    return total.getAccuracy() + " " + total.getKeys();
  }

  @Test
  void onlyAllShardsMakeAnExactSum() {
    assertThat(total(FIRST, SECOND)).isEqualTo("EXACT 12");
    assertThat(total(FIRST)).isEqualTo("PARTIAL 5");
  }

  @Test
  void noKeyCountsTwiceAfterAnElectionOrASplit() {
    assertThat(total(FIRST, FIRST, SECOND)).isEqualTo("ESTIMATE 12");
    assertThat(total(count(0, Arc.ALL, 12), SECOND)).isEqualTo("PARTIAL 7");
  }
}
