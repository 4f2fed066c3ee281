package io.ringhold.backup;

import com.google.protobuf.ByteString;
import io.ringhold.api.admin.v1.ClusterResponse;
import io.ringhold.api.admin.v1.Keyspace;
import io.ringhold.api.backup.v1.AvailableScan;
import io.ringhold.api.backup.v1.Manifest;
import io.ringhold.api.backup.v1.ScanPart;
import io.ringhold.backup.ScanPartReader.Result;
import io.ringhold.client.Entry;
import io.ringhold.client.KvClient;
import io.ringhold.client.KvException;
import io.ringhold.client.Scan;
import io.ringhold.client.ScanRange;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Copies the AVAILABLE keyspaces into one backup: first all keys, then those that have changed
/// meanwhile (ADR 60).
final class AvailableCopy {
  private static final int ATTEMPTS = 3;
  private static final int PART_BYTES = 4 << 20;
  private static final Duration PAGE_TIMEOUT_MAX = Duration.ofSeconds(20);

  /// An older copy is brought up to date, so that it is within the delay at the backup's moment.
  private static final Duration AGE_MAX = Duration.ofSeconds(10);

  private final AdminRpcClient nodes;
  private final Manifest.Builder manifest;
  private final Target target;
  private final Consumer<String> progress;

  /// The keyspaces whose changes the nodes list, each with the index of its scan in the manifest.
  private final Map<Keyspace, Integer> listed = new LinkedHashMap<>();

  private boolean isPastMoment;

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
    Map<Keyspace, AvailableScan.Builder> missing = new LinkedHashMap<>();
    for (Keyspace keyspace : cluster.getKeyspacesList()) {
      if (keyspace.hasAvailable()) {
        int id = keyspace.getId();
        missing.put(
            keyspace,
            AvailableScan.newBuilder().setKeyspaceId(id).setLast(ScanPartReader.beforeAllKeys(id)));
      }
    }
    for (int attempt = 1; attempt <= ATTEMPTS; attempt++) {
      for (var one : List.copyOf(missing.entrySet())) {
        Keyspace keyspace = one.getKey();
        BackupThrottle throttle = target.throttle(cluster);
        Result result =
            ScanPartReader.isSupportedBy(cluster)
                ? pass(keyspace, one.getValue(), throttle)
                : Result.UNSUPPORTED;
        if (result == Result.DONE) {
          manifest.addScans(one.getValue());
          listed.put(keyspace, manifest.getScansCount() - 1);
          missing.remove(keyspace);
        } else if ((result == Result.UNSUPPORTED || attempt == ATTEMPTS)
            && scanAsClient(keyspace, throttle).orElse(null) instanceof AvailableScan scan) {
          manifest.addScans(scan.toBuilder().setIncomplete(result != Result.UNSUPPORTED));
          missing.remove(keyspace);
        }
      }
    }
    // Each round reads what was written during the one before. That ends if the rounds get shorter.
    for (long beforeMs = Long.MAX_VALUE; ageMs(0) > AGE_MAX.toMillis() && ageMs(0) < beforeMs; ) {
      beforeMs = ageMs(0) * 3 / 4;
      passAll();
    }
  }

  /// Reads what has changed, if the copy has become old. Call it before each checkpoint.
  void catchUp() throws IOException, InterruptedException {
    if (ageMs(manifest.getTakenAtMs()) > AGE_MAX.toMillis()) {
      passAll();
    }
  }

  /// Adds what has changed up to the backup's moment, so that the log from that moment on is all
  /// that a restore needs besides the backup.
  void finish() throws IOException, InterruptedException {
    isPastMoment = true;
    long momentMs = manifest.getTakenAtMs();
    for (var one : listed.entrySet()) {
      AvailableScan.Builder scan = manifest.getScansBuilder(one.getValue());
      long completeAtMs = scan.getLast().getCompleteAtMs();
      ScanPart before = scan.getLast();
      // A pass that has failed halfway began before the moment, so its end would prove nothing.
      boolean hasFailed =
          before.getPositionsList().stream().anyMatch(position -> position.getPassCount() > 0);
      boolean isDone = !hasFailed && pass(one.getKey(), scan, null) == Result.DONE;
      // A restore to the moment cannot use these last entries, as they may be newer than it.
      boolean hasChanged = lastWithEntries(scan.getLast()) != lastWithEntries(before);
      scan.setIncomplete(
          !isDone || (hasChanged && !SavedAvailable.isWithinDelay(completeAtMs, momentMs)));
    }
  }

  private static long lastWithEntries(ScanPart part) {
    return part.getId() != 0 ? part.getId() : part.getPreviousId();
  }

  /// Returns how much older the oldest copy is than `nowMs`, or than the last read if that is
  /// later.
  private long ageMs(long nowMs) {
    List<ScanPart> parts =
        listed.values().stream().map(index -> manifest.getScans(index).getLast()).toList();
    long latestMs = parts.stream().mapToLong(ScanPart::getReadAtMs).reduce(nowMs, Math::max);
    return latestMs - parts.stream().mapToLong(ScanPart::getCompleteAtMs).min().orElse(latestMs);
  }

  private void passAll() throws IOException, InterruptedException {
    for (var one : listed.entrySet()) {
      var _ = pass(one.getKey(), manifest.getScansBuilder(one.getValue()), null);
    }
  }

  /// Stores the keys that have changed since the scan's last part, until each shard has ended a
  /// pass.
  ///
  /// @param throttle null for full speed, without which a pass might never catch up with the writes
  private Result pass(
      Keyspace keyspace, AvailableScan.Builder scan, @Nullable BackupThrottle throttle)
      throws IOException, InterruptedException {
    int shards = keyspace.getAvailable().getShardsCount();
    for (int shard = 0; shard < shards; ) {
      progress.accept(
          "keyspace %s: copying part %d".formatted(keyspace.getName(), scan.getPartsCount() + 1));
      var reader = new ScanPartReader(nodes, scan.getLast(), true);
      try {
        Result result = reader.begin(shards);
        while (isRead(result) && shard < shards && reader.bytes() < PART_BYTES) {
          result = reader.read(shard);
          shard += result == Result.DONE ? 1 : 0;
        }
        if (!isRead(result)) {
          return result;
        }
      } catch (IOException e) {
        noteUnreadable(keyspace, e);
        return Result.TOO_FEW_REPLICAS;
      }
      ScanPart.Builder part = reader.build().toBuilder();
      if (isPastMoment && shard == shards) {
        // The pass began after the moment, even if the clock of its node is a little behind.
        part.setCompleteAtMs(Math.max(part.getCompleteAtMs(), manifest.getTakenAtMs()));
      }
      // For the same reason, the order of the calls says that a part is older than the moment.
      ScanPart stored = (isPastMoment ? part : part.clone().clearReadAtMs()).build();
      if (throttle == null) {
        var _ = write(scan, stored);
      } else {
        throttle.run(0, () -> write(scan, stored));
      }
      scan.setLast(part.clearEntries());
    }
    return Result.DONE;
  }

  private static boolean isRead(Result result) {
    return result == Result.MORE || result == Result.DONE;
  }

  /// Stores the next part of a scan, and returns its size.
  private long write(AvailableScan.Builder scan, ScanPart part) throws IOException {
    byte[] content = part.toByteArray();
    String suffix = "keyspace-%d-%d".formatted(scan.getKeyspaceId(), scan.getPartsCount());
    scan.addParts(target.writePart(suffix, content)).setBytes(scan.getBytes() + content.length);
    return content.length;
  }

  private void noteUnreadable(Keyspace keyspace, Exception cause) {
    progress.accept(
        "keyspace %s could not be read: %s".formatted(keyspace.getName(), cause.getMessage()));
  }

  /// Copies a keyspace whose changes cannot be listed. That needs only R replicas of any release.
  /// Returns empty if too few replicas answer, so that the other keyspaces are still backed up.
  private Optional<AvailableScan> scanAsClient(Keyspace keyspace, BackupThrottle throttle)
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
        throttle.run(0, () -> write(saved, nextPart(scan)));
      }
    } catch (KvException e) {
      if (e.kind() == KvException.Kind.UNAVAILABLE) {
        noteUnreadable(keyspace, e);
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
