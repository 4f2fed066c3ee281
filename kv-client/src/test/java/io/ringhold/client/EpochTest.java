package io.ringhold.client;

import static io.ringhold.client.FakeNode.error;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringhold.api.v1.PutRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// How a client follows a cluster whose nodes and shards move.
class EpochTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private static final byte[] KEY = "key".getBytes(UTF_8);

  private FakeCluster cluster;

  @BeforeEach
  void start() throws IOException {
    cluster = new FakeCluster();
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private static void put(KvClient client) {
    client.put("", KEY, KEY, Condition.NONE);
  }

  /// The client takes a map over in the background, some time after a node has counted the look.
  private void awaitSecondMap(KvClient client) {
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() -> {
          put(client);
          assertThat(cluster.node("a").toldEpochs).last().isEqualTo("2");
        });
  }

  private static FakeNode.Fault moved(long epoch) {
    return error(Errors.retry("SHARD_MOVED", 1, Map.of("epoch", Long.toString(epoch))));
  }

  @Test
  void aRequestTellsTheEpochOfTheMapThatItsSenderUsed() throws IOException {
    cluster.join("d");
    try (var client = cluster.client()) {
      put(client);
      assertThat(cluster.node("a").toldEpochs).last().isEqualTo("2");
    }
  }

  @Test
  void aNewerEpochInAnAnswerMakesTheClientLearnTheMapOnce() throws IOException {
    try (var client = cluster.client()) {
      put(client);
      cluster.join("d");
      put(client);
      await().atMost(TIMEOUT).until(() -> cluster.looks.get() == 2);
      awaitSecondMap(client);
      assertThat(cluster.looks).hasValue(2);
    }
  }

  @Test
  void aShardThatMovedIsFoundAfterOneLookAtTheMap() {
    try (var client = cluster.client()) {
      put(client);
      cluster.lead("b");
      cluster.leave("a");
      cluster.node("a").always(moved(2));
      put(client);
      assertThat(cluster.seen(PutRequest.class))
          .extracting(FakeCluster.Seen::node)
          .containsExactly("a", "a", "b");
      assertThat(cluster.looks.get()).isBetween(2, 3); // the answer's epoch may cause one more
    }
  }

  @Test
  void callsThatMeetAMoveTogetherLookOnce() throws InterruptedException {
    try (var client = cluster.client();
        var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      put(client);
      cluster.lead("b");
      cluster.leave("a");
      cluster.node("a").always(moved(2));
      for (int i = 0; i < 50; i++) {
        var _ = threads.submit(() -> put(client));
      }
      threads.shutdown();
      await().atMost(TIMEOUT).until(threads::isTerminated);
      assertThat(cluster.looks.get()).isLessThan(6);
    }
  }

  @Test
  void aMapThatIsStillOldDoesNotSendTheClientInCircles() {
    try (var client = cluster.client()) {
      put(client);
      cluster.node("a").next(moved(9)).next(moved(9));
      put(client);
      assertThat(cluster.seen(PutRequest.class)).hasSizeLessThan(8);
    }
  }

  @Test
  void nodesThatJoinTakeTheSeedsPlace() throws IOException {
    var seed = cluster.node("a");
    try (var client = cluster.clientOf(seed)) {
      put(client);
      cluster.join("d");
      put(client); // from its answer the client learns of d
      await().atMost(TIMEOUT).until(() -> cluster.looks.get() == 2);
      awaitSecondMap(client);
      cluster.lead("d");
      for (String name : new String[] {"a", "b", "c"}) {
        cluster.leave(name);
        cluster.node(name).stop();
      }
      put(client);
      assertThat(cluster.seen.getLast().node()).isEqualTo("d");
    }
  }

  @Test
  void connectionsToNodesThatLeftAreClosed() {
    var leaving = cluster.node("a");
    try (var client = cluster.clientOf(leaving)) {
      put(client);
      assertThat(leaving.connections).hasValue(1);
      cluster.lead("b");
      cluster.leave("a");
      leaving.always(moved(2));
      put(client);
      // A question for the map that began earlier may connect once more. The next test has that
      // case.
      await().atMost(TIMEOUT).until(() -> !isAskingForAMap() && leaving.connections.get() == 0);
      put(client);
      assertThat(cluster.seen(PutRequest.class).getLast().node()).isEqualTo("b");
      assertThat(leaving.connections).hasValue(0);
    }
  }

  private static boolean isAskingForAMap() {
    return Thread.getAllStackTraces().keySet().stream()
        .map(Thread::getName)
        .anyMatch(List.of("ringhold-map", "ringhold-probe")::contains);
  }

  @Test
  void aClientThatOnlyReadsLearnsOfANewLeader() throws InterruptedException {
    // A node that is no endpoint would be probed, which fetches a map too.
    var endpoints = Stream.of("a", "b", "c").map(name -> cluster.node(name).address()).toList();
    var epochs = new EpochInterceptor();
    var nanos = new AtomicLong();
    try (var channels =
        new ChannelPool(
            FakeCluster::connecting, endpoints, epochs, TracePropagator.NONE, TIMEOUT, TIMEOUT)) {
      var maps = new ClusterMapCache(channels, epochs, endpoints, nanos::get);
      maps.fetch(Deadline.in(TIMEOUT));
      cluster.lead("b");
      assertThat(maps.replicas(0)).first().isEqualTo(cluster.node("a").address());

      nanos.addAndGet(Duration.ofSeconds(6).toNanos());

      await()
          .atMost(TIMEOUT)
          .untilAsserted(
              () -> assertThat(maps.replicas(0)).first().isEqualTo(cluster.node("b").address()));
    }
  }

  @Test
  void aLateQuestionToANodeThatLeftLeavesNoConnection() throws InterruptedException {
    var leaving = cluster.node("a");
    var endpoints = List.of(leaving.address());
    var epochs = new EpochInterceptor();
    try (var channels =
        new ChannelPool(
            FakeCluster::connecting, endpoints, epochs, TracePropagator.NONE, TIMEOUT, TIMEOUT)) {
      var maps = new ClusterMapCache(channels, epochs, endpoints, System::nanoTime);
      maps.fetch(Deadline.in(TIMEOUT));
      cluster.lead("b");
      cluster.leave("a");
      cluster.node("b").stop();
      cluster.node("c").stop();
      maps.fetch(Deadline.in(TIMEOUT));
      maps.fetch(Deadline.in(TIMEOUT));
      await().atMost(TIMEOUT).until(() -> leaving.connections.get() == 0);
    }
  }
}
