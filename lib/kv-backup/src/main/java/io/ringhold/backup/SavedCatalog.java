package io.ringhold.backup;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.ringhold.api.admin.v1.AccessResponse;
import io.ringhold.api.admin.v1.Catalog;
import io.ringhold.api.admin.v1.HistoryPage;
import io.ringhold.api.admin.v1.Keyspace;
import io.ringhold.api.admin.v1.Role;
import io.ringhold.api.admin.v1.User;
import io.ringhold.api.backup.v1.Manifest;
import io.ringhold.api.backup.v1.Segment;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds the keyspaces, roles and users of a restore point in a backup and the log.
///
/// Normally the log has a catalog whose period includes that point. Otherwise it has one from
/// before and one from after it. If these differ, the result has no access that either lacks, and
/// [#doubts] names the differences.
final class SavedCatalog {
  /// For this long after a backup its users count as those of the moment, if the log has none.
  private static final Duration USERS_TRUSTED = Duration.ofMinutes(1);

  private final long atMs;
  private final Manifest backup;
  private Catalog before;
  private @Nullable Catalog after;
  private boolean logLacksAccess;

  /// By the id of a keyspace, the time of its last put in the log, up to the restore point.
  private final Map<Integer, Long> writtenAtMs = new HashMap<>();

  SavedCatalog(Manifest backup, long atMs) {
    this.backup = backup;
    this.atMs = atMs;
    before =
        Catalog.newBuilder()
            .setUntilMs(backup.getTakenAtMs())
            .addAllKeyspaces(backup.getKeyspacesList())
            .addAllRoles(backup.getAccess().getRolesList())
            .addAllUsers(backup.getAccess().getUsersList())
            .build();
  }

  /// Returns the catalog that was read right after a segment's pages, from a cluster that does not
  /// tell when it has changed. The shards' time is used if they had no further changes.
  static Catalog polled(Segment segment, List<Role> roles, List<User> users) {
    long newestAtMs = HistoryReader.newestAtMs(segment);
    boolean isBehind = HistoryReader.hasMore(segment);
    long untilMs = isBehind ? Math.max(newestAtMs, segment.getKeyspacesAtMs()) : newestAtMs;
    return Catalog.newBuilder()
        .setFromMs(isBehind ? untilMs : HistoryReader.completeAtMs(segment) - 1)
        .setUntilMs(untilMs)
        .addAllKeyspaces(segment.getKeyspacesList())
        .addAllRoles(roles)
        .addAllUsers(users)
        .build();
  }

  void take(Segment segment) {
    for (HistoryPage page : segment.getPagesList()) {
      page.getChangesList().stream()
          .filter(change -> change.hasValue() && change.getWrittenAtMs() <= atMs)
          .forEach(change ->
              writtenAtMs.merge(
                  change.getKey().asReadOnlyByteBuffer().getInt(),
                  change.getWrittenAtMs(),
                  Math::max));
    }
    boolean lacksAccess = segment.getCatalogsCount() == 0;
    for (Catalog catalog :
        lacksAccess
            ? List.of(polled(segment, before.getRolesList(), before.getUsersList()))
            : segment.getCatalogsList()) {
      if (catalog.getFromMs() <= atMs && catalog.getUntilMs() >= before.getUntilMs()) {
        before = catalog;
        logLacksAccess = lacksAccess;
      } else if (catalog.getFromMs() > atMs
          && (after == null || catalog.getFromMs() < after.getFromMs())) {
        after = catalog;
      }
    }
  }

  /// Whether later segments would tell nothing more.
  boolean isSettled() {
    return before.getUntilMs() >= atMs || after != null;
  }

  /// Returns the other catalog that may be that of the restore point, or else the same again.
  private Catalog other() {
    return before.getUntilMs() >= atMs || after == null ? before : after;
  }

  /// Returns the keyspaces by name. One that only the later catalog has counts if it had a write by
  /// the restore point. If it is AVAILABLE, it counts unless its name was taken.
  Map<String, Keyspace> keyspaces() {
    Map<String, Keyspace> keyspaces = byName(before.getKeyspacesList(), Keyspace::getName);
    for (Keyspace later : other().getKeyspacesList()) {
      Keyspace earlier = keyspaces.get(later.getName());
      if (earlier == null
          ? later.hasAvailable() || writtenAtMs.containsKey(later.getId())
          : earlier.getId() != later.getId() && writtenAtMs.containsKey(later.getId())) {
        keyspaces.put(later.getName(), later);
      }
    }
    return keyspaces;
  }

  AccessResponse access() {
    var access = AccessResponse.newBuilder();
    Map<String, Role> roles = byName(other().getRolesList(), Role::getName);
    for (Role role : before.getRolesList()) {
      if (roles.get(role.getName()) instanceof Role later) {
        access.addRoles(
            role.toBuilder()
                .clearGrants()
                .addAllGrants(inBoth(role.getGrantsList(), later.getGrantsList())));
      }
    }
    Map<String, User> users = byName(other().getUsersList(), User::getName);
    for (User user : before.getUsersList()) {
      if (users.get(user.getName()) instanceof User later) {
        access.addUsers(
            user.toBuilder()
                .clearRoles()
                .addAllRoles(inBoth(user.getRolesList(), later.getRolesList())));
      }
    }
    return access.build();
  }

  private static <T> List<T> inBoth(List<T> one, List<T> other) {
    return one.stream().filter(other::contains).toList();
  }

  /// Returns a sentence for each way in which the selected part of the catalog may be wrong.
  List<String> doubts(Restore.Selection selection) {
    List<String> changed = new ArrayList<>();
    Set<Keyspace> later =
        other().getKeyspacesList().stream().map(SavedCatalog::settings).collect(Collectors.toSet());
    before.getKeyspacesList().stream()
        .filter(keyspace -> selection.has(keyspace) && !later.contains(settings(keyspace)))
        .forEach(keyspace -> changed.add("keyspace " + keyspace.getName()));
    Set<Integer> listed = new HashSet<>();
    before.getKeyspacesList().forEach(keyspace -> listed.add(keyspace.getId()));
    for (Keyspace keyspace : other().getKeyspacesList()) {
      if (listed.add(keyspace.getId())
          && selection.has(keyspace)
          && !writtenAtMs.containsKey(keyspace.getId())) {
        changed.add("keyspace " + keyspace.getName());
      }
    }
    List<String> doubts = new ArrayList<>();
    if (selection.isWhole()) {
      if (before.getUntilMs() < atMs
          && after != null
          && writtenAtMs.entrySet().stream()
              .anyMatch(
                  put -> put.getValue() > before.getUntilMs() && !listed.contains(put.getKey()))) {
        changed.add("a keyspace that was created and dropped again");
      }
      changed.addAll(
          differing(catalog -> catalog.getRolesList().stream(), role -> "role " + role.getName()));
      changed.addAll(
          differing(
              catalog ->
                  catalog.getUsersList().stream()
                      .map(user -> user.toBuilder().clearPasswords().build()),
              user -> "user " + user.getName()));
      if (logLacksAccess
          && backup.getAccess().getUsersCount() > 0
          && before.getUntilMs() - backup.getTakenAtMs() > USERS_TRUSTED.toMillis()) {
        doubts.add(
            "the log is from 0.3.0 or before, and has no users and roles. They are those of %s. Check them before you let clients in: kv user list"
                .formatted(Instant.ofEpochMilli(backup.getTakenAtMs())));
      }
    }
    if (!changed.isEmpty()) {
      doubts.add(
          "these were changed between %s and %s, and the log does not say when: %s. Keyspaces may be as at either time, and users have only the access that they had at both. For an exact result, choose one of these times with --to"
              .formatted(
                  Instant.ofEpochMilli(before.getUntilMs()),
                  Instant.ofEpochMilli(other().getFromMs()),
                  String.join(", ", changed)));
    }
    return doubts;
  }

  private <T> List<String> differing(Function<Catalog, Stream<T>> part, Function<T, String> name) {
    return Sets.symmetricDifference(
            part.apply(before).collect(Collectors.toSet()),
            part.apply(other()).collect(Collectors.toSet()))
        .stream()
        .map(name)
        .distinct()
        .sorted()
        .toList();
  }

  /// Returns what users have set of a keyspace, without its size and its placement.
  private static Keyspace settings(Keyspace keyspace) {
    var settings = keyspace.toBuilder().clearUsed().clearFull();
    if (keyspace.hasAvailable()) {
      settings.getAvailableBuilder().clearShards();
    }
    return settings.build();
  }

  private static <T> Map<String, T> byName(List<T> all, Function<T, String> name) {
    return new TreeMap<>(Maps.uniqueIndex(all, name::apply));
  }
}
