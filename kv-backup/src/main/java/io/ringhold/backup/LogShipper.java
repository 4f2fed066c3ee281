package io.ringhold.backup;

import io.ringhold.api.admin.v1.ClusterResponse;
import io.ringhold.api.admin.v1.HistoryPage;
import io.ringhold.api.backup.v1.Segment;
import io.ringhold.client.KvClientOptions;
import java.io.IOException;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;

/// Copies the changes of a cluster to its repository, so that any moment after a backup can be
/// restored.
public final class LogShipper implements AutoCloseable {
  private final Nodes nodes;
  private final Repository repository;
  private final Consumer<String> warnings;
  private final String clusterId;
  private final String writer = HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextInt());
  private HistoryReader reader;
  private SegmentName last = new SegmentName(0, 0, 0, writer);

  /// @param until the repository has all changes up to this time
  /// @param more the next call has changes to ship at once
  public record Shipped(Instant until, long changes, boolean more) {}

  /// Continues where the log ends. Without a log it begins at the last backup, or else now.
  public LogShipper(KvClientOptions cluster, Repository repository, Consumer<String> warnings)
      throws IOException, InterruptedException {
    this.repository = repository;
    this.warnings = warnings;
    nodes = new Nodes(cluster);
    reader = new HistoryReader(nodes, 0);
    clusterId = nodes.cluster().getClusterId();
    repository.claimFor(clusterId);
    List<SegmentName> log = repository.log();
    if (!log.isEmpty()) {
      last = log.getLast();
      reader.continueAfter(Segment.parseFrom(repository.read(last.toString())));
    } else {
      repository.manifests(Repository.BACKUPS).stream()
          .reduce((_, later) -> later)
          .ifPresent(backup ->
              backup
                  .getCheckpointsList()
                  .forEach(shard -> reader.continueAfter(shard.getArc(), shard.getVersion())));
    }
  }

  /// Ships one segment. After an [IOException], call it again.
  public Shipped ship() throws IOException, InterruptedException {
    Segment.Builder read = read();
    ClusterResponse cluster = nodes.cluster();
    if (!cluster.getClusterId().equals(clusterId)) {
      throw new BackupException(
          "another cluster answers at this address now; it needs its own repository");
    }
    Segment segment =
        read.addAllKeyspaces(cluster.getKeyspacesList())
            .setKeyspacesAtMs(System.currentTimeMillis())
            .build();
    var name =
        new SegmentName(
            Math.max(last.newestAtMs(), HistoryReader.newestAtMs(segment)),
            last.number() + 1,
            HistoryReader.completeAtMs(segment),
            writer);
    repository.write(name.toString(), segment.toByteArray());
    reader.continueAfter(segment);
    last = name;
    return new Shipped(
        Instant.ofEpochMilli(name.completeAtMs() - 1),
        segment.getPagesList().stream().mapToLong(HistoryPage::getChangesCount).sum(),
        HistoryReader.hasMore(segment));
  }

  private Segment.Builder read() throws IOException, InterruptedException {
    try {
      return reader.read(last.completeAtMs());
    } catch (Nodes.HistoryGone _) {
      warnings.accept(
          "the log has a gap, because the cluster no longer has the changes that come next. It continues from now. Later moments can be restored only after a new backup: run kv backup create");
      reader = new HistoryReader(nodes, 0);
      return reader.read(0);
    }
  }

  @Override
  public void close() {
    nodes.close();
  }
}
