package io.ringhold.server.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.server.cluster.AccessCommands;
import io.ringhold.server.cluster.ClusterDecision;
import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.cluster.KeyspaceSize;
import io.ringhold.server.cluster.States;
import io.ringhold.server.membership.CatalogHistory.Period;
import io.ringhold.server.shard.Operation;
import io.ringhold.server.shard.QueryResult;
import io.ringhold.server.shard.Receipt;
import java.util.List;
import org.junit.jupiter.api.Test;

class CatalogHistoryTest {
  private final ClusterState first = States.even(3, 1);
  private final ClusterState second = withUser(first, "ada");
  private final ClusterState third = withUser(second, "bob");

  private static ClusterState withUser(ClusterState state, String name) {
    return ((ClusterDecision.Accepted) AccessCommands.on(state).setUser(name, List.of())).next();
  }

  private static QueryResult.Row row(ClusterState replaced, ClusterState next, long atMs) {
    var put = (Operation.Put) CatalogHistory.row(replaced, next, atMs).orElseThrow();
    assertThat(CatalogHistory.query(replaced.epoch(), next).range().from()).isEqualTo(put.key());
    return new QueryResult.Row(put.key(), put.value(), 1, 0, false);
  }

  private List<Period> periods(long firstChangeAtMs, long secondChangeAtMs, boolean more) {
    var rows = List.of(row(first, second, firstChangeAtMs), row(second, third, secondChangeAtMs));
    return CatalogHistory.periods(
        new QueryResult.Page(new Receipt(0, 1, 1), rows, more), third, 300);
  }

  @Test
  void eachCatalogAppliesUntilTheNextChange() {
    assertThat(periods(100, 200, false))
        .containsExactly(
            new Period(99, 99, first), new Period(100, 199, second), new Period(200, 300, third));
  }

  @Test
  void thePresentCatalogClaimsNoTimeOfRowsThatWereNotRead() {
    assertThat(periods(100, 200, true)).last().isEqualTo(new Period(300, 300, third));
  }

  @Test
  void aClockThatIsBehindDoesNotReorderChanges() {
    assertThat(periods(100, 50, false)).last().isEqualTo(new Period(100, 300, third));
  }

  @Test
  void onlyAChangeOfTheCatalogIsStoredAndOnlyOnceAllNodesDoThat() {
    assertThat(CatalogHistory.row(first, States.withQuota(first, new KeyspaceSize(1, 1)), 1))
        .isPresent();
    assertThat(CatalogHistory.row(first, States.withMove(first, "n0", "n1"), 1)).isEmpty();
    assertThat(CatalogHistory.row(first.withFeatureLevel(12), second, 1)).isEmpty();
  }
}
