package io.ringhold.server.membership;

import io.ringhold.server.disk.DiskHistory;
import io.ringhold.server.disk.DiskMarks;
import io.ringhold.server.disk.DiskRollbackMarker;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/// Detects that this node's disk was rolled back, for example to a volume snapshot, by comparing
/// its [DiskHistory] with what the peers remember. The node takes part in Raft only with peers that
/// it has compared with since its start. No method blocks.
public final class DiskRollbackDetector {
  /// What one node tells another about both their disks.
  ///
  /// @param from the store id of the sender
  /// @param to the store id of the receiver
  /// @param history the history of the sender's disk
  /// @param remembered the last mark of the receiver's disk that the sender knows
  public record Report(
      String from, String to, DiskHistory history, Optional<DiskHistory.Mark> remembered) {}

  private final String storeId;
  private final DiskMarks marks;
  private final Set<String> compared = ConcurrentHashMap.newKeySet();
  private final CompletableFuture<DiskRollbackMarker> finding = new CompletableFuture<>();

  public DiskRollbackDetector(String storeId, DiskMarks marks) {
    this.storeId = storeId;
    this.marks = marks;
  }

  public Report reportFor(String peerStoreId) {
    return new Report(storeId, peerStoreId, marks.history(), marks.lastOf(peerStoreId));
  }

  /// Records a rollback of this disk if the peer, whose node name is `sender`, remembers a progress
  /// mark that this disk lacks. Also remembers the peer's marks. Ignores reports for other disks.
  public void compare(String sender, Report report) {
    if (!report.to().equals(storeId)) {
      return;
    }
    report
        .remembered()
        .filter(mark -> !marks.history().contains(mark))
        .ifPresent(lost -> finding.complete(DiskRollbackMarker.of(sender, lost)));
    marks.remember(report.from(), report.history());
    compared.add(report.from());
  }

  /// Whether this disk may take part in Raft with the peer: they have compared their progress marks
  /// since this node started, and no peer has shown that this disk was rolled back.
  public boolean isClearedBy(String peerStoreId) {
    return compared.contains(peerStoreId) && !finding.isDone();
  }

  /// Whether this disk may confirm the term of a group's leader. The request names no sender, so
  /// this disk and the voters that have checked it for a rollback must be a majority. For a replica
  /// that is not among the voters yet, a check by any node will do.
  public boolean isClearedAmong(List<String> voters) {
    int cleared = 1;
    for (String voter : voters) {
      cleared += compared.contains(voter) ? 1 : 0;
    }
    return !finding.isDone()
        && (voters.contains(storeId) ? 2 * cleared > voters.size() : !compared.isEmpty());
  }

  public CompletableFuture<DiskRollbackMarker> finding() {
    return finding;
  }
}
