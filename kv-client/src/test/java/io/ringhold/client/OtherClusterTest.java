package io.ringhold.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.ringhold.api.v1.PutRequest;
import io.ringhold.api.v1.ScanRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What a client does when an address leads to another cluster than it has before, or than it
/// should.
@Tag("slow")
class OtherClusterTest {
  private static final Duration AMPLE = Duration.ofMinutes(1);
  private static final Duration HOUR = Duration.ofHours(1);

  @AutoClose private final FakeCluster cluster = new FakeCluster();
  @AutoClose private final FakeCluster other = new FakeCluster();
  @AutoClose private final KvClient client = cluster.client();
  private final Store<String> store = storeOf(client);

  OtherClusterTest() throws IOException {}

  @ParameterizedTest
  @CsvSource({"true, true", "true, false", "false, true", "false, false"})
  void aTunnelNeverLeadsToTheClusterAtTheMembersAddresses(boolean farChecks, boolean nearChecks) {
    cluster.checksId = farChecks;
    other.checksId = nearChecks;
    try (var tunnelled = throughTunnel()) {
      assertWrongCluster(() -> tunnelled.admin().flush("a"));
      // After a failure at the endpoint the client tries the members.
      cluster.node("b").next(FakeNode.error(Errors.retry("NOT_READY", 1, Map.of())));
      storeOf(tunnelled).put("site", "far");
      assertThat(storeOf(tunnelled).get("site")).contains("far");
      assertThat(storeOf(tunnelled).keys()).containsExactly("site");
      tunnelled.admin().drainNode("a", 1);
    }
    assertThat(other.seen).isEmpty();
  }

  /// This is the control: only the id keeps the client from the other nodes.
  @ParameterizedTest
  @CsvSource({"true, true", "true, false", "false, true", "false, false"})
  void membersWithTheSameIdAreUsedWhateverTheirBuild(boolean farChecks, boolean nearChecks) {
    cluster.checksId = farChecks;
    other.checksId = nearChecks;
    other.id = cluster.id;
    try (var tunnelled = throughTunnel()) {
      await()
          .atMost(AMPLE)
          .until(() -> storeOf(tunnelled).put("a", "1") > 0 && !other.seen.isEmpty());
    }
  }

  private KvClient throughTunnel() {
    return new KvClient(
        KvClientOptions.to("tunnel:1").withDeadline(AMPLE),
        address ->
            FakeCluster.connecting(
                (address.equals("tunnel:1") ? cluster.node("b") : other.node("a")).address()));
  }

  @Test
  void aClusterThatIsNoRecoveryGetsNothingUntilTheOwnIsBack() throws InterruptedException {
    store.put("a", "1");
    String own = cluster.id;
    try (var watch = client.watch("", ScanRange.all(), Watch.FROM_NOW, false)) {
      cluster.isRecovery = false;
      cluster.id = "stranger";
      cluster.seen.clear();
      cluster.watches.take().onCompleted();
      for (ThrowingCallable call :
          List.<ThrowingCallable>of(
              () -> store.put("a", "2"),
              () -> store.get("a"),
              () -> client.admin().cluster(),
              watch::nextPage)) {
        assertThatThrownBy(call)
            .isInstanceOf(RefusedException.class)
            .hasFieldOrPropertyWithValue("reason", "WRONG_CLUSTER")
            .hasMessageContaining("no recovery of this client's cluster " + own);
      }
    }
    assertThat(cluster.seen).isEmpty();

    cluster.id = own;
    assertThat(store.get("a")).contains("1");
  }

  @Test
  void aRecoveryIsFollowedAfterAStrangerAndNotLeftForIt() {
    var options = KvClientOptions.to(cluster.node("a").address(), other.node("a").address());
    other.isRecovery = false;
    try (var mixed = new KvClient(options.withDeadline(AMPLE), FakeCluster::connecting)) {
      storeOf(mixed).put("a", "1");
      cluster.isRecovery = false;
      cluster.id = "stranger";
      assertWrongCluster(() -> storeOf(mixed).get("a"));

      cluster.isRecovery = true;
      cluster.id = "recovered";
      cluster.node("a").next(FakeNode.error(Errors.retry("NOT_READY", 1, Map.of())));
      await().atMost(AMPLE).ignoreExceptions().until(() -> storeOf(mixed).put("a", "2") > 0);
      assertThat(mixed.admin().cluster().known().clusterId()).isEqualTo("recovered");
    }
    assertThat(other.seen).isEmpty();
  }

  @Test
  void callsAndNewOperationsGoOnInARecoveredCluster() {
    store.put("a", "1");
    cluster.id = "second";
    store.put("a", "2");
    cluster.id = "third";
    assertThat(store.update("a", old -> old + "3")).isEqualTo("23");
    cluster.id = "fourth";
    assertThat(store.keys()).containsExactly("a");
    cluster.id = "fifth";
    assertThat(client.admin().cluster().known().clusterId()).isEqualTo("fifth");
  }

  @Test
  void aWriteInDoubtIsNotRepeatedInANewCluster() {
    cluster
        .node("a")
        .next((change, observer) -> {
          change.run();
          cluster.id = "new";
          observer.onError(Errors.indeterminate());
        });

    assertThatThrownBy(() -> store.put("a", "1")).isInstanceOf(IndeterminateException.class);
    assertThat(cluster.seen(PutRequest.class)).hasSize(1);
  }

  @Test
  void aVersionOrAnEpochIsNotTakenToANewCluster() {
    long version = store.put("a", "1");
    cluster.id = "second";
    assertWrongCluster(() -> store.put("a", "2", WriteOption.ifVersion(version)));
    long epoch = client.admin().cluster().known().epoch();
    cluster.id = "third";
    assertWrongCluster(() -> client.admin().drainNode("a", epoch));
    assertThat(cluster.seen).hasSize(1);
  }

  @Test
  void aReceiptIsNotSentToANewCluster() {
    var session = store.withReadLevel(ReadLevel.session(new Receipt(0, 1, 99)));
    store.put("a", "1");
    replaceCluster();

    assertThat(session.keys()).containsExactly("a");
    assertThat(((ScanRequest) cluster.seen.getLast().request()).getLevel().getLinearizable())
        .isTrue();
  }

  @Test
  void whatWasReadInOneClusterIsNotWrittenToAnother() {
    store.put("a", "1");
    assertWrongCluster(() -> store.update("a", _ -> replaceCluster()));
    assertWrongCluster(() ->
        new Ringhold(client)
            .transact(tx -> {
              tx.put(store, "a", tx.get(store, "a").orElseThrow() + replaceCluster());
              return true;
            }));
    assertThat(store.get("a")).contains("1");
  }

  @Test
  void aRangeIsNotContinuedInANewCluster() {
    for (int key = 0; key < 200; key++) {
      cluster.put(("k" + key).getBytes(UTF_8), ByteString.EMPTY);
    }
    var keys = store.keys().iterator();
    keys.next();
    replaceCluster();
    assertWrongCluster(() -> keys.forEachRemaining(_ -> {}));
    assertWrongCluster(() -> client.count("", ScanRange.all(), _ -> replaceCluster()));
  }

  @Test
  void aWatchEndsWithItsCluster() throws InterruptedException {
    try (var watch = client.watch("", ScanRange.all(), Watch.FROM_NOW, false)) {
      cluster.id = "new";
      cluster.watches.take().onCompleted();
      assertWrongCluster(watch::nextPage);
      assertThat(cluster.watches).isEmpty();
    }
  }

  @Test
  void aMirrorLoadsTheNewCluster() throws InterruptedException {
    store.put("old", "1");
    try (var mirror = store.mirror()) {
      store.delete("old");
      cluster.id = "new";
      cluster.watches.take().onCompleted();
      await().atMost(AMPLE).until(() -> mirror.toMap().isEmpty());
    }
  }

  @Test
  void aLockCountsOnlyInItsClusterThoughAnotherHasTheSameToken() {
    Lease old = store.lock("lock", HOUR);
    replaceCluster();
    Lease fresh = store.lock("lock", HOUR);
    assertThat(fresh.fence()).isEqualTo(old.fence());
    cluster.seen.clear();

    assertWrongCluster(() -> store.fenced(old.fence()).put("a", "1"));
    assertWrongCluster(() ->
        new Ringhold(client)
            .transact(tx -> {
              tx.put(store.fenced(old.fence()), "a", "1");
              return true;
            }));
    old.close();
    assertThat(cluster.seen).isEmpty();
    store.fenced(fresh.fence()).put("a", "1");
  }

  @Test
  void aStrayEndpointIsNotUsed() {
    var options = KvClientOptions.to(cluster.node("a").address(), other.node("a").address());
    try (var mixed = new KvClient(options.withDeadline(AMPLE), FakeCluster::connecting)) {
      storeOf(mixed).put("a", "1");
      cluster.close();
      assertThatThrownBy(() -> storeOf(mixed).withDeadline(Duration.ofSeconds(1)).get("a"))
          .isInstanceOf(UnavailableException.class);
    }
    assertThat(other.seen).isEmpty();
  }

  /// Returns the id of the new cluster, after another call has taken the client there.
  private String replaceCluster() {
    cluster.id = UUID.randomUUID().toString();
    client.clusterMap();
    return cluster.id;
  }

  private static Store<String> storeOf(KvClient client) {
    return new Ringhold(client).keyspace("default").strings();
  }

  private static void assertWrongCluster(ThrowingCallable call) {
    assertThatThrownBy(call).hasFieldOrPropertyWithValue("reason", "WRONG_CLUSTER");
  }
}
