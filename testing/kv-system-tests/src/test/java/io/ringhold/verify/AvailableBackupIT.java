package io.ringhold.verify;

import static io.ringhold.verify.AvailableIT.awaitEqual;
import static io.ringhold.verify.AvailableIT.repeated;
import static io.ringhold.verify.WatchIT.bytes;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringhold.backup.Backup;
import io.ringhold.backup.BackupRate;
import io.ringhold.backup.Bucket;
import io.ringhold.backup.LogShipper;
import io.ringhold.backup.Replay;
import io.ringhold.backup.Repository;
import io.ringhold.backup.Restore;
import io.ringhold.client.AvailableKeyspace;
import io.ringhold.client.Keyspace;
import io.ringhold.client.KvClient;
import io.ringhold.client.KvException;
import io.ringhold.client.Scan;
import io.ringhold.client.ScanRange;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The log of backups follows AVAILABLE keyspaces while nodes stop and start.
@Tag("stored-data")
@SuppressWarnings("NullAway.Init") // the test makes its client and repository
class AvailableBackupIT extends WithUsers {
  private static final Duration TIMEOUT = Duration.ofSeconds(90);
  private static final BackupRate UNLIMITED = new BackupRate.Fixed(0);

  private KvClient client;
  private Repository repository;
  private int copies;

  @Test
  void aRestoreHasTheWritesAndDeletesSinceTheBackup() throws Exception {
    cluster = clusters.three(1);
    repository = repository();
    try (var connected = cluster.client(TIMEOUT)) {
      client = connected;
      AvailableIT.create(client, "carts", Keyspace.Policy.SIBLINGS, 3);
      AvailableIT.create(client, "last", Keyspace.Policy.LAST_WRITE_WINS_MAY_LOSE_DATA, 3);
      AvailableKeyspace carts = client.available("carts");
      List.of("ada", "bob")
          .forEach(key -> repeated(() -> carts.put(bytes(key), bytes("milk"), "")));
      repeated(() -> client.available("last").put(bytes("gone"), bytes("1"), ""));
      assertThat(Backup.create(client.options(), repository, UNLIMITED, _ -> {}).leftOut())
          .isEmpty();
      long unbrokenFromMs = ship().unbrokenFromMs();

      AvailableIT.create(client, "views", Keyspace.Policy.COUNTER, 3);
      AvailableIT.create(client, "tags", Keyspace.Policy.ADD_WINS_SET, 3);
      client.available("views").withQuorums(1, 1).increment(bytes("home"), 7);
      awaitEqual(client);
      cluster.node(2).kill();
      repeated(() -> carts.put(bytes("ada"), bytes("eggs"), ""));
      repeated(() -> carts.delete(bytes("bob"), ""));
      repeated(() -> client.available("tags").add(bytes("ada"), bytes("new")));
      var beforeMistake = new Replay.Moment(null, ship().until());
      repeated(() -> carts.replace(bytes("ada"), bytes("mistake")));
      ship();

      cluster.start();
      repeated(() -> client.available("last").delete(bytes("gone"), ""));
      awaitCollected("last");
      for (ServerProcess node : cluster.nodes()) {
        node.kill();
      }
      cluster.start();
      awaitEqual(client);
      assertThat(ship().unbrokenFromMs()).isEqualTo(unbrokenFromMs);

      assertThat(restored("carts", beforeMistake)).isEqualTo(Map.of("ada", "[eggs, milk]"));
      assertThat(restored("carts", Replay.Moment.LATEST)).isEqualTo(Map.of("ada", "[mistake]"));
      assertThat(restored("views", Replay.Moment.LATEST)).isEqualTo(Map.of("home", "[7]"));
      assertThat(restored("tags", Replay.Moment.LATEST)).isEqualTo(Map.of("ada", "[new]"));
      assertThat(restored("last", Replay.Moment.LATEST)).isEmpty();

      withWOfOneEachReplicaIsNeeded();
    }
  }

  /// The backup still has what R replicas show, but does not pass that off as complete.
  private void withWOfOneEachReplicaIsNeeded() throws Exception {
    var quorums = new Keyspace.Quorums(3, 1, 1);
    change(client.admin().access(), epoch -> client.admin().setQuorums("carts", quorums, epoch));
    awaitEqual(client);
    cluster.node(2).kill();
    try (var shipper = new LogShipper(client.options(), repository, Assertions::fail)) {
      await()
          .atMost(TIMEOUT)
          .pollInSameThread()
          .untilAsserted(() -> assertThat(shipper.ship().problem()).contains("carts", "too few"));
    }

    Repository other = repository();
    var impatient = client.options().withDeadline(Duration.ofSeconds(2));
    assertThat(Backup.create(impatient, other, UNLIMITED, _ -> {}).leftOut())
        .containsExactly("carts");
    try (var replay = Replay.of(other, Replay.Moment.LATEST, clusters.directory(), _ -> {})) {
      assertThat(replay.leftOut()).isEmpty();
      assertThat(replay.lacks()).singleElement().asString().contains("carts");
    }
  }

  private Repository repository() throws IOException {
    return new Repository(Bucket.at(clusters.directory().toString(), Map.of()), "k".repeat(32));
  }

  /// Ships all changes with a new shipper, which has to find its position in the log.
  private LogShipper.Shipped ship() throws Exception {
    try (var shipper = new LogShipper(client.options(), repository, Assertions::fail)) {
      return await()
          .atMost(TIMEOUT)
          .pollInSameThread()
          .until(shipper::ship, shipped -> !shipped.more() && shipped.problem() == null);
    }
  }

  /// Waits until no replica of a keyspace has a value or a tombstone.
  private void awaitCollected(String keyspace) {
    awaitEqual(client);
    await()
        .atMost(TIMEOUT)
        .ignoreExceptionsInstanceOf(KvException.class)
        .until(() ->
            cluster.nodes().stream()
                .map(node -> client.admin().status(ProcessCluster.endpoint(node)))
                .flatMap(status -> status.available().stream())
                .filter(replica -> replica.keyspace().equals(keyspace))
                .allMatch(replica -> replica.digest() == 0));
  }

  private Map<String, String> restored(String keyspace, Replay.Moment moment) throws Exception {
    String copy = "copy-" + ++copies;
    var selection = new Restore.Selection(keyspace, copy, "", false);
    try (var replay = Replay.of(repository, moment, selection, clusters.directory(), _ -> {})) {
      assertThat(replay.lacks()).isEmpty();
      Restore.run(replay, selection, client, _ -> {}, Assertions::fail);
    }
    Map<String, String> keys = new TreeMap<>();
    try (Scan scan = client.scan(copy, ScanRange.all())) {
      scan.forEachRemaining(entry ->
          keys.put(
              text(entry.key()),
              entry.values().stream().map(AvailableBackupIT::text).sorted().toList().toString()));
    }
    change(client.admin().access(), epoch -> client.admin().dropKeyspace(copy, epoch));
    return keys;
  }

  private static String text(byte[] bytes) {
    return new String(bytes, UTF_8);
  }
}
