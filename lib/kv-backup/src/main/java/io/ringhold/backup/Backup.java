package io.ringhold.backup;

import io.grpc.Context;
import io.ringhold.api.admin.v1.AccessRequest;
import io.ringhold.api.admin.v1.AccessResponse;
import io.ringhold.api.admin.v1.ClusterResponse;
import io.ringhold.api.admin.v1.HistoryPage;
import io.ringhold.api.admin.v1.Keyspace;
import io.ringhold.api.backup.v1.Manifest;
import io.ringhold.api.backup.v1.Segment;
import io.ringhold.client.KvClientOptions;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/// Makes one backup. Its manifest is written last, so an unfinished backup is never listed. The
/// next attempt reuses the tables that it has uploaded.
public final class Backup implements AvailableCopy.Target {
  private static final int ATTEMPTS = 3;
  private static final Duration PAUSE_MAX = Duration.ofMillis(500);

  /// How long shards keep their change history for a backup, plus [#RECORD_PER_SHARD] per shard.
  private static final Duration RECORD = Duration.ofSeconds(30);

  private static final Duration RECORD_PER_SHARD = Duration.ofSeconds(5);

  /// How often a backup's digests cover all keys instead of only those written since the previous
  /// backup, so that a bad table is not reused for ever unnoticed.
  private static final Duration WHOLE_DIGESTS_EVERY = Duration.ofDays(7);

  private final AdminRpcClient nodes;
  private final Repository repository;
  private final BackupRate rate;
  private final Consumer<String> progress;
  private final UnfinishedBackup unfinished;
  private final Manifest.Builder manifest = Manifest.newBuilder();
  private final Map<String, Integer> partBytes = new ConcurrentHashMap<>();

  private Backup(
      AdminRpcClient nodes,
      Repository repository,
      UnfinishedBackup unfinished,
      BackupRate rate,
      Consumer<String> progress) {
    this.nodes = nodes;
    this.repository = repository;
    this.unfinished = unfinished;
    this.rate = rate;
    this.progress = progress;
  }

  /// Makes a backup with every write acknowledged before this call. For an AVAILABLE keyspace this
  /// holds only if R + W > N and the keyspace is not in [Repository.Summary#leftOut].
  public static Repository.Summary create(
      KvClientOptions cluster, Repository repository, BackupRate rate, Consumer<String> progress)
      throws IOException, InterruptedException {
    return finish(new UnfinishedBackup(repository), cluster, repository, rate, progress);
  }

  static Repository.Summary finish(
      UnfinishedBackup unfinished,
      KvClientOptions cluster,
      Repository repository,
      BackupRate rate,
      Consumer<String> progress)
      throws IOException, InterruptedException {
    for (int attempt = 1; ; attempt++) {
      Context.CancellableContext calls = Context.current().withCancellation();
      Context before = calls.attach();
      try (var nodes = new AdminRpcClient(cluster)) {
        return new Backup(nodes, repository, unfinished, rate, progress).run(attempt == ATTEMPTS);
      } catch (IOException e) {
        if (attempt == ATTEMPTS) {
          throw new IOException(
              "the backup was not finished; earlier ones are not affected. Run it again to continue. The cause: "
                  + e.getMessage(),
              e);
        }
        progress.accept("trying again: " + e.getMessage());
      } finally {
        calls.detachAndCancel(before, null);
      }
    }
  }

  private Repository.Summary run(boolean isLastAttempt) throws IOException, InterruptedException {
    ClusterResponse first = nodes.cluster();
    repository.claimFor(first.getClusterId());
    repository.repairKeys();
    manifest.setId(unfinished.nextId()).setClusterId(first.getClusterId());
    try (var _ = unfinished.begin()) {
      return copy(first, isLastAttempt);
    }
  }

  private Repository.Summary copy(ClusterResponse first, boolean isLastAttempt)
      throws IOException, InterruptedException {
    unfinished.protect(manifest.clone().setTakenAtMs(repository.clock.millis()).build());
    // Before the checkpoints, so that nothing in the backup is newer than its moment.
    var available = new AvailableCopy(nodes, manifest, this, progress);
    available.scan(first);
    var reuse = new TableReuse(repository);
    List<HeldCheckpoint> shards = fixMoment(first, reuse, available, isLastAttempt);
    available.finish();
    reuse.chooseNames(manifest);
    unfinished.protect(manifest.build());
    reuse.requireHolders();
    new CheckpointUploader(repository, reuse, throttle(nodes.cluster()), progress)
        .run(
            nodes,
            shards,
            manifest,
            shard -> unfinished.failedSources.add(Map.entry(shard.shard(), shard.node())));
    Manifest whole = manifest.addAllStamps(reuse.stamps(manifest.build(), partBytes)).build();
    repository.claimFor(first.getClusterId());
    unfinished.commit(whole);
    return Repository.Summary.of(whole);
  }

  /// Opens a checkpoint of each shard, and stores what brings them all to one moment.
  private List<HeldCheckpoint> fixMoment(
      ClusterResponse first, TableReuse reuse, AvailableCopy available, boolean isLastAttempt)
      throws IOException, InterruptedException {
    Manifest previous = reuse.previous();
    long nowMs = repository.clock.millis();
    boolean digestsAll =
        reuse.isPreviousInDoubt()
            || Math.abs(nowMs - previous.getWholeDigestsAtMs()) >= WHOLE_DIGESTS_EVERY.toMillis();
    manifest.setWholeDigestsAtMs(digestsAll ? nowMs : previous.getWholeDigestsAtMs());
    ClusterResponse cluster = nodes.cluster();
    var history =
        new HistoryReader(
            nodes, RECORD.plus(RECORD_PER_SHARD.multipliedBy(cluster.getShardsCount())).toMillis());
    List<HeldCheckpoint> shards = new ArrayList<>();
    for (HistoryPage start : history.read(0).getPagesList()) {
      available.catchUp();
      var shard =
          HeldCheckpoint.open(
              nodes, cluster, start.getArc(), previous, digestsAll, unfinished.failedSources);
      shards.add(shard);
      history.continueAfter(start.getArc(), shard.checkpoint().getVersion());
      manifest
          .addCheckpoints(shard.checkpoint())
          .addSources(shard.node())
          .setTakenAtMs(Math.max(manifest.getTakenAtMs(), shard.checkpoint().getDigestAtMs()));
    }
    manifest.addAllKeyspaces(nodes.cluster().getKeyspacesList());
    requireNoneDropped(cluster.getKeyspacesList());
    // The scans may have read the keys of a restore that has finished since.
    requireNoneDropped(first.getKeyspacesList().stream().filter(RestoreMarker::is).toList());
    if (!isLastAttempt) {
      requireNoNewAvailable(first.getKeyspacesList());
    }
    manifest.setAccess(
        nodes.<AccessResponse>ask(admin -> admin.access(AccessRequest.getDefaultInstance())));
    unfinished.protect(manifest.build()); // A new log can begin at these checkpoints.
    align(history);
    return shards;
  }

  @Override
  public BackupThrottle throttle(ClusterResponse cluster) throws InterruptedException {
    return new BackupThrottle(rate, new ClientLatencyProbe(nodes, cluster));
  }

  /// Throws if the manifest lacks a keyspace of `before`. Such a keyspace was dropped during the
  /// backup, and may still have existed at the backup's point in time.
  private void requireNoneDropped(List<Keyspace> before) throws IOException {
    for (Keyspace keyspace : before) {
      if (manifest.getKeyspacesList().stream().noneMatch(now -> now.getId() == keyspace.getId())) {
        throw new IOException("keyspace %s has just been dropped".formatted(keyspace.getName()));
      }
    }
  }

  /// Throws if the manifest has an AVAILABLE keyspace that `before` lacks, so a retry copies it.
  private void requireNoNewAvailable(List<Keyspace> before) throws IOException {
    for (Keyspace keyspace : manifest.getKeyspacesList()) {
      if (keyspace.hasAvailable()
          && before.stream().noneMatch(old -> old.getId() == keyspace.getId())) {
        throw new IOException("keyspace %s has just been created".formatted(keyspace.getName()));
      }
    }
  }

  /// Stores the changes made since the shards' checkpoints, so that all shards can be restored to
  /// one moment. If changes are pending, it reads on to the time of this call, because a
  /// [LogShipper] that started before the checkpoints were published does not archive them.
  private void align(HistoryReader history) throws IOException, InterruptedException {
    long presentMs =
        HistoryReader.newestAtMs(new HistoryReader(nodes, RECORD.toMillis()).read(0).build());
    long reachedMs = 0;
    long advancedAtMs = repository.clock.millis();
    while (true) {
      Segment segment = history.read(0).build();
      long completeAtMs = HistoryReader.completeAtMs(segment);
      boolean hasMore = HistoryReader.hasMore(segment);
      long behindMs = manifest.getTakenAtMs() - completeAtMs;
      boolean isAligned = behindMs < 0 && (!hasMore || completeAtMs > presentMs);
      // While the backup only waits, it stores nothing, and reads the same changes again.
      if (isAligned || hasMore) {
        manifest.addSegments(
            writePart("changes-" + manifest.getSegmentsCount(), segment.toByteArray()));
        history.continueAfter(segment);
      }
      if (isAligned) {
        return;
      }
      long nowMs = repository.clock.millis();
      if (completeAtMs > reachedMs) {
        reachedMs = completeAtMs;
        advancedAtMs = nowMs;
      } else if (nowMs - advancedAtMs > RECORD.toMillis()) {
        if (reachedMs > nowMs) {
          throw timeIsAhead(reachedMs - nowMs);
        }
        throw new IOException(
            "a shard has not reached the moment of the backup, because a transaction stays open or its time stands still. See: kv health");
      }
      if (!hasMore) {
        if (behindMs > RECORD.toMillis()) {
          throw timeIsAhead(behindMs);
        }
        progress.accept("waiting until all shards have reached the moment of the backup");
        Thread.sleep(behindMs + Math.clamp(nowMs - advancedAtMs, 1, PAUSE_MAX.toMillis()));
      }
    }
  }

  private static BackupException timeIsAhead(long aheadMs) {
    return new BackupException(
        "no backup was made, because the time of a shard is %d s ahead. Correct the clocks, and wait that long. Keep kv backup follow running: its log has the writes of that time"
            .formatted(aheadMs / 1_000));
  }

  @Override
  public String writePart(String suffix, byte[] content) throws IOException {
    String name = Repository.PARTS + manifest.getId() + "." + suffix;
    repository.write(name, content);
    partBytes.put(name, content.length);
    manifest.setUploadedBytes(manifest.getUploadedBytes() + content.length);
    return name;
  }
}
