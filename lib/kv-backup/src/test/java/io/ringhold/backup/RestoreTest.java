package io.ringhold.backup;

import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringhold.api.admin.v1.KeyspaceSize;
import io.ringhold.api.v1.Change;
import io.ringhold.backup.RestoreEffects.Effect;
import io.ringhold.client.KvClient;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class RestoreTest extends WithFakeCluster {
  private static final Restore.Selection REPLACE = new Restore.Selection(null, null, "", true);

  private String backup;

  @BeforeEach
  void fill() throws Exception {
    cluster.create(FakeCluster.available("carts"));
    cluster.write("carts", "ada", "saved");
    put("a", "saved");
    put("b", "saved");
    backup = backUp();
  }

  private Instant writeAfterTheBackup() throws Exception {
    cluster.write("carts", "bob", "not in the log");
    nowMs.addAndGet(SavedAvailable.DELAY.toMillis());
    put("a", "right");
    Instant moment = now();
    put("a", "wrong");
    ship();
    return moment;
  }

  @Test
  void replaceDestroysNoAvailableWriteFromBeforeTheMoment() throws Exception {
    Instant moment = writeAfterTheBackup();
    for (var later : List.of(at(moment), new Replay.Moment(backup, moment), Replay.Moment.LATEST)) {
      for (var selection : List.of(REPLACE, new Restore.Selection("carts", null, "b", true))) {
        assertThatThrownBy(() -> restore(later, selection, cluster))
            .hasMessageContainingAll("nothing was changed", "--backup " + backup + " without --to");
      }
    }
    assertThat(cluster.content("carts")).containsKey("bob");
    assertThat(cluster.content("default")).containsEntry("a", "wrong");
    assertThat(cluster.keyspaces()).containsExactly("carts", "default");
  }

  @Test
  void anAvailableKeyspaceThatIsCompleteIsReplaced() throws Exception {
    put("a", "right");
    Instant moment = now();
    cluster.write("carts", "ada", "wrong");
    ship();
    restore(at(moment), REPLACE, cluster);
    assertThat(cluster.content("carts")).isEqualTo(Map.of("ada", "saved"));
  }

  @Test
  void whatTheRefusalAdvisesWorks() throws Exception {
    Instant moment = writeAfterTheBackup();
    restore(at(moment), new Restore.Selection("default", null, "", true), cluster);
    assertThat(cluster.content("default")).containsEntry("a", "right");
    restore(of(backup), new Restore.Selection("carts", null, "", true), cluster);
    assertThat(cluster.content("carts")).containsOnlyKeys("ada");
  }

  @Test
  void aPrefixWithoutAvailableKeysIsReplaced() throws Exception {
    cluster.write("carts", "ada", null);
    restore(at(writeAfterTheBackup()), new Restore.Selection(null, null, "a", true), cluster);
    assertThat(cluster.content("default")).containsEntry("a", "right");
    assertThat(cluster.content("carts")).containsOnlyKeys("ada", "bob");
  }

  @Test
  void anInterruptedRestoreIsFinishedOverItsOwnAvailableKeys() throws Exception {
    Instant moment = writeAfterTheBackup();
    for (var first : List.of(Restore.Selection.ALL, REPLACE)) {
      try (var other = new FakeCluster(directory, nowMs)) {
        interrupt(at(moment), first, other);
        assertThat(other.content("carts")).isNotEmpty();
        restore(at(moment), REPLACE, other);
        assertThat(other.content("default")).isEqualTo(Map.of("a", "right", "b", "saved"));
        assertThat(other.keyspaces()).containsExactly("carts", "default");
        assertThat(bucket.list("restoring/")).isEmpty();
      }
    }
  }

  @Test
  void replaceDeletesOnlyBelowItsPrefix() throws Exception {
    List.of("a", "a2", "b").forEach(key -> put(key, "new"));
    restore(of(backup), new Restore.Selection("default", null, "a", true), cluster);
    assertThat(cluster.content("default")).isEqualTo(Map.of("a", "saved", "b", "new"));
  }

  @Test
  void theRefusalOfAPrefixNamesItAndTheWaysThatKeepLaterWrites() {
    assertThatThrownBy(
            () -> restore(of(backup), new Restore.Selection("default", null, "a", false), cluster))
        .hasMessageContainingAll(
            "keys that begin with 'a'", "the keys with this prefix", "--missing-only", "--undo");
  }

  private RestoreEffects dryRun(Restore.Selection selection) throws Exception {
    try (var replay = replay(of(backup));
        var client = KvClient.connect(cluster.options())) {
      return Restore.dryRun(replay, selection, client, _ -> {});
    }
  }

  private static Map<Effect, List<String>> shown(RestoreEffects effects) {
    return Stream.of(Effect.values())
        .filter(effect -> effects.count(effect) > 0)
        .collect(
            toMap(
                effect -> effect,
                effect ->
                    effects.first(effect).stream()
                        .map(one -> one.keyspace() + " " + one.key())
                        .toList()));
  }

  @Test
  void aDryRunShowsWhatWouldChangeAndChangesNothing() throws Exception {
    put("a", "new");
    cluster.write("default", "b", null);
    put("c", "new");
    cluster.write("carts", "bob", "new");
    long version = cluster.version();

    assertThat(shown(dryRun(REPLACE)))
        .isEqualTo(
            Map.of(
                Effect.CREATE, List.of("default b"),
                Effect.OVERWRITE, List.of("default a"),
                Effect.DELETE, List.of("carts bob", "default c"),
                Effect.UNCHANGED, List.of("carts ada")));
    assertThat(shown(dryRun(new Restore.Selection("default", "copy", "", false))))
        .isEqualTo(Map.of(Effect.CREATE, List.of("copy a", "copy b")));
    assertThat(shown(dryRun(new Restore.Selection("carts", "copy", "", false))))
        .isEqualTo(Map.of(Effect.CREATE, List.of("copy ada")));
    assertThatThrownBy(() -> dryRun(Restore.Selection.ALL))
        .hasMessageContaining("already has keys");

    assertThat(cluster.version()).isEqualTo(version);
    assertThat(cluster.keyspaces()).containsExactly("carts", "default");
    assertThat(bucket.list("restoring/")).isEmpty();
  }

  @Test
  void replaceShowsWhatItWillDeleteBeforeItsFirstWrite() throws Exception {
    put("c", "new");
    long version = cluster.version();
    List<Long> seen = new ArrayList<>();
    try (var replay = replay(of(backup));
        var client = KvClient.connect(cluster.options())) {
      var _ =
          Restore.run(
              replay,
              REPLACE,
              client,
              _ -> {},
              warnings::add,
              effects -> seen.addAll(List.of(effects.count(Effect.DELETE), cluster.version())));
    }
    assertThat(seen).containsExactly(1L, version);
    assertThat(cluster.content("default")).containsOnlyKeys("a", "b");
  }

  @Test
  void aTargetThatDoesNotFitIsLeftAlone() {
    cluster.create(FakeCluster.named("short").setValueBytesMax(4));
    cluster.create(FakeCluster.named("few").setQuota(KeyspaceSize.newBuilder().setKeys(1)));
    long version = cluster.version();
    Map.of(
            Restore.Selection.ALL,
            "already has keys",
            new Restore.Selection("default", null, "", false),
            "already has keys",
            new Restore.Selection("default", "carts", "", true),
            "is AVAILABLE with the policy SIBLINGS, but",
            new Restore.Selection("default", "short", "", true),
            "does not fit",
            new Restore.Selection("default", "few", "", true),
            "does not fit",
            new Restore.Selection("typo", null, "", false),
            "no keyspace 'typo'")
        .forEach((selection, why) ->
            assertThatThrownBy(() -> restore(of(backup), selection, cluster))
                .hasMessageContaining(why));
    assertThat(cluster.version()).isEqualTo(version);
    assertThat(cluster.keyspaces()).containsExactly("carts", "default", "few", "short");
  }

  @Test
  void theBackupOfAnUnfinishedRestoreIsKeptUntilItIsFinished() throws Exception {
    var selection = new Restore.Selection("default", null, "", true);
    interrupt(of(backup), selection, cluster);
    nowMs.addAndGet(Duration.ofDays(30).toMillis());
    String half = backUp();
    assertThat(Retention.keep(repository, 1, Duration.ZERO, warnings::add)).isEmpty();
    assertThat(warnings).singleElement().asString().contains(backup + " is kept");
    assertThatThrownBy(
            () -> Retention.delete(repository, List.of(half, backup), false, warnings::add))
        .hasMessageContaining("nothing was deleted");

    restore(of(backup), selection, cluster);
    assertThat(cluster.content("default")).containsOnlyKeys("a", "b");
    backUp();
    assertThat(Retention.keep(repository, 1, Duration.ZERO, warnings::add))
        .containsExactly(half, backup);
  }

  @Test
  void aRestoreIntoAnotherClusterKeepsItsBackupForAWeek() throws Exception {
    try (var other = new FakeCluster(directory, nowMs)) {
      interrupt(of(backup), Restore.Selection.ALL, other);
    }
    backUp();
    nowMs.addAndGet(Duration.ofDays(6).toMillis());
    assertThat(Retention.keep(repository, 1, Duration.ZERO, warnings::add)).isEmpty();
    nowMs.addAndGet(Duration.ofDays(1).toMillis());
    assertThat(Retention.keep(repository, 1, Duration.ZERO, warnings::add)).containsExactly(backup);
    assertThat(bucket.list("restoring/")).isEmpty();
  }

  @Test
  void aRestoreWhoseBackupWasDeletedDuringTheDownloadChangesNothing() throws Exception {
    put("c", "new");
    backUp();
    bucket.once("LIST log/", () -> Retention.keep(repository, 1, Duration.ZERO, warnings::add));
    assertThatThrownBy(() -> restore(of(backup), REPLACE, cluster))
        .hasMessageContaining("has just been deleted");
    assertThat(cluster.content("default")).containsKey("c");
  }

  @Test
  void dataThatIsOlderThanItsLimitsRestoresIntoAKeyspaceThatHasThemAlready() throws Exception {
    var quota = KeyspaceSize.newBuilder().setKeys(1).build();
    cluster.change("default", keyspace -> keyspace.setValueBytesMax(1).setQuota(quota));
    try (var other = new FakeCluster(directory, nowMs)) {
      other.change("default", keyspace -> keyspace.setValueBytesMax(1).setQuota(quota));
      restore(of(backUp()), Restore.Selection.ALL, other);
      assertThat(other.content("default")).containsOnlyKeys("a", "b");
      assertThat(other.keyspace("default")).isEqualTo(cluster.keyspace("default"));
    }
  }

  @Test
  void theLongestTimeToLiveRestoresOnAMachineWhoseClockIsBehind() throws Exception {
    long expiresAtMs = nowMs.get() + FakeCluster.TTL_MAX.plusMinutes(1).toMillis();
    cluster.write("default", "c", "saved", Change.newBuilder().setExpiresAtMs(expiresAtMs));
    assertThat(restored(of(backUp()))).containsKey("c");
  }

  @Test
  void aRestoreForWhoseKeyspacesThereIsNoPlaceChangesNothing() throws Exception {
    for (int i = 2; i < 1_000; i++) {
      cluster.create(FakeCluster.named("tenant-" + i));
    }
    assertThatThrownBy(() -> restored(of(backup)))
        .hasMessageContainingAll("1001 keyspaces", "nothing was changed");
    assertThat(cluster.keyspaces()).hasSize(1_000);

    cluster.drop("tenant-2");
    assertThat(restored(of(backup))).containsOnlyKeys("a", "b");
  }

  @Test
  void aKeyThatMergesHaveTakenBeyondItsLimitRestoresWhole() throws Exception {
    for (int i = 0; i < 2 * FakeCluster.SIBLINGS_MAX; i++) {
      cluster.addSibling("carts", "ada", "merged-" + i);
    }
    cluster.write("carts", "bob", "saved");

    restore(of(backUp()), new Restore.Selection("carts", "copy", "", false), cluster);

    assertThat(cluster.values("copy", "ada")).isEqualTo(cluster.values("carts", "ada"));
    assertThat(cluster.values("copy", "bob")).containsExactly("saved");
  }

  @Test
  void anOlderReleaseGetsAllButTheRestOfSuchAKey() throws Exception {
    for (int i = 0; i < 2 * FakeCluster.SIBLINGS_MAX; i++) {
      cluster.addSibling("carts", "ada", "merged-" + i);
    }
    try (var older = new FakeCluster(directory, nowMs)) {
      older.lacksRestoreValue = true;
      assertThatThrownBy(() -> restore(of(backUp()), Restore.Selection.ALL, older))
          .hasMessageContainingAll(
              "has finished, but 1 keys", "'ada' in keyspace carts", "too old");
      assertThat(older.values("carts", "ada")).hasSize(FakeCluster.SIBLINGS_MAX);
      assertThat(older.content("default")).containsOnlyKeys("a", "b");
    }
  }

  @Test
  void sixteenAvailableKeyspacesAndTheLargestKeysAndValuesRestore() throws Exception {
    String key = "k".repeat(4_096);
    String value = "v".repeat(1 << 20);
    for (int i = 2; i <= 16; i++) {
      cluster.create(FakeCluster.available("carts-" + i));
      cluster.write("carts-" + i, key, "saved in " + i);
    }
    cluster.write("carts", key, value);
    put(key, value);
    String full = backUp();
    put("l".repeat(4_096), value);
    ship();

    try (var other = new FakeCluster(directory, nowMs)) {
      other.create(FakeCluster.available("one-too-many"));
      assertThatThrownBy(() -> restore(of(full), Restore.Selection.ALL, other))
          .hasMessageContainingAll("17 AVAILABLE keyspaces", "nothing was changed");
      assertThat(other.keyspaces()).containsExactly("default", "one-too-many");

      other.drop("one-too-many");
      restore(Replay.Moment.LATEST, Restore.Selection.ALL, other);
      assertThat(cluster.keyspaces())
          .hasSize(17)
          .allMatch(name -> other.content(name).equals(cluster.content(name)));
    }
  }

  @Test
  void theRightToReadIsEnoughToRestore() throws Exception {
    bucket.refuse("PUT");
    assertThat(restored(of(backup))).containsOnlyKeys("a", "b");
    assertThat(warnings).singleElement().asString().contains("not protected from deletion");
  }

  @Test
  void aHalfRestoredMomentSaysSo() throws Exception {
    interrupt(of(backup), new Restore.Selection("default", null, "", true), cluster);
    ship();
    Instant inTheLog = repository.logEnd().orElseThrow();
    ship();
    for (var moment : List.of(at(inTheLog.plusMillis(1)), of(backUp()))) {
      try (var replay = replay(moment)) {
        assertThat(replay.unfinishedRestores()).singleElement().asString().contains(backup);
      }
    }
    try (var replay = replay(of(backup))) {
      assertThat(replay.unfinishedRestores()).isEmpty();
    }
  }
}
