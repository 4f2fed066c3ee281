package io.ringhold.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;

import io.ringhold.api.admin.v1.Keyspace;
import io.ringhold.client.KvClient;
import io.ringhold.client.Scan;
import io.ringhold.client.ScanRange;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Chooses the keyspaces of a restore, and refuses a cluster that cannot take them. It only reads.
record RestoreChecks(Replay replay, Restore.Selection selection, KvClient client) {
  /// The most keyspaces that a cluster can have, not counting the `restoring-...` markers.
  private static final int KEYSPACES_MAX = 1_000;

  private static final int AVAILABLE_KEYSPACES_MAX = 16;

  private static final String IN_USE =
      "To keep the keys that are there, put back only the others with --missing-only, or take back the changes of an interval with --undo FROM..UNTIL";

  /// Returns the keyspaces to restore, with their ids in the backup and their names in the target.
  List<Keyspace> selected() {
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

  /// Throws if the cluster has no place for the keyspaces, or has one of them in another mode.
  static void requireFit(List<Keyspace> restored, Map<String, Keyspace> existing) {
    requirePlaces(restored, existing.values());
    for (Keyspace saved : restored) {
      if (existing.get(saved.getName()) instanceof Keyspace target
          && !kind(saved).equals(kind(target))) {
        throw new BackupException(
            "keyspace %s is %s, but the saved one was %s, so nothing was changed. Choose a new name with --keyspace OLD --into NEW"
                .formatted(target.getName(), kind(target), kind(saved)));
      }
    }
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
          "the cluster would have %d %s, and %d are possible, so nothing was changed. Drop keyspaces that you do not need"
              .formatted(needed, what, limit));
    }
  }

  private static String kind(Keyspace keyspace) {
    return keyspace.hasAvailable()
        ? "AVAILABLE with the policy " + keyspace.getAvailable().getPolicy()
        : "STRONG";
  }

  /// Throws if keys of the cluster are in the way of a restore that is no repetition.
  void requireNoKeysInTheWay(List<Keyspace> restored, Map<String, Keyspace> existing) {
    if (selection.isWhole() && !selection.replaces()) {
      // A cluster that is in use would get dropped keyspaces and users back.
      for (String name : existing.keySet()) {
        requireEmpty(
            name, "Restore into a new cluster, or choose one keyspace with --keyspace. " + IN_USE);
      }
      return;
    }
    for (Keyspace saved : restored) {
      if (!existing.containsKey(saved.getName())) {
        continue;
      }
      if (selection.replaces()) {
        requireNoUnloggedWrites(saved);
      } else {
        requireEmpty(
            saved.getName(),
            "%sYou can restore elsewhere with --keyspace OLD --into NEW, or add --replace to delete %s first"
                .formatted(
                    saved.hasAvailable() ? "" : IN_USE + ". ",
                    selection.prefix().isEmpty() ? "all its keys" : "the keys with this prefix"));
      }
    }
  }

  /// Refuses to replace an AVAILABLE keyspace that has keys if the repository may lack writes from
  /// before the restore point. A restore to the backup's own moment is never refused for that.
  private void requireNoUnloggedWrites(Keyspace saved) {
    if (saved.hasAvailable()
        && !replay.available.isComplete(saved)
        && replay.at().isAfter(replay.backupAt())) {
      long completeAtMs = replay.available.completeAtMs(saved);
      requireEmpty(
          saved.getName(),
          "It is AVAILABLE, and the repository may lack its writes%s, so --replace would destroy writes from before %s. Restore the STRONG keyspaces one by one with --keyspace. To go back to the backup anyway, use --backup %s without --to"
              .formatted(
                  completeAtMs == 0 ? "" : " from " + Instant.ofEpochMilli(completeAtMs) + " on",
                  replay.at(),
                  replay.backupId()));
    }
  }

  private void requireEmpty(String keyspace, String advice) {
    String prefix = selection.prefix();
    try (Scan scan = client.scanKeys(keyspace, ScanRange.prefix(prefix.getBytes(UTF_8)))) {
      if (scan.hasNext()) {
        throw new BackupException(
            "keyspace %s already has keys%s, so nothing was changed. %s"
                .formatted(
                    keyspace, prefix.isEmpty() ? "" : " that begin with '" + prefix + "'", advice));
      }
    }
  }
}
