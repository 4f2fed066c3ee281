package io.ringhold.verify;

import static io.ringhold.verify.WatchIT.bytes;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ringhold.backup.Backup;
import io.ringhold.backup.BackupRate;
import io.ringhold.backup.Bucket;
import io.ringhold.backup.KeyVersion;
import io.ringhold.backup.LogShipper;
import io.ringhold.backup.Replay;
import io.ringhold.backup.Repository;
import io.ringhold.backup.Restore;
import io.ringhold.backup.Retention;
import io.ringhold.client.Condition;
import io.ringhold.client.Entry;
import io.ringhold.client.Keyspace;
import io.ringhold.client.KvAdmin;
import io.ringhold.client.KvClient;
import io.ringhold.client.Operation;
import io.ringhold.client.ReadLevel;
import io.ringhold.client.Scan;
import io.ringhold.client.ScanRange;
import io.ringhold.client.Scope;
import io.ringhold.client.Siblings;
import io.ringhold.tooling.connection.EpochRetry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// One writer makes numbered changes, one after the other. So the state of any moment is known from
/// the number alone.
@Tag("stored-data")
class BackupIT extends WithUsers {
  private static final BackupRate UNLIMITED = new BackupRate.Fixed(0);
  private static final String KEY = "0123456789abcdef".repeat(2);

  private final AtomicLong steps = new AtomicLong();
  private volatile boolean runs = true;

  /// The moment has at least `stepsMin` steps, and at most `stepsMax`.
  private record Mark(long stepsMin, Replay.Moment moment, long stepsMax) {}

  private static Operation step(long number) {
    return number % 5 == 4
        ? Operation.delete(bytes("k" + number * 7 % 301))
        : Operation.put(bytes("k" + number * 7 % 301), bytes(number));
  }

  private static Map<String, String> stateAfter(long steps) {
    Map<String, String> state = new TreeMap<>();
    for (long number = 0; number < steps; number++) {
      Operation step = step(number);
      state.compute(
          new String(step.key(), UTF_8),
          (_, _) -> step instanceof Operation.Put put ? new String(put.value(), UTF_8) : null);
    }
    return state;
  }

  private static Map<String, String> state(KvClient client, String keyspace) {
    Map<String, String> state = new TreeMap<>();
    try (Scan scan = client.scan(keyspace, ScanRange.all(), ReadLevel.LINEARIZABLE)) {
      scan.forEachRemaining(
          entry -> state.put(new String(entry.key(), UTF_8), new String(entry.value(), UTF_8)));
    }
    return state;
  }

  private Mark mark() {
    long begun = steps.get();
    await().atMost(Faults.TIMEOUT).until(() -> steps.get() > begun + 50);
    long before = steps.get();
    Instant now = Instant.now();
    await()
        .pollInterval(Duration.ofMillis(2))
        .until(() -> System.currentTimeMillis() > now.toEpochMilli());
    return new Mark(before, new Replay.Moment(null, now), steps.get() + 1);
  }

  private Mark backUp(KvClient client, Repository repository) throws Exception {
    long before = steps.get();
    return new Mark(
        before,
        new Replay.Moment(
            Backup.create(client.options(), repository, UNLIMITED, _ -> {}).id(), null),
        steps.get() + 1);
  }

  private void restore(
      Repository repository, Replay.Moment moment, Restore.Selection selection, KvClient client)
      throws Exception {
    try (var replay = Replay.of(repository, moment, clusters.directory(), _ -> {})) {
      Restore.run(replay, selection, client, _ -> {}, Assertions::fail);
    }
  }

  @Test
  void eachMomentComesBackInAnotherCluster() throws Exception {
    Bucket bucket = Bucket.at(clusters.directory().toString(), Map.of());
    var repository = new Repository(bucket, KEY);
    List<Mark> marks = liveAndDie(repository);

    start(1, Timeouts.HALF);
    try (var client = admin()) {
      client.delete("", new byte[1], Condition.NONE); // start has written it
      aClusterInUseIsRefused(repository, client);
      restore(repository, Replay.Moment.LATEST, Restore.Selection.ALL, client);
      assertThat(state(client, "")).isEqualTo(stateAfter(steps.get()));
      assertThat(client.admin().cluster().known().keyspaces())
          .map(Keyspace::name)
          .containsExactlyInAnyOrder("default", "carts", "views", "tags");
      availableKeyspacesAreBack(repository, client);
      aResumedRestoreWritesEachValueAgain(repository, client);
      assertThat(client.admin().access().list().users()).hasSize(1);
      assertThatThrownBy(
              () -> restore(repository, Replay.Moment.LATEST, Restore.Selection.ALL, client))
          .hasMessageContaining("already has keys");
      for (Mark mark : marks) {
        restore(
            repository, mark.moment(), new Restore.Selection("default", "then", "", true), client);
        assertThat(
                LongStream.rangeClosed(mark.stepsMin(), mark.stepsMax())
                    .mapToObj(BackupIT::stateAfter)
                    .anyMatch(state(client, "then")::equals))
            .as("%s", mark)
            .isTrue();
      }
      restore(
          repository,
          marks.get(1).moment(),
          new Restore.Selection("dropped", null, "a", false),
          client);
      assertThat(state(client, "dropped")).containsOnlyKeys("a");
      assertThat(
              client
                  .get("dropped", bytes("a"), ReadLevel.LINEARIZABLE)
                  .entry()
                  .orElseThrow()
                  .expiresAt())
          .isNotNull();

      anInterruptedRestoreGoesOnAndOverwritesNothing(repository, client);
      assertThat(Retention.keep(repository, 1, Duration.ZERO, Assertions::fail)).hasSize(1);
      Replay.of(repository, Replay.Moment.LATEST, clusters.directory(), _ -> {}).close();
      bucket.delete(bucket.list("log/").reversed().get(1));
      assertThatThrownBy(
              () -> restore(repository, Replay.Moment.LATEST, Restore.Selection.ALL, client))
          .hasMessageContaining("has a gap");
    }
  }

  private static void fillAvailable(KvClient client) {
    AvailableIT.create(client, "carts", Keyspace.Policy.SIBLINGS, 3);
    AvailableIT.create(client, "views", Keyspace.Policy.COUNTER, 3);
    AvailableIT.create(client, "tags", Keyspace.Policy.ADD_WINS_SET, 3);
    for (String value : List.of("eggs", "milk")) {
      AvailableIT.repeated(() -> client.available("carts").put(bytes("ada"), bytes(value), ""));
      AvailableIT.repeated(() -> client.available("tags").add(bytes("ada"), bytes(value)));
    }
    AvailableIT.repeated(() -> client.available("carts").replace(bytes("full"), large(0)));
    for (int sibling : List.of(1, 2)) {
      client.available("carts").withQuorums(1, 1).put(bytes("full"), large(sibling), "");
    }
    // With W = 1 its answer depends on no other node, so it needs no retry.
    client.available("views").withQuorums(1, 1).increment(bytes("ada"), -7);
    AvailableIT.awaitEqual(client);
  }

  /// A key has room for three of these.
  private static byte[] large(int number) {
    return Arrays.copyOf(bytes(number), 900_000);
  }

  /// A value that a read shows may be on one disk only, or be deleted on another replica.
  private void aResumedRestoreWritesEachValueAgain(Repository repository, KvClient client)
      throws Exception {
    for (String name : List.of("carts", "tags")) {
      var again = new Restore.Selection(name, name + "-again", "", false);
      var keys = client.available(name + "-again");
      interrupt(repository, again, client);
      Siblings before = keys.get(bytes("ada"));
      restore(repository, Replay.Moment.LATEST, again, client);
      Siblings after = keys.get(bytes("ada"));
      assertThat(after.context()).isNotEqualTo(before.context());
      assertThat(after.values()).hasSize(2).hasSameSizeAs(before.values());
    }
    assertThat(client.available("carts-again").get(bytes("full")).values()).hasSize(3);
  }

  /// One node is dead, so R = 3 cannot be reached.
  private void anUnreadableKeyspaceIsLeftOut(KvClient client) throws Exception {
    var other = new Repository(Bucket.at(clusters.directory().toString(), Map.of()), KEY);
    String complete = Backup.create(client.options(), other, UNLIMITED, _ -> {}).id();
    KvAdmin admin = client.admin();
    change(
        admin.access(),
        epoch ->
            admin.createAvailableKeyspace(
                "fragile",
                Keyspace.Limits.UNCHANGED,
                Keyspace.Policy.SIBLINGS,
                new Keyspace.Quorums(3, 3, 1),
                epoch));

    var impatient = client.options().withDeadline(Duration.ofSeconds(4));
    assertThat(Backup.create(impatient, other, UNLIMITED, _ -> {}).leftOut())
        .containsExactly("fragile");
    assertThat(Retention.keep(other, 1, Duration.ZERO, Assertions::fail)).doesNotContain(complete);
    try (var replay = Replay.of(other, Replay.Moment.LATEST, clusters.directory(), _ -> {})) {
      assertThat(replay.lacks()).singleElement().asString().contains("fragile");
    }
    var fragile = new Restore.Selection("fragile", null, "", false);
    assertThatThrownBy(() -> restore(other, Replay.Moment.LATEST, fragile, client))
        .hasMessageContaining("lacks the AVAILABLE keyspace fragile");
    change(admin.access(), epoch -> admin.dropKeyspace("fragile", epoch));
  }

  private void availableKeyspacesAreBack(Repository repository, KvClient client) throws Exception {
    byte[] key = bytes("ada");
    for (String name : List.of("carts", "tags")) {
      assertThat(client.available(name).get(key).values())
          .containsExactlyInAnyOrder(bytes("eggs"), bytes("milk"));
    }
    assertThat(client.available("views").get(key).count()).isEqualTo(-7);

    for (String mistake : List.of("a", "ada", "ann")) {
      client.available("carts").put(bytes(mistake), bytes("mistake"), "");
    }
    var undo = new Restore.Selection("carts", null, "a", true);
    restore(repository, Replay.Moment.LATEST, undo, client);
    assertThat(client.available("carts").get(key).values()).hasSize(2);
    try (Scan left = client.scan("carts", ScanRange.all())) {
      assertThat(left).toIterable().map(Entry::key).containsExactly(key, bytes("full"));
    }

    var twice = new Restore.Selection("views", "twice", "", false);
    interrupt(repository, twice, client);
    restore(repository, Replay.Moment.LATEST, twice, client);
    assertThat(client.available("twice").get(key).count()).isEqualTo(-7);

    var intoStrong = new Restore.Selection("tags", "default", "", true);
    assertThatThrownBy(() -> restore(repository, Replay.Moment.LATEST, intoStrong, client))
        .hasMessageContaining("is STRONG, but");
  }

  private void aClusterInUseIsRefused(Repository repository, KvClient client) {
    KvAdmin admin = client.admin();
    EpochRetry.change(
        admin, epoch -> admin.createKeyspace("newer", Keyspace.Limits.UNCHANGED, epoch));
    client.put("newer", bytes("a"), bytes(1), Condition.NONE);
    assertThatThrownBy(
            () -> restore(repository, Replay.Moment.LATEST, Restore.Selection.ALL, client))
        .hasMessageContaining("newer already has keys");
    EpochRetry.change(admin, epoch -> admin.dropKeyspace("newer", epoch));
  }

  private void anInterruptedRestoreGoesOnAndOverwritesNothing(
      Repository repository, KvClient client) throws Exception {
    var plain = new Restore.Selection("default", "replaced", "", false);
    interrupt(repository, plain, client);
    restore(
        repository,
        Replay.Moment.LATEST,
        new Restore.Selection("default", "replaced", "", true),
        client);
    assertThat(client.admin().cluster().known().keyspaces())
        .noneMatch(keyspace -> keyspace.name().startsWith("restoring-"));

    interrupt(repository, new Restore.Selection("default", "replaced", "", true), client);
    client.put("replaced", bytes("not deleted yet"), bytes(1), Condition.NONE);
    assertThatThrownBy(() -> restore(repository, Replay.Moment.LATEST, plain, client))
        .hasMessageContaining("already has keys");

    var selection = new Restore.Selection("default", "resumed", "", false);
    interrupt(repository, selection, client);
    var expected = new TreeMap<>(stateAfter(steps.get()));
    client.delete("resumed", bytes(expected.lastKey()), Condition.NONE);
    client.put("resumed", bytes(expected.firstKey()), bytes("newer"), Condition.NONE);
    expected.put(expected.firstKey(), "newer");
    restore(repository, Replay.Moment.LATEST, selection, client);
    assertThat(state(client, "resumed")).isEqualTo(expected);
  }

  private void interrupt(Repository repository, Restore.Selection selection, KvClient client)
      throws Exception {
    try (var replay = Replay.of(repository, Replay.Moment.LATEST, clusters.directory(), _ -> {})) {
      assertThatThrownBy(() ->
              Restore.run(
                  replay,
                  selection,
                  client,
                  _ -> {
                    throw new IllegalStateException("killed");
                  },
                  Assertions::fail))
          .hasMessage("killed");
    }
  }

  private List<Mark> liveAndDie(Repository repository) throws Exception {
    List<Mark> marks = new ArrayList<>();
    try (var threads = Executors.newVirtualThreadPerTaskExecutor();
        var source = clusters.three(2);
        var client = source.client(Faults.TIMEOUT)) {
      KvAdmin admin = client.admin();
      client.acquire("", "in the checkpoint", bytes(""), Duration.ofHours(1)).abandon();
      change(admin.access(), epoch -> admin.access().setUser("ada", List.of(), epoch));
      Future<?> writer =
          threads.submit(() -> {
            for (; runs; steps.incrementAndGet()) {
              client.batch("", List.of(step(steps.get())), Scope.ATOMIC);
            }
          });
      fillAvailable(client);
      // During an election the followers may refuse.
      await().atMost(Faults.TIMEOUT).untilAsserted(() -> aBackupSparesThePreferredLeaders(client));
      ship(client, repository);
      marks.add(backUp(client, repository));
      client.acquire("", "in the log", bytes(""), Duration.ofHours(1)).abandon();
      EpochRetry.change(
          admin, epoch -> admin.createKeyspace("dropped", Keyspace.Limits.UNCHANGED, epoch));
      Stream.of("a", "b")
          .forEach(key ->
              client.put("dropped", bytes(key), bytes(1), Condition.NONE, Duration.ofDays(1)));
      marks.add(mark());
      ship(client, repository);
      EpochRetry.change(admin, epoch -> admin.dropKeyspace("dropped", epoch));

      SplitsIT.split(admin, 1, 2);
      marks.add(mark());
      source.busiestLeader(client).kill();
      marks.add(mark());
      marks.add(backUp(client, repository));
      marks.add(mark());
      ship(client, repository);
      runs = false;
      writer.get();
      anUnreadableKeyspaceIsLeftOut(client);
      ship(client, repository);
    }
    return marks;
  }

  private void aBackupSparesThePreferredLeaders(KvClient client) throws Exception {
    var other = new Repository(Bucket.at(clusters.directory().toString(), Map.of()), KEY);
    List<String> progress = new ArrayList<>();
    Backup.create(client.options(), other, UNLIMITED, progress::add);
    for (var shard : client.admin().cluster().known().shards()) {
      assertThat(progress)
          .filteredOn(line -> line.startsWith("shard %d: copying".formatted(shard.shard())))
          .isNotEmpty()
          .noneMatch(line -> line.contains(" from " + shard.nodes().getFirst() + ","));
    }
  }

  /// Each time with a new shipper, which has to find out where the log ends.
  private static void ship(KvClient client, Repository repository) throws Exception {
    try (var shipper = shipper(client, repository)) {
      while (shipper.ship().more()) {}
    }
  }

  private static LogShipper shipper(KvClient client, Repository repository) throws Exception {
    return new LogShipper(
        client.options(),
        repository,
        gap -> {
          throw new AssertionError(gap);
        });
  }

  @Test
  void aWriteNamesAMomentAndLaterKeyspacesAreNoPartOfIt() throws Exception {
    start(1, Timeouts.HALF);
    try (var client = admin();
        var repository =
            new Repository(Bucket.at(clusters.directory().toString(), Map.of()), KEY)) {
      backUp(client, repository);
      ship(client, repository);
      long version = client.put("", bytes("a"), bytes("right"), Condition.NONE).version();
      long answeredAtMs = System.currentTimeMillis();
      await().until(() -> System.currentTimeMillis() > answeredAtMs);
      client.put("", bytes("a"), bytes("wrong"), Condition.NONE);
      KvAdmin admin = client.admin();
      EpochRetry.change(
          admin, epoch -> admin.createKeyspace("later", Keyspace.Limits.UNCHANGED, epoch));
      client.put("later", bytes("b"), bytes("stays"), Condition.NONE);
      List<Operation> both = Collections.nCopies(2, Operation.put(bytes("c"), bytes(1)));
      long twice = client.batch("", both, Scope.ATOMIC).versions().getFirst();
      ship(client, repository);

      var moment = new Replay.Moment(null, new KeyVersion("a", version).timeIn(repository));
      restore(repository, moment, new Restore.Selection(null, null, "", true), client);

      assertThat(state(client, "")).containsEntry("a", "right");
      assertThat(state(client, "later")).containsEntry("b", "stays");
      assertThatThrownBy(() -> new KeyVersion("c", twice).timeIn(repository))
          .hasMessageContaining("in the same millisecond");
      assertThatThrownBy(() -> new KeyVersion("b", version).timeIn(repository))
          .hasMessageContaining("has no write of 'b'");
    }
    editsAndDeletedPrefixesComeBackFromTheLog();
  }

  private void editsAndDeletedPrefixesComeBackFromTheLog() throws Exception {
    try (var client = admin();
        var repository =
            new Repository(Bucket.at(clusters.directory().toString(), Map.of()), KEY)) {
      for (String key : List.of("counted", "kept", "for ever", "gone/1", "gone/2")) {
        client.put("", bytes(key), bytes("1"), Condition.NONE, Duration.ofDays(1));
      }
      backUp(client, repository);
      ship(client, repository);
      client.increment("", bytes("counted"), 41);
      client.putKeepingTtl("", bytes("kept"), bytes("2"), Condition.NONE);
      client.setTtl("", bytes("for ever"), Duration.ZERO, Condition.NONE);
      client.deleteRange("", ScanRange.prefix(bytes("gone/")));
      ship(client, repository);

      var copy = new Restore.Selection("default", "copy", "", true);
      restore(repository, Replay.Moment.LATEST, copy, client);

      assertThat(state(client, "copy"))
          .containsAllEntriesOf(Map.of("counted", "42", "kept", "2", "for ever", "1"))
          .doesNotContainKeys("gone/1", "gone/2");
      assertThat(List.of("counted", "kept", "for ever"))
          .filteredOn(key -> client.ttl("copy", bytes(key)).orElseThrow().isPositive())
          .containsExactly("counted", "kept");
    }
  }

  @Test
  void aMomentBetweenTwoUploadsHasItsUsersAndKeyspaces() throws Exception {
    start(1, Timeouts.HALF);
    try (var client = admin();
        var repository =
            new Repository(Bucket.at(clusters.directory().toString(), Map.of()), KEY)) {
      KvAdmin admin = client.admin();
      change(admin.access(), epoch -> admin.access().setUser("leaver", List.of(), epoch));
      backUp(client, repository);
      ship(client, repository);
      change(admin.access(), epoch -> admin.access().dropUser("leaver", epoch));
      change(admin.access(), epoch -> admin.access().setUser("guest", List.of(), epoch));
      EpochRetry.change(
          admin, epoch -> admin.createKeyspace("brief", Keyspace.Limits.UNCHANGED, epoch));
      client.put("brief", bytes("a"), bytes("1"), Condition.NONE);
      Instant moment = Instant.now();
      await().until(() -> System.currentTimeMillis() > moment.toEpochMilli());
      EpochRetry.change(admin, epoch -> admin.dropKeyspace("brief", epoch));
      change(admin.access(), epoch -> admin.access().dropUser("guest", epoch));
      ship(client, repository);

      try (var replay =
          Replay.of(repository, new Replay.Moment(null, moment), clusters.directory(), _ -> {})) {
        Restore.run(
            replay, new Restore.Selection(null, null, "", true), client, _ -> {}, Assertions::fail);
        assertThat(replay.lacks()).isEmpty();
      }
      assertThat(admin.access().list().users())
          .map(user -> user.name())
          .contains("guest")
          .doesNotContain("leaver");
      assertThat(state(client, "brief")).containsOnlyKeys("a");
    }
  }

  @Test
  void aBackupThatDiffersFromItsReplicaIsCaught() throws Exception {
    start(Defect.WRONG_BACKUP_DIGEST, Timeouts.HALF);
    try (var client = admin();
        var repository =
            new Repository(Bucket.at(clusters.directory().toString(), Map.of()), KEY)) {
      Mark mark = backUp(client, repository);
      assertThatThrownBy(() -> restore(repository, mark.moment(), Restore.Selection.ALL, client))
          .hasMessageContaining("differs from the replica");
      // The digest of the next backup covers all keys again, and not only what is new.
      var all = new Restore.Selection(null, null, "", true);
      Mark next = backUp(client, repository);
      assertThatThrownBy(() -> restore(repository, next.moment(), all, client))
          .hasMessageContaining("differs from the replica");
    }
  }

  @Test
  void aFailingS3NeverLeadsToAWrongRestore() throws Exception {
    try (var s3 = new FaultyS3(clusters.directory());
        var repository = new Repository(s3.bucket(), KEY)) {
      start(1, Timeouts.HALF);
      try (var client = admin()) {
        client.batch(
            "", LongStream.range(0, 300).mapToObj(BackupIT::step).toList(), Scope.PER_SHARD);
        for (var fault : List.of(FaultyS3.Fault.FULL, FaultyS3.Fault.EXPIRED)) {
          s3.plan("PUT /bucket/orders/backups/", Collections.nCopies(100, fault));
          assertThatThrownBy(() -> backUp(client, repository))
              .hasMessageContainingAll(
                  "not finished", "cannot write s3://bucket/orders/", fault.name());
          assertThat(repository.list()).isEmpty();
        }
        s3.plan("PUT /bucket/orders/tables/", List.of(FaultyS3.Fault.ERROR));
        backUp(client, repository);
        assertThat(s3.planned).as("the tables of the failed attempts were reused").hasSize(1);

        client.put("", bytes("more"), bytes(1), Condition.NONE);
        s3.plan("PUT /bucket/orders/tables/", List.of(FaultyS3.Fault.ERROR, FaultyS3.Fault.BREAK));
        backUp(client, repository);
        assertThat(s3.planned).isEmpty();
        s3.plan("GET /bucket/orders/tables/", List.of(FaultyS3.Fault.ERROR, FaultyS3.Fault.BREAK));
        var copy = new Restore.Selection("default", "copy", "", true);
        restore(repository, Replay.Moment.LATEST, copy, client);
        assertThat(s3.planned).isEmpty();

        Path table = s3.anyTable();
        byte[] content = Files.readAllBytes(table);
        content[content.length / 2] ^= 1;
        Files.write(table, content);
        assertThatThrownBy(() -> restore(repository, Replay.Moment.LATEST, copy, client))
            .hasMessageContaining("is damaged");
        Files.delete(table);
        assertThatThrownBy(() -> restore(repository, Replay.Moment.LATEST, copy, client))
            .hasMessageContaining("missing");
        assertThat(state(client, "copy")).isEqualTo(state(client, ""));
        restore(repository, backUp(client, repository).moment(), copy, client);
        theLogHasNoGapAfterFailedUploads(s3, repository, client);
      }
    }
  }

  private void theLogHasNoGapAfterFailedUploads(FaultyS3 s3, Repository repository, KvClient client)
      throws Exception {
    ship(client, repository);
    backUp(client, repository);
    try (var shipper = shipper(client, repository)) {
      for (var fault : List.of(FaultyS3.Fault.FULL, FaultyS3.Fault.EXPIRED)) {
        client.put("", bytes(fault), bytes(1), Condition.NONE);
        s3.plan("PUT /bucket/orders/log/", Collections.nCopies(100, fault));
        assertThatThrownBy(shipper::ship).hasMessageContaining(fault.name());
      }
      s3.plan("PUT /bucket/orders/log/", List.of(FaultyS3.Fault.ERROR, FaultyS3.Fault.BREAK));
      while (shipper.ship().more()) {}
      assertThat(s3.planned).isEmpty();
    }
    restore(
        repository,
        Replay.Moment.LATEST,
        new Restore.Selection("default", "logged", "", false),
        client);
    assertThat(state(client, "logged"))
        .containsKeys("FULL", "EXPIRED")
        .isEqualTo(state(client, ""));
  }
}
