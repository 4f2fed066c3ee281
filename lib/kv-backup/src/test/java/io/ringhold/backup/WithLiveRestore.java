package io.ringhold.backup;

import io.ringhold.client.KvClient;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;

/// Runs restores into the cluster while it is in use.
abstract class WithLiveRestore extends WithFakeCluster {
  static final Restore.Selection DEFAULT = prefix("");

  /// Runs between the plan and the first write of the next restores.
  Consumer<RestoreEffects> afterPreview = _ -> {};

  List<String> leftOut = List.of();

  static Restore.Selection prefix(String prefix) {
    return new Restore.Selection("default", null, prefix, false);
  }

  void delete(String key) {
    cluster.write("default", key, null);
  }

  /// Returns the interval that has exactly the writes of `mistake`.
  Interval during(Runnable mistake) {
    Instant from = now().plusMillis(1);
    mistake.run();
    return new Interval(from, now());
  }

  RestoreEffects undo(Interval interval) throws Exception {
    return undo(new Undo(interval, false), DEFAULT);
  }

  RestoreEffects undo(Undo undo, Restore.Selection selection) throws Exception {
    try (var replay =
            Replay.of(repository, undo.start(repository, null), selection, directory, _ -> {});
        var client = KvClient.connect(cluster.options());
        var restore = LiveRestore.of(undo, replay, selection, client, _ -> {})) {
      return run(restore);
    }
  }

  RestoreEffects restoreMissing(Replay.Moment moment, Restore.Selection selection, FakeCluster into)
      throws Exception {
    try (var replay = Replay.of(repository, moment, selection, directory, _ -> {});
        var client = KvClient.connect(into.options());
        var restore = LiveRestore.ofMissing(replay, selection, client, _ -> {})) {
      return run(restore);
    }
  }

  private RestoreEffects run(LiveRestore restore) throws InterruptedException {
    leftOut = restore.leftOut();
    afterPreview.accept(restore.preview());
    return restore.run();
  }

  /// Runs a step just before the cluster applies the next batch.
  void beforeNextBatch(Runnable step) {
    cluster.beforeBatch =
        () -> {
          cluster.beforeBatch = () -> {};
          step.run();
        };
  }
}
