package io.ringhold.verify;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Today's code opens what each release has stored, answers as that release did, and writes on.
@Tag("stored-data")
class StoredDataIT {
  @RegisterExtension final Clusters clusters = new Clusters();

  static List<Release> releases() throws IOException {
    return Release.all();
  }

  /// The first release had no backups.
  static List<Release> releasesWithBackups() throws IOException {
    return releases().stream().filter(release -> !release.commit().equals("70cc97b6")).toList();
  }

  static List<Release> releasesWithTransactions() throws IOException {
    return releasesWithBackups().stream()
        .filter(release -> !release.commit().equals("282af6ef"))
        .toList();
  }

  /// These also have disk marks.
  static List<Release> releasesWithRecoveries() throws IOException {
    return releasesWithTransactions().stream()
        .filter(release -> !release.commit().equals("e540eb60"))
        .toList();
  }

  @ParameterizedTest
  @MethodSource("releases")
  void aClusterOpensAndAnExportLoads(Release release) throws Exception {
    StoredData data = copyOf(release);
    Answers cluster = data.start(clusters);
    Path export = release.data().resolve("export.txt");

    cluster.check(release.data().resolve("cluster.txt"));
    cluster.check(export);
    if (releasesWithBackups().contains(release)) {
      itsRepositoryIsContinued(cluster, data.directory());
    }

    // No checksum guards an export: only the comparison can notice this.
    data.moveAByte("export.ndjson", "", "in-a-table\"}");
    assertThatThrownBy(() -> cluster.check(export)).hasMessageContaining("ni-a-table");
  }

  /// The cluster's own repository gets another key, more log and a new backup, and is pruned.
  private static void itsRepositoryIsContinued(Answers cluster, Path directory) throws Exception {
    Files.writeString(directory.resolve("new.key"), "n".repeat(32));
    String repository = " $DIR/backup --key-file $DIR/new.key";
    String old =
        cluster
            .member("backup verify $DIR/backup --key-file $DIR/backup.key", "backup")
            .orElseThrow();
    cluster.run("backup key $DIR/backup --key-file $DIR/backup.key --new-key-file $DIR/new.key");
    Thread follow =
        Thread.ofPlatform()
            .start(() -> cluster.member("backup follow --every 200ms" + repository, "until"));
    try {
      cluster.run("put continued yes");
      Instant written = Instant.now();
      await()
          .atMost(Faults.TIMEOUT)
          .pollInterval(Duration.ofSeconds(1))
          .until(() ->
              cluster
                      .member("backup verify" + repository, "at")
                      .map(Instant::parse)
                      .filter(written::isBefore)
                      .isPresent()
                  && !cluster
                      .member("backup verify" + repository, "backup")
                      .orElse(old)
                      .equals(old));
    } finally {
      follow.interrupt();
      follow.join();
    }
    cluster.run("backup verify --backup " + old + repository);
    cluster.run("backup create --keep 2" + repository);
    cluster.run("backup verify" + repository);
    cluster.run("backup restore --keyspace default --into continued" + repository);
    assertThat(cluster.member("get continued --keyspace continued", "value")).hasValue("yes");
    assertThat(directory.resolve("backup/backups/" + old)).doesNotExist();
    cluster.run("del continued");
  }

  @ParameterizedTest
  @MethodSource("releases")
  void aStoreOpens(Release release) throws Exception {
    copyOf(release).alone().check(release.data().resolve("store.txt"));
  }

  @ParameterizedTest
  @MethodSource("releases")
  void aMovedByteInATableOrALogIsNoticed(Release release) throws Exception {
    StoredData table = copyOf(release);
    table.moveAByte("store", ".sst", "in-a-table");
    StoredData log = copyOf(release);
    log.moveAByte("store", ".wal", "in-the-log");

    for (StoredData data : List.of(table, log)) {
      assertThatThrownBy(() -> data.alone().check(release.data().resolve("store.txt")))
          .isInstanceOf(AssertionError.class)
          .hasMessageContaining("kv store");
    }
  }

  @ParameterizedTest
  @MethodSource("releasesWithBackups")
  void aBackupIsRestoredWithItsLog(Release release) throws Exception {
    Path answers = release.data().resolve("restore.txt");
    assertThat(Files.readString(answers)).as("written after the backup").contains("in-the-log");
    ProcessCluster empty = clusters.prepare(1, 2);
    empty.start();
    try (var client = empty.client()) {
      FeatureLevel.awaitCommon(client);
    }

    copyOf(release).in(empty).check(answers);
  }

  /// Only an intent has the second value of a committed transaction. The undecided ones are the
  /// control: they have the same intents, and must leave no value.
  @ParameterizedTest
  @MethodSource("releasesWithTransactions")
  void openTransactionsEndAsTheyWereDecided(Release release) throws Exception {
    copyOf(release).part("intents").start(clusters).check(release.data().resolve("intents.txt"));
  }

  @ParameterizedTest
  @MethodSource("releasesWithRecoveries")
  void aRecoveredClusterOpens(Release release) throws Exception {
    Path answers = release.data().resolve("recovered.txt");
    copyOf(release).part("recovered").start(clusters).check(answers);
  }

  /// Nobody knows whether the lost nodes have served since the confirmation was stored. So it ends,
  /// and a new plan gives the data that the release's plan gave.
  @ParameterizedTest
  @MethodSource("releasesWithRecoveries")
  void aStoredConfirmationEndsAndANewPlanRecoversTheSameData(Release release) throws Exception {
    StoredData.Running survivor = copyOf(release).part("stopped").launch(clusters);
    ServerProcess node = survivor.nodes().getFirst();
    Answers answers = survivor.answers();
    survivor.waitFor(
        "the confirmation to end",
        () -> node.output().stream().anyMatch(line -> line.contains("has ended, because")));

    var patiently = await().atMost(Duration.ofSeconds(90)).pollInterval(Duration.ofMillis(500));
    String plan =
        patiently.until(() -> answers.member("recover", "plan_id"), Optional::isPresent).get();
    patiently.until(() -> {
      node.restartIfItSaid("the recovery");
      return answers
          .member("recover --timeout 5s --confirm " + plan, "state")
          .equals(Optional.of("recovered"));
    });
    answers.check(release.data().resolve("stopped.txt"), command -> !command.startsWith("recover"));
  }

  @ParameterizedTest
  @MethodSource("releasesWithRecoveries")
  void aSurvivorServesAloneAndKnowsThePlanOfItsRecovery(Release release) throws Exception {
    StoredData.Running survivor = copyOf(release).part("survivor").launch(clusters);
    survivor.waitFor("the survivor to serve", () -> survivor.answers().succeeds("get counter"));
    survivor.answers().check(release.data().resolve("survivor.txt"));
  }

  /// No other node runs, so only its disk can tell this one.
  @ParameterizedTest
  @MethodSource("releasesWithRecoveries")
  void aDiskThatARecoveryHasGivenUpDoesNotStart(Release release) throws Exception {
    ServerProcess node = copyOf(release).part("superseded").launch(clusters).nodes().getFirst();

    assertThat(node.awaitEnd()).isOne();
    assertThat(node.output()).anyMatch(line -> line.contains("recovered without this disk"));
  }

  /// No other node runs, so only its disk can tell this one.
  @ParameterizedTest
  @MethodSource("releasesWithRecoveries")
  void aDiskThatWasSetBackStillWaitsToBeReplaced(Release release) throws Exception {
    StoredData.Running running = copyOf(release).part("set-back").launch(clusters);
    ServerProcess node = running.nodes().getFirst();
    String reason = "node-2 was set back to an older copy: node node-0 has seen";

    running.waitFor(reason, () -> node.output().stream().anyMatch(line -> line.contains(reason)));
    assertThat(node.dataDirectory().resolve("set-back")).exists();
  }

  private StoredData copyOf(Release release) throws IOException {
    return StoredData.of(release, clusters.directory());
  }
}
