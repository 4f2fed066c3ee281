package io.ringhold.backup;

import com.google.protobuf.ByteString;
import io.ringhold.api.admin.v1.ClusterResponse;
import io.ringhold.api.admin.v1.Keyspace;
import io.ringhold.api.backup.v1.AvailableScan;
import io.ringhold.api.backup.v1.Manifest;
import io.ringhold.api.backup.v1.ScanPart;
import io.ringhold.client.Entry;
import io.ringhold.client.KvClient;
import io.ringhold.client.KvException;
import io.ringhold.client.Scan;
import io.ringhold.client.ScanRange;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// Copies the AVAILABLE keyspaces into one backup.
final class AvailableCopy {
  private static final int ATTEMPTS = 3;
  private static final int PART_BYTES = 4 << 20;
  private static final Duration PAGE_TIMEOUT_MAX = Duration.ofSeconds(20);

  private final AdminRpcClient nodes;
  private final Manifest.Builder manifest;
  private final Target target;
  private final Consumer<String> progress;

  /// The backup that gets the copy.
  interface Target {
    /// Returns a fresh throttle. An old one would count the backup's own scans as client latency.
    BackupThrottle throttle(ClusterResponse cluster) throws InterruptedException;

    /// Stores an object of the backup, and returns its full name.
    String writePart(String suffix, byte[] content) throws IOException;
  }

  AvailableCopy(
      AdminRpcClient nodes, Manifest.Builder manifest, Target target, Consumer<String> progress) {
    this.nodes = nodes;
    this.manifest = manifest;
    this.target = target;
    this.progress = progress;
  }

  /// Copies the AVAILABLE keyspaces, and tries each unreadable one three times before leaving it
  /// out. It retries here because running the command again would create a second backup.
  void scan(ClusterResponse cluster) throws IOException, InterruptedException {
    for (int attempt = 1; attempt <= ATTEMPTS; attempt++) {
      for (Keyspace keyspace : cluster.getKeyspacesList()) {
        if (SavedAvailable.lacks(manifest.build(), keyspace)) {
          scan(keyspace, target.throttle(cluster)).ifPresent(manifest::addScans);
        }
      }
    }
  }

  /// Copies an AVAILABLE keyspace by a client's scan, because no single replica has all writes.
  /// Returns empty if too few replicas answer, so that the other keyspaces are still backed up.
  private Optional<AvailableScan> scan(Keyspace keyspace, BackupThrottle throttle)
      throws IOException, InterruptedException {
    var saved = AvailableScan.newBuilder().setKeyspaceId(keyspace.getId());
    Duration timeout =
        Collections.min(List.of(nodes.options.deadline().multipliedBy(2), PAGE_TIMEOUT_MAX));
    try (var client =
            KvClient.connect(nodes.options.withDeadline(timeout)).inCluster(nodes.clusterId());
        Scan scan = client.scan(keyspace.getName(), ScanRange.all())) {
      while (scan.hasNext()) {
        progress.accept(
            "keyspace %s: copying part %d"
                .formatted(keyspace.getName(), saved.getPartsCount() + 1));
        String suffix = "keyspace-%d-%d".formatted(keyspace.getId(), saved.getPartsCount());
        throttle.run(
            0,
            () -> {
              byte[] part = nextPart(scan).toByteArray();
              saved
                  .addParts(target.writePart(suffix, part))
                  .setBytes(saved.getBytes() + part.length);
              return part.length;
            });
      }
    } catch (KvException e) {
      if (e.kind() == KvException.Kind.UNAVAILABLE) {
        progress.accept(
            "keyspace %s could not be read: %s".formatted(keyspace.getName(), e.getMessage()));
        return Optional.empty();
      }
      throw new IOException(e.getMessage(), e);
    }
    return Optional.of(saved.build());
  }

  private static ScanPart nextPart(Scan scan) {
    var part = ScanPart.newBuilder();
    for (long bytes = 0; bytes < PART_BYTES && scan.hasNext(); ) {
      Entry entry = scan.next();
      var saved =
          ScanPart.Entry.newBuilder()
              .setKey(ByteString.copyFrom(entry.key()))
              .addAllValues(entry.values().stream().map(ByteString::copyFrom).toList())
              .build();
      part.addEntries(saved);
      bytes += saved.getSerializedSize();
    }
    return part.build();
  }
}
