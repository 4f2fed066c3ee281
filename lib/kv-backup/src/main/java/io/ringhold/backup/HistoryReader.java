package io.ringhold.backup;

import io.grpc.Status;
import io.ringhold.api.admin.v1.AdminGrpc;
import io.ringhold.api.admin.v1.HistoryPage;
import io.ringhold.api.admin.v1.ReadHistoryRequest;
import io.ringhold.api.admin.v1.ShardArc;
import io.ringhold.api.backup.v1.Segment;
import io.ringhold.api.v1.Change;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Reads the change history of all shards from the cluster, one segment of the log at a time.
final class HistoryReader {
  private static final int SEGMENT_BYTES = 16 << 20;

  /// After this long a segment gets no more pages, so that it is read within one call's deadline.
  private static final Duration READING_MAX = Duration.ofSeconds(3);

  private final AdminRpcClient nodes;
  private final long recordMs;

  /// The version after which each shard is read next, by the shard's first hash. A shard that was
  /// split off since has no entry yet, and uses that of its parent.
  private final NavigableMap<Long, Long> versionByStart = new TreeMap<>(Long::compareUnsigned);

  /// Creates a reader of the changes from now on, unless [#continueAfter] sets earlier positions.
  ///
  /// @param recordMs how long shards keep a change history after each read; 0 for their maximum
  HistoryReader(AdminRpcClient nodes, long recordMs) {
    this.nodes = nodes;
    this.recordMs = recordMs;
  }

  void continueAfter(ShardArc arc, long version) {
    versionByStart.put(arc.getStart(), version);
  }

  void continueAfter(Segment segment) {
    segment.getPagesList().forEach(page -> continueAfter(page.getArc(), page.getVersion()));
  }

  /// Reads the next changes of all shards. Only [#continueAfter] advances the read position.
  /// `archivedAtMs` tells the nodes, for a metric, up to when the changes are archived.
  Segment.Builder read(long archivedAtMs) throws IOException, InterruptedException {
    return nodes.ask(node -> {
      List<ShardArc> arcs = AdminRpcClient.arcs(node);
      if (arcs.size() < versionByStart.size()) {
        throw Status.UNAVAILABLE
            .withDescription("it has not heard of a split yet")
            .asRuntimeException();
      }
      var segment = Segment.newBuilder();
      for (ShardArc arc : arcs) {
        var request =
            ReadHistoryRequest.newBuilder()
                .setArc(arc)
                .setRecordMs(recordMs)
                .setAdvanceTime(true)
                .setArchivedAtMs(archivedAtMs);
        Optional.ofNullable(versionByStart.floorEntry(arc.getStart()))
            .map(Map.Entry::getValue)
            .ifPresent(request::setAfterVersion);
        segment.addAllPages(pages(node, request, arcs.size()));
      }
      return segment;
    });
  }

  private static List<HistoryPage> pages(
      AdminGrpc.AdminBlockingStub node, ReadHistoryRequest.Builder request, int shards) {
    List<HistoryPage> pages = new ArrayList<>();
    long began = System.nanoTime();
    long bytes = 0;
    do {
      pages.add(node.readHistory(request.build()));
      bytes += pages.getLast().getSerializedSize();
      request.setAfterVersion(pages.getLast().getVersion()).setAdvanceTime(false);
    } while (pages.getLast().getMore()
        && bytes < SEGMENT_BYTES / shards
        && System.nanoTime() - began < READING_MAX.toNanos() / shards);
    return pages;
  }

  /// Returns the time before which all changes are in this segment or an earlier one.
  static long completeAtMs(Segment segment) {
    return lastPages(segment).mapToLong(HistoryPage::getCompleteAtMs).min().orElseThrow();
  }

  /// Returns the latest time in the segment: a write's time, or a page's `completeAtMs`.
  static long newestAtMs(Segment segment) {
    return segment.getPagesList().stream()
        .flatMap(page ->
            Stream.concat(
                Stream.of(page.getCompleteAtMs()),
                page.getChangesList().stream().map(Change::getWrittenAtMs)))
        .reduce(0L, Math::max);
  }

  static boolean hasMore(Segment segment) {
    return lastPages(segment).anyMatch(HistoryPage::getMore);
  }

  private static Stream<HistoryPage> lastPages(Segment segment) {
    return segment.getPagesList().stream()
        .collect(Collectors.toMap(HistoryPage::getArc, page -> page, (_, later) -> later))
        .values()
        .stream();
  }
}
