package io.ringhold.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.ringhold.api.admin.v1.HistoryPage;
import io.ringhold.api.admin.v1.ShardArc;
import io.ringhold.api.v1.Change;
import io.ringhold.ring.Arc;
import java.util.List;
import org.junit.jupiter.api.Test;

class ChangeLogCoverageTest {
  private static final byte[] KEY = {0, 0, 0, 1, 'k'};
  private static final Arc LOWER = Arc.ALL.before(ChangeLogCoverage.hash(KEY));
  private static final Arc UPPER = Arc.ALL.from(ChangeLogCoverage.hash(KEY));

  private final ChangeLogCoverage coverage = new ChangeLogCoverage(Arc.ALL, 2);

  /// The time of a page is ten times its version.
  private List<Long> take(Arc arc, long after, long version) {
    var page =
        HistoryPage.newBuilder()
            .setArc(ShardArc.newBuilder().setStart(arc.start()).setEnd(arc.end()))
            .setAfterVersion(after)
            .setVersion(version)
            .setCompleteAtMs(10 * version);
    for (long next = after + 1; next <= version && arc.covers(UPPER); next++) {
      page.addChangesBuilder().setKey(ByteString.copyFrom(KEY)).setVersion(next);
    }
    return coverage.take(page.build()).stream().map(Change::getVersion).toList();
  }

  @Test
  void overlappingPagesGiveEachChangeOnce() {
    assertThat(take(Arc.ALL, 0, 4)).containsExactly(3L, 4L);
    assertThat(take(Arc.ALL, 1, 3)).isEmpty();
    assertThat(take(Arc.ALL, 3, 5)).containsExactly(5L);
  }

  @Test
  void nothingAfterAGapIsTaken() {
    take(Arc.ALL, 2, 3);
    assertThat(take(Arc.ALL, 4, 6)).isEmpty();
    assertThat(coverage.completeAtMs()).isEqualTo(30);
  }

  @Test
  void afterASplitBothHalvesAreNeeded() {
    take(Arc.ALL, 2, 3);
    take(LOWER, 3, 9);
    assertThat(coverage.completeAtMs()).isEqualTo(30);
    assertThat(take(UPPER, 3, 5)).containsExactly(4L, 5L);
    assertThat(coverage.completeAtMs()).isEqualTo(50);
  }
}
