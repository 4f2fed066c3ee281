package io.ringhold.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;

import com.google.common.collect.Iterators;
import com.google.common.collect.PeekingIterator;
import io.ringhold.api.admin.v1.Available;
import io.ringhold.api.admin.v1.Keyspace;
import io.ringhold.api.admin.v1.KeyspaceSize;
import io.ringhold.client.Entry;
import io.ringhold.client.KvClient;
import io.ringhold.client.KvException;
import io.ringhold.client.Operation;
import io.ringhold.client.Scan;
import io.ringhold.client.ScanRange;
import io.ringhold.storage.StorageException;
import java.io.IOException;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Writes a [Replay] into a cluster of any size: with the [TableInstaller] where it can, otherwise
/// as a client does. The keys get new versions. A [RestoreMarker] exists until it has finished.
public final class Restore {
  /// The most keyspaces that a cluster can have, not counting the `restoring-...` markers.
  private static final int KEYSPACES_MAX = 1_000;

  private static final int AVAILABLE_KEYSPACES_MAX = 16;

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
    if (!replay.has(selection)) {
      throw new IllegalArgumentException("the replay was made for another selection");
    }
    try (var nodes = new AdminRpcClient(client.options())) {
      KvClient sameCluster = client.inCluster(nodes.cluster().getClusterId());
      return new Restore(
              replay, selection, sameCluster, new TargetCatalog(nodes), progress, warnings)
          .run();
    }
  }

  private long run() throws IOException, InterruptedException {
    List<Keyspace> keyspaces = selected();
    RestoreMarker.requireBackup(replay.repository, replay.backupId()); // the checks read it again
    prepare(keyspaces);
    String clusterId = catalog.nodes().cluster().getClusterId();
    boolean isProtected = marker.protect(replay.repository, clusterId, warnings);
    if (!isProtected && selection.replaces()) {
      replay.fetchAll(); // else the keys could be deleted here, and then in the repository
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

  /// Only checks: throws if the target's keys, keyspace modes or limits forbid the restore.
  private void prepare(List<Keyspace> keyspaces) throws IOException, InterruptedException {
    Map<String, Keyspace> existing = catalog.keyspaces();
    requirePlaces(keyspaces, existing.values());
    if (selection.isWhole() && !selection.replaces() && !existing.containsKey(marker.keyspace())) {
      // A cluster that is in use would get dropped keyspaces and users back.
      for (String name : existing.keySet()) {
        requireEmpty(name, "Restore into a new cluster, or choose one keyspace with --keyspace");
      }
    }
    Map<Keyspace, Replay.Puts> limitChecks = new LinkedHashMap<>();
    for (Keyspace keyspace : keyspaces) {
      if (!(existing.get(keyspace.getName()) instanceof Keyspace target)) {
        continue;
      }
      requireSameKind(keyspace, target);
      if (selection.replaces()) {
        if (!existing.containsKey(marker.keyspace())
            && !existing.containsKey(otherMarker.keyspace())) {
          requireNoUnloggedWrites(target);
        }
        limitChecks.put(keyspace, limitCheck(target));
      } else if (!existing.containsKey(marker.keyspace())) {
        requireEmpty(
            target.getName(),
            "Restore elsewhere with --keyspace OLD --into NEW, or add --replace to delete the existing keys first");
      }
    }
    requireWithinLimits(limitChecks);
  }

  private static void requirePlaces(List<Keyspace> restored, Collection<Keyspace> existing) {
    List<Keyspace> all =
        Stream.concat(restored.stream(), existing.stream())
            .filter(keyspace -> !RestoreMarker.is(keyspace))
            .toList();
    requireAtMost(KEYSPACES_MAX, "keyspaces", all.stream());
    requireAtMost(
        AVAILABLE_KEYSPACES_MAX,
        "AVAILABLE keyspaces",
        all.stream().filter(Keyspace::hasAvailable));
  }

  private static void requireAtMost(int limit, String what, Stream<Keyspace> keyspaces) {
    long needed = keyspaces.map(Keyspace::getName).distinct().count();
    if (needed > limit) {
      throw new BackupException(
          "the cluster would have %d %s, and %d are possible, so nothing was changed. Drop keyspaces that you do not need. If one was dropped just before the moment of --to, choose a later moment"
              .formatted(needed, what, limit));
    }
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

  private static void requireSameKind(Keyspace saved, Keyspace target) {
    if (!kind(saved).equals(kind(target))) {
      throw new BackupException(
          "keyspace %s is %s, but the saved one was %s, so nothing was changed. Choose a new name with --keyspace OLD --into NEW"
              .formatted(target.getName(), kind(target), kind(saved)));
    }
  }

  private static String kind(Keyspace keyspace) {
    return keyspace.hasAvailable()
        ? "AVAILABLE with the policy " + keyspace.getAvailable().getPolicy()
        : "STRONG";
  }

  /// Returns the keyspaces to restore, with their ids in the backup and their names in the target.
  private List<Keyspace> selected() {
    if (selection.keyspace() == null) {
      return replay.keyspaces.values().stream()
          .filter(keyspace -> !RestoreMarker.is(keyspace))
          .filter(keyspace -> !keyspace.hasAvailable() || replay.available.has(keyspace))
          .toList();
    }
    Keyspace one = replay.keyspaces.get(selection.keyspace());
    if (one == null) {
      throw new BackupException(
          "at %s there was no keyspace '%s', only %s"
              .formatted(replay.at(), selection.keyspace(), replay.keyspaces.keySet()));
    }
    if (one.hasAvailable() && !replay.available.has(one)) {
      throw new BackupException(
          "backup %s lacks the AVAILABLE keyspace %s, so nothing was changed. Choose another one with --backup"
              .formatted(replay.backupId(), one.getName()));
    }
    return List.of(
        one.toBuilder().setName(requireNonNullElse(selection.into(), one.getName())).build());
  }

  private Scan current(String keyspace) {
    return client.scan(keyspace, ScanRange.prefix(selection.prefix().getBytes(UTF_8)));
  }

  private void requireEmpty(String keyspace, String advice) {
    try (Scan scan = current(keyspace)) {
      if (scan.hasNext()) {
        throw new BackupException(
            "keyspace %s already has keys, so nothing was changed. %s".formatted(keyspace, advice));
      }
    }
  }

  /// Refuses to replace an AVAILABLE keyspace that has keys if the restore point is after the
  /// backup. The keyspace has no log, so the writes between the two would be lost.
  private void requireNoUnloggedWrites(Keyspace target) {
    if (target.hasAvailable() && replay.at().isAfter(replay.backupAt())) {
      requireEmpty(
          target.getName(),
          "It is AVAILABLE and has no log, so --replace would take it back to %s instead of %s, and destroy the writes in between. Restore the STRONG keyspaces one by one with --keyspace. To go back to the backup anyway, use --backup %s without --to"
              .formatted(replay.backupAt(), replay.at(), replay.backupId()));
    }
  }

  /// Passes each keyspace's saved keys to its limit check, which throws before anything is deleted.
  private void requireWithinLimits(Map<Keyspace, Replay.Puts> limitChecks)
      throws IOException, InterruptedException {
    Map<Keyspace, Replay.Puts> strong = new LinkedHashMap<>();
    for (var check : limitChecks.entrySet()) {
      if (check.getKey().hasAvailable()) {
        replay.available.forEach(check.getKey(), selection.prefix(), check.getValue());
      } else {
        strong.put(check.getKey(), check.getValue());
      }
    }
    if (!strong.isEmpty()) {
      replay.rebuilder.forEach(wave -> {
        for (var check : strong.entrySet()) {
          replay.forEach(wave, check.getKey(), selection.prefix(), check.getValue());
        }
      });
    }
  }

  private static Replay.Puts limitCheck(Keyspace target) {
    var size = new LongSummaryStatistics();
    KeyspaceSize quota = target.getQuota();
    return put -> {
      size.accept(put.key().length + put.value().length);
      if (target.getFull()
          || put.key().length > target.getKeyBytesMax()
          || put.value().length > target.getValueBytesMax()
          || size.getCount() == quota.getKeys()
          || (quota.getBytes() > 0 && size.getSum() >= quota.getBytes())) {
        throw new BackupException(
            "the data does not fit the limits or the quota of keyspace %s, so nothing was changed. Raise them first"
                .formatted(target.getName()));
      }
    };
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
