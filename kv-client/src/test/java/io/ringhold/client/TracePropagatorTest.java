package io.ringhold.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.api.v1.BatchRequest;
import io.ringhold.client.FakeCluster.Seen;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class TracePropagatorTest {
  private static final String SAMPLED = "00-" + "a".repeat(32) + "-" + "b".repeat(16) + "-01";
  private static final ThreadLocal<@Nullable String> CURRENT = new ThreadLocal<>();

  private final FakeCluster cluster;
  private final KvClient client;
  private final Store<String> store;

  TracePropagatorTest() throws IOException {
    cluster = new FakeCluster();
    client = connect(CURRENT::get);
    store = new Ringhold(client).keyspace("default").strings();
  }

  private KvClient connect(Supplier<@Nullable String> traceparent) {
    var options =
        KvClientOptions.to(cluster.node("a").address())
            .withDeadline(Duration.ofSeconds(60))
            .withAttemptTimeout(Duration.ofSeconds(20));
    return new KvClient(options, FakeCluster::connecting, new TracePropagator(traceparent));
  }

  @AfterEach
  void close() {
    CURRENT.remove();
    client.close();
    cluster.close();
  }

  @Test
  void onlyASampledRequestLeavesTheSharedCall() throws InterruptedException {
    var isUnderWay = new CountDownLatch(1);
    cluster.node("a").next((_, _) -> isUnderWay.countDown());
    var _ = store.async().put("unanswered", "v");
    isUnderWay.await();
    cluster.sharedCalls.set(0);
    var ignored =
        List.of(
            "",
            "nonsense",
            SAMPLED + "\n",
            SAMPLED.replace("-01", "-02"),
            SAMPLED.replace('a', '0'),
            SAMPLED.replace('b', '0'),
            SAMPLED.replace('a', 'ä'));
    for (String value : ignored) {
      CURRENT.set(value);
      store.put("k", "v");
    }
    assertThat(cluster.seen).extracting(Seen::traceparent).containsOnlyNulls();

    CURRENT.set(SAMPLED);
    store.put("k", "v");
    assertThat(cluster.seen.getLast().traceparent()).isEqualTo(SAMPLED);
    assertThat(cluster.sharedCalls).hasValue(ignored.size());
  }

  @Test
  void retriesPartsScansAndLeasesHaveTheHeader() {
    CURRENT.set(SAMPLED);
    cluster.node("a").next(FakeNode.error(Errors.retry("OVERLOADED", 1, Map.of())));
    var deletes = IntStream.range(0, 40).mapToObj(i -> Operation.delete(new byte[] {(byte) i}));
    client.batch("", deletes.toList(), Scope.PER_SHARD);
    assertThat(store.keys().stream()).isEmpty();
    client.acquire("", "lock", new byte[0], Duration.ofHours(1)).close();
    assertThat(cluster.seen(BatchRequest.class)).hasSizeGreaterThan(FakeCluster.SHARDS);
    assertThat(cluster.seen).extracting(Seen::traceparent).containsOnly(SAMPLED);
  }

  @Test
  void aFutureHasTheTraceOfItsCallerAndItsThreadDoesNotKeepIt() throws Exception {
    try (var thread = Executors.newSingleThreadExecutor()) {
      CURRENT.set(SAMPLED);
      store.async(thread).put("k", "v").get();
      thread.submit(() -> store.put("k", "v")).get();
    }
    assertThat(cluster.seen).extracting(Seen::traceparent).containsExactly(SAMPLED, null);
  }

  @Test
  void aSupplierThatThrowsFailsNoRequest() {
    try (var broken =
        connect(() -> {
          throw new IllegalStateException();
        })) {
      assertThat(broken.put("", new byte[1], new byte[1], Condition.NONE).version()).isOne();
    }
  }
}
