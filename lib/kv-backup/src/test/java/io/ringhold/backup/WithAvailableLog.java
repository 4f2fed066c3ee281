package io.ringhold.backup;

import static io.ringhold.backup.FakeAvailableNode.CARTS;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.ringhold.api.admin.v1.ClusterResponse;
import io.ringhold.api.backup.v1.Manifest;
import io.ringhold.api.backup.v1.Segment;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/// Backs up, follows and restores an AVAILABLE keyspace, without any STRONG shard.
abstract class WithAvailableLog extends WithFakeCluster {
  static final long PAUSE_MS = 5_000;
  static final long DELAY_MS = SavedAvailable.DELAY.toMillis();

  final List<Segment> log = new ArrayList<>();
  FakeAvailableNode node;
  private AdminRpcClient nodes;

  record Restored(
      Map<String, String> keys, boolean exists, boolean isComplete, long completeAtMs) {}

  interface Step {
    void run(AvailableCopy copy, Manifest.Builder manifest) throws Exception;
  }

  @BeforeEach
  void startNode() throws IOException {
    log.clear();
    node = new FakeAvailableNode(nowMs);
    nodes = new AdminRpcClient(node.options());
  }

  @AfterEach
  void stopNode() {
    nodes.close();
    node.close();
  }

  Manifest copy() throws Exception {
    return copy((_, _) -> {});
  }

  /// @param checkpoints runs between the scan and the backup's moment
  Manifest copy(Step checkpoints) throws Exception {
    String folder = "parts/" + nowMs.incrementAndGet() + ".";
    var manifest = Manifest.newBuilder();
    var target =
        new AvailableCopy.Target() {
          @Override
          public BackupThrottle throttle(ClusterResponse cluster) throws InterruptedException {
            return new BackupThrottle(new BackupRate.Fixed(0), () -> BackupThrottle.Served.NONE);
          }

          @Override
          public String writePart(String suffix, byte[] content) throws IOException {
            repository.write(folder + suffix, content);
            return folder + suffix;
          }
        };
    var copy = new AvailableCopy(nodes, manifest, target, _ -> {});
    copy.scan(node.cluster());
    checkpoints.run(copy, manifest);
    manifest.setTakenAtMs(nowMs.incrementAndGet());
    manifest.addAllKeyspaces(node.cluster().getKeyspacesList());
    copy.finish();
    return manifest.build();
  }

  /// Returns a reader that continues after the last segment, if there is one.
  AvailableLog follower() {
    var follower = new AvailableLog(nodes, repository);
    if (!log.isEmpty()) {
      follower.continueAfter(log.getLast());
    }
    return follower;
  }

  AvailableLog followerAfter(Manifest backup) {
    var follower = new AvailableLog(nodes, repository);
    follower.continueAfter(backup);
    return follower;
  }

  AvailableLog.Read follow(AvailableLog follower) throws InterruptedException {
    AvailableLog.Read read = follower.read(node.cluster());
    store(follower, read);
    return read;
  }

  void store(AvailableLog follower, AvailableLog.Read read) {
    log.add(segment().setAvailable(read.changes()).build());
    follower.continueAfter(log.getLast());
  }

  /// Returns a segment as 0.3.0 writes it.
  Segment.Builder segment() {
    var segment = Segment.newBuilder().addAllKeyspaces(node.cluster().getKeyspacesList());
    segment.addPagesBuilder().setCompleteAtMs(nowMs.incrementAndGet());
    return segment.setKeyspacesAtMs(nowMs.get());
  }

  Restored restore(Manifest backup) throws Exception {
    return restore(backup, nowMs.get());
  }

  Restored restore(Manifest backup, long atMs) throws Exception {
    try (var scratch = new ScratchEngine(directory)) {
      var saved =
          new SavedAvailable(repository, backup, atMs, Restore.Selection.ALL, scratch, _ -> {});
      for (Segment segment : log) {
        if (segment.getKeyspacesAtMs() >= backup.getTakenAtMs()) {
          saved.take(segment);
        }
      }
      Map<String, String> keys = new LinkedHashMap<>();
      saved.forEach(
          CARTS, "", put -> keys.put(new String(put.key(), UTF_8), new String(put.value(), UTF_8)));
      return new Restored(
          keys, saved.has(CARTS), saved.isComplete(CARTS), saved.completeAtMs(CARTS));
    }
  }
}
