package io.ringhold.backup;

import io.ringhold.api.admin.v1.HistoryPage;
import io.ringhold.api.admin.v1.ShardArc;
import io.ringhold.api.v1.Change;
import io.ringhold.ring.Arc;
import java.util.List;

/// How far the changes of all shards have been read. Pages overlap if two shippers ran, or if they
/// come from both the log and the cluster, but each change is taken once.
final class ChangePosition {
  private final ChangeLogCoverage coverage = new ChangeLogCoverage(Arc.ALL, 0);

  /// Passes over a shard's changes up to this version.
  void skipTo(ShardArc arc, long version) {
    var _ = coverage.take(emptyPage(arc, version));
  }

  /// Whether all changes of a shard up to this version were taken or skipped.
  boolean hasReached(ShardArc arc, long version) {
    skipTo(arc, 0); // the coverage learns of a shard that was split off only from a page
    return coverage.hasTaken(emptyPage(arc, version));
  }

  private static HistoryPage emptyPage(ShardArc arc, long version) {
    return HistoryPage.newBuilder().setArc(arc).setVersion(version).build();
  }

  /// Returns the changes of the page that are new. There are none if the page follows a gap.
  List<Change> take(HistoryPage page) {
    return coverage.take(page);
  }

  /// Returns the time before which no change is still to come, or 0 before the first pages.
  long completeAtMs() {
    return coverage.completeAtMs();
  }
}
