package io.ringhold.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.Iterators;
import com.google.common.collect.PeekingIterator;
import io.ringhold.api.admin.v1.Available;
import io.ringhold.api.admin.v1.Keyspace;
import io.ringhold.client.Entry;
import io.ringhold.client.KvClient;
import io.ringhold.client.KvException;
import io.ringhold.client.Operation;
import io.ringhold.client.Scan;
import io.ringhold.client.ScanRange;
import io.ringhold.storage.StorageException;
import java.io.IOException;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Writes a [Replay] into a cluster of any size: with the [TableInstaller] where it can, otherwise
/// as a client does. The keys get new versions. A [RestoreMarker] exists until it has finished.
public final class Restore {
  private final Replay replay;
  private final Selection selection;
  private final KvClient client;
  private final TargetCatalog catalog;
  private final Consumer<String> progress;
  private final Consumer<String> warnings;
  private final RestoreMarker marker;

  /// The marker that an interrupted run with the opposite `--replace` setting may have left.
  private final RestoreMarker otherMarker;

  private final OversizedKeys oversized;

  private long written;

  /// @param keyspace null for all keyspaces, with roles and users
  /// @param into null to keep the name of the keyspace
  /// @param replaces whether to delete the keys that the cluster has there. Otherwise it must have
  ///   none
  public record Selection(
      @Nullable String keyspace, @Nullable String into, String prefix, boolean replaces) {
    public static final Selection ALL = new Selection(null, null, "", false);

    boolean has(Keyspace saved) {
      return keyspace == null || keyspace.equals(saved.getName());
    }

    boolean isWhole() {
      return keyspace == null && prefix.isEmpty();
    }
  }

  private Restore(
      Replay replay,
      Selection selection,
      KvClient client,
      TargetCatalog catalog,
      Consumer<String> progress,
      Consumer<String> warnings) {
    this.replay = replay;
    this.selection = selection;
    this.client = client;
    this.catalog = catalog;
    this.progress = progress;
    this.warnings = warnings;
    oversized = new OversizedKeys(replay, catalog.nodes());
    marker = RestoreMarker.of(replay, selection);
    otherMarker =
        RestoreMarker.of(
            replay,
            new Selection(
                selection.keyspace(), selection.into(), selection.prefix(), !selection.replaces()));
  }

  /// Writes the selected data into the client's cluster, and returns the number of keys written.
  /// Each value of a key with several counts as a key.
  ///
  /// @param progress is called by several threads, and so is `warnings`
  public static long run(
      Replay replay,
      Selection selection,
      KvClient client,
      Consumer<String> progress,
      Consumer<String> warnings)
      throws IOException, InterruptedException {
    return run(replay, selection, client, progress, warnings, _ -> {});
  }

  /// @param preview is told what will change before the first write, if the selection replaces
  ///   keys. Other restores change no key that exists, and do not read their data twice for it
  public static long run(
      Replay replay,
      Selection selection,
      KvClient client,
      Consumer<String> progress,
      Consumer<String> warnings,
      Consumer<RestoreEffects> preview)
      throws IOException, InterruptedException {
    try (var nodes = new AdminRpcClient(client.options())) {
      return of(replay, selection, client, nodes, progress, warnings).run(preview);
    }
  }

  /// Makes the checks of [#run], and returns what it would change.
  public static RestoreEffects dryRun(
      Replay replay, Selection selection, KvClient client, Consumer<String> progress)
      throws IOException, InterruptedException {
    try (var nodes = new AdminRpcClient(client.options())) {
      Restore restore = of(replay, selection, client, nodes, progress, _ -> {});
      Map<String, Keyspace> existing = restore.catalog.keyspaces();
      return restore.effects(restore.checked(existing), existing);
    }
  }

  private static Restore of(
      Replay replay,
      Selection selection,
      KvClient client,
      AdminRpcClient nodes,
      Consumer<String> progress,
      Consumer<String> warnings)
      throws IOException, InterruptedException {
    if (!replay.has(selection)) {
      throw new IllegalArgumentException("the replay was made for another selection");
    }
    KvClient sameCluster = client.inCluster(nodes.cluster().getClusterId());
    return new Restore(
        replay, selection, sameCluster, new TargetCatalog(nodes), progress, warnings);
  }

  private long run(Consumer<RestoreEffects> preview) throws IOException, InterruptedException {
    Map<String, Keyspace> existing = catalog.keyspaces();
    List<Keyspace> keyspaces = checked(existing);
    if (selection.replaces()) {
      replay.verify();
      preview.accept(effects(keyspaces, existing));
    }
    String clusterId = catalog.nodes().cluster().getClusterId();
    boolean isProtected = marker.protect(replay.repository, clusterId, warnings);
    if (!isProtected && selection.replaces()) {
      // Otherwise pruning could delete the backup after --replace has deleted the cluster's keys.
      replay.fetchAll();
    }
    var _ = catalog.create(Keyspace.newBuilder().setName(marker.keyspace()).build());
    try {
      // First, because --replace deletes keys that its install records call installed.
      catalog.drop(otherMarker.keyspace());
      write(keyspaces);
      catalog.drop(marker.keyspace());
      if (isProtected) {
        releaseBackup(clusterId);
      }
    } catch (KvException | IOException | BackupException | StorageException e) {
      throw new KvException(
          KvException.Kind.INDETERMINATE,
          "PARTIALLY_APPLIED",
          "the restore stopped halfway. To finish it, repeat the command and add --backup %s --to %s. The cause: %s"
              .formatted(replay.backupId(), replay.to(), e.getMessage()),
          Map.of(),
          e);
    }
    oversized.requireAllComplete();
    return written;
  }

  private void releaseBackup(String clusterId) {
    try {
      otherMarker.delete(replay.repository, clusterId);
      marker.delete(replay.repository, clusterId);
    } catch (IOException e) {
      warnings.accept(
          "the restore has finished, but backup %s stays protected from deletion for a week. The cause: %s"
              .formatted(replay.backupId(), e.getMessage()));
    }
  }

  /// Returns the keyspaces to restore, or throws if the cluster's keys or keyspaces forbid that.
  private List<Keyspace> checked(Map<String, Keyspace> existing) throws IOException {
    var checks = new RestoreChecks(replay, selection, client);
    List<Keyspace> keyspaces = checks.selected();
    RestoreMarker.requireBackup(replay.repository, replay.backupId()); // a preview reads it again
    RestoreChecks.requireFit(keyspaces, existing);
    boolean isRepeated =
        existing.containsKey(marker.keyspace())
            || (selection.replaces() && existing.containsKey(otherMarker.keyspace()));
    if (!isRepeated) {
      checks.requireNoKeysInTheWay(keyspaces, existing);
    }
    return keyspaces;
  }

  private RestoreEffects effects(List<Keyspace> keyspaces, Map<String, Keyspace> existing)
      throws IOException, InterruptedException {
    return new RestorePreview(replay, selection, client, progress).of(keyspaces, existing);
  }

  private void write(List<Keyspace> keyspaces) throws IOException, InterruptedException {
    Keyspace unlimited = catalog.keyspace(marker.keyspace());
    Map<Keyspace, Keyspace> targets = new LinkedHashMap<>();
    Map<Keyspace, Keyspace> strong = new LinkedHashMap<>();
    for (Keyspace keyspace : keyspaces) {
      Keyspace target = catalog.create(keyspace);
      if (selection.replaces()) {
        clear(keyspace, target);
      } else if (selection.isWhole()) {
        // An operator or an interrupted attempt may have set limits that the data exceeds.
        target = catalog.limit(target, unlimited);
      }
      targets.put(keyspace, target);
      if (keyspace.hasAvailable()) {
        copyScanned(keyspace, target);
      } else {
        strong.put(keyspace, target);
      }
    }
    if (selection.isWhole()
        && !selection.replaces()
        && TableInstaller.suits(replay, catalog.nodes(), warnings)) {
      install(strong);
    } else if (!strong.isEmpty()) {
      replay.rebuilder.forEach(wave -> copy(wave, strong));
    }
    if (selection.isWhole()) {
      // Last, because the data may be older than its limits.
      for (var target : targets.entrySet()) {
        var _ = catalog.limit(target.getValue(), target.getKey());
      }
      catalog.addMissing(replay.access());
    }
  }

  private void install(Map<Keyspace, Keyspace> targets) throws IOException, InterruptedException {
    Keyspace records = catalog.keyspace(marker.keyspace());
    SortedMap<Integer, Keyspace> byId = new TreeMap<>();
    targets.forEach((saved, target) -> byId.put(target.getId(), saved));
    var tables = new SliceTableWriter(replay, byId, records.getId());
    var installer =
        new TableInstaller(client, catalog.nodes(), tables, records.getName(), progress, warnings);
    new ShardPreSplitter(catalog.nodes(), progress).add(replay.shards);
    replay.rebuilder.forEach(wave -> copy(installer.install(wave), targets));
    progress.accept("all shards have their keys");
    written += installer.installedKeys();
  }

  private Scan current(String keyspace) {
    return client.scan(keyspace, ScanRange.prefix(selection.prefix().getBytes(UTF_8)));
  }

  private KeyspaceWriter writer(Keyspace target, String done) {
    return new KeyspaceWriter(
        client,
        target,
        count ->
            progress.accept("keyspace %s: %,d keys %s".formatted(target.getName(), count, done)));
  }

  /// Deletes the target's keys with the selected prefix. In an AVAILABLE keyspace, unless it holds
  /// sets, it spares the keys that the restore will overwrite, because with last write wins a
  /// delete that arrives late could remove a restored value.
  private void clear(Keyspace keyspace, Keyspace target) throws IOException, InterruptedException {
    try (var writer = writer(target, "deleted");
        Scan scan = current(target.getName())) {
      PeekingIterator<Entry> left = Iterators.peekingIterator(scan);
      if (target.hasAvailable()
          && target.getAvailable().getPolicy() != Available.Policy.ADD_WINS_SET) {
        // Both come in the order of their keys.
        replay.available.forEach(
            keyspace, selection.prefix(), saved -> deleteBefore(saved.key(), left, writer));
      }
      while (left.hasNext()) {
        writer.add(Operation.delete(left.next().key()));
      }
      var _ = writer.finish();
    }
  }

  /// Advances `left` past the key `saved`, deleting the keys before it, but not `saved` itself.
  private static void deleteBefore(byte[] saved, PeekingIterator<Entry> left, KeyspaceWriter writer)
      throws InterruptedException {
    while (left.hasNext() && Arrays.compareUnsigned(left.peek().key(), saved) <= 0) {
      byte[] key = left.next().key();
      if (!Arrays.equals(key, saved)) {
        writer.add(Operation.delete(key));
      }
    }
  }

  private void copyScanned(Keyspace keyspace, Keyspace target)
      throws IOException, InterruptedException {
    try (var writer = writer(target, "written")) {
      replay.available.forEach(keyspace, selection.prefix(), writer::add);
      written += writer.finish();
      oversized.complete(keyspace, writer.fullKeys());
    }
  }

  /// Writes the slices' keys as a client does. `targets` maps saved keyspaces to their targets.
  private void copy(List<ShardSlice> slices, Map<Keyspace, Keyspace> targets)
      throws InterruptedException {
    if (slices.isEmpty()) {
      return;
    }
    for (var target : targets.entrySet()) {
      try (var writer = writer(target.getValue(), "written")) {
        replay.forEach(slices, target.getKey(), selection.prefix(), writer::add);
        written += writer.finish();
      }
    }
  }
}
