package io.ringhold.backup;

import io.ringhold.client.KvClient;
import io.ringhold.client.KvException;
import io.ringhold.storage.StorageException;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A restore into a cluster that is in use: of the keys that are missing, or of those that changed
/// in an interval. It never replaces a later write, so it can be repeated and needs no marker.
///
/// Opening it verifies the backup and plans all writes. Only [#run] changes the cluster.
public final class LiveRestore implements AutoCloseable {
  private final Replay replay;
  private final AdminRpcClient nodes;
  private final WritePlan plan;
  private final ConditionalWriter writer;
  private final @Nullable Undo undo;

  private LiveRestore(
      Replay replay,
      Restore.Selection selection,
      @Nullable Undo undo,
      KvClient client,
      Consumer<String> progress)
      throws IOException, InterruptedException {
    if (!replay.has(selection)) {
      throw new IllegalArgumentException("the replay was made for another selection");
    }
    this.replay = replay;
    this.undo = undo;
    plan = new WritePlan(replay.scratch, selection.prefix());
    nodes = new AdminRpcClient(client.options());
    try {
      var catalog = new TargetCatalog(nodes);
      KvClient sameCluster = client.inCluster(nodes.cluster().getClusterId());
      ChangeReader changes =
          undo == null
              ? new MissingKeysPlanner(replay, selection, plan, progress).plan(catalog, sameCluster)
              : new UndoPlanner(replay, selection, undo, plan, progress).plan(catalog);
      writer = new ConditionalWriter(replay, plan, changes, sameCluster, catalog, progress);
    } catch (IOException | InterruptedException | RuntimeException e) {
      nodes.close();
      throw e;
    }
  }

  /// Plans to put back the keys of the replay that the cluster lacks.
  public static LiveRestore ofMissing(
      Replay replay, Restore.Selection selection, KvClient client, Consumer<String> progress)
      throws IOException, InterruptedException {
    return new LiveRestore(replay, selection, null, client, progress);
  }

  /// Plans an undo.
  ///
  /// @param replay of the moment [Undo#start]
  /// @param selection keeps the name of the keyspace
  public static LiveRestore of(
      Undo undo,
      Replay replay,
      Restore.Selection selection,
      KvClient client,
      Consumer<String> progress)
      throws IOException, InterruptedException {
    return new LiveRestore(replay, selection, undo, client, progress);
  }

  static String hasNoConditions(String keyspace, Replay replay) {
    return "keyspace %s is AVAILABLE and has no conditions, so later writes cannot be protected. To get its old keys beside it, use: --to %s --keyspace %s --into NEW"
        .formatted(keyspace, replay.to(), keyspace);
  }

  static void requireTargets(WritePlan plan) {
    if (plan.targets.isEmpty() && !plan.leftOut.isEmpty()) {
      throw new BackupException("nothing was changed: " + String.join("; ", plan.leftOut));
    }
  }

  /// Returns what [#run] will do unless others write the keys first.
  public RestoreEffects preview() {
    return plan.effects;
  }

  /// Returns a sentence for each selected keyspace that is not restored, with the reason.
  public List<String> leftOut() {
    return List.copyOf(plan.leftOut);
  }

  /// Returns the options that make a repeated command mean the same keys.
  public String sameAgain() {
    return undo == null
        ? "--backup %s --to %s".formatted(replay.backupId(), replay.to())
        : "--undo " + undo.interval();
  }

  /// Makes the writes, and returns what has become of the keys.
  public RestoreEffects run() throws InterruptedException {
    try {
      return writer.run();
    } catch (KvException | IOException | BackupException | StorageException e) {
      throw new KvException(
          KvException.Kind.INDETERMINATE,
          "PARTIALLY_APPLIED",
          "the restore stopped halfway. To finish it, repeat the command with %s. The cause: %s"
              .formatted(sameAgain(), e.getMessage()),
          Map.of(),
          e);
    }
  }

  @Override
  public void close() {
    nodes.close();
  }
}
