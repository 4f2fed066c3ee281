package io.ringhold.backup;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringhold.client.KvClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/// A cluster and its repository, which share one clock.
abstract class WithFakeCluster {
  final AtomicLong nowMs = new AtomicLong(Instant.parse("2026-01-01T00:00:00Z").toEpochMilli());
  final MemoryBucket bucket = new MemoryBucket();
  final List<String> warnings = new ArrayList<>();
  Path directory;
  Repository repository;
  FakeCluster cluster;

  @BeforeEach
  void start(@TempDir Path temporary) throws IOException {
    directory = temporary;
    repository = new Repository(bucket, "k".repeat(32), this::now);
    cluster = new FakeCluster(directory, nowMs);
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  Instant now() {
    return Instant.ofEpochMilli(nowMs.get());
  }

  void put(String key, String value) {
    cluster.write("default", key, value);
  }

  String backUp() throws Exception {
    nowMs.addAndGet(1_000); // an id has the second
    return Backup.create(cluster.options(), repository, new BackupRate.Fixed(0), _ -> {}).id();
  }

  List<String> backups() throws IOException {
    return repository.list().stream().map(Repository.Summary::id).toList();
  }

  LogShipper shipper() throws Exception {
    return new LogShipper(cluster.options(), repository, warnings::add);
  }

  /// With a new shipper, which has to find out where the log ends.
  void ship() throws Exception {
    try (var shipper = shipper()) {
      while (shipper.ship().more()) {}
    }
  }

  static Replay.Moment at(Instant time) {
    return new Replay.Moment(null, time);
  }

  static Replay.Moment of(String backup) {
    return new Replay.Moment(backup, null);
  }

  Replay replay(Replay.Moment moment) throws IOException {
    return Replay.of(repository, moment, directory, _ -> {});
  }

  void verify(Replay.Moment moment) throws IOException {
    Replay.verified(repository, moment, directory, _ -> {}).close();
  }

  void restore(Replay.Moment moment, Restore.Selection selection, FakeCluster into)
      throws Exception {
    restore(moment, selection, into, _ -> {});
  }

  private void restore(
      Replay.Moment moment, Restore.Selection selection, FakeCluster into, Consumer<String> steps)
      throws Exception {
    try (var replay = Replay.of(repository, moment, selection, directory, _ -> {});
        var client = KvClient.connect(into.options())) {
      var _ = Restore.run(replay, selection, client, steps, warnings::add);
    }
  }

  /// Ends a restore after its first batch.
  void interrupt(Replay.Moment moment, Restore.Selection selection, FakeCluster into) {
    assertThatThrownBy(() ->
            restore(
                moment,
                selection,
                into,
                _ -> {
                  throw new IllegalStateException("killed");
                }))
        .hasMessage("killed");
  }

  /// What the default keyspace had at a moment.
  Map<String, String> restored(Replay.Moment moment) throws Exception {
    restore(moment, new Restore.Selection("default", "copy", "", false), cluster);
    cluster.drop("copy");
    return cluster.content("copy");
  }
}
