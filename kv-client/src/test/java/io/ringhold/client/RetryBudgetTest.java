package io.ringhold.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.api.v1.KvGrpc;
import io.ringhold.api.v1.RenewLeaseRequest;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RetryBudgetTest {
  private final AtomicLong nanos = new AtomicLong();
  private final RetryBudget budget = new RetryBudget(nanos::get);

  private long retries() {
    return IntStream.range(0, 10_000).filter(_ -> budget.take()).count();
  }

  @Test
  void afterABurstOnlyAnswersAndTimeAllowMore() {
    assertThat(retries()).isEqualTo(RetryBudget.BURST);
    IntStream.rangeClosed(0, 10 * RetryBudget.ANSWERS_PER_RETRY).forEach(_ -> budget.answered());
    assertThat(retries()).isEqualTo(10);
    nanos.addAndGet(Duration.ofSeconds(1).toNanos());
    assertThat(retries()).isEqualTo(RetryBudget.PER_SECOND);
  }

  @Test
  void aLeaseIsRenewedWhenTheBudgetIsSpent() throws Exception {
    assertThat(retries()).isPositive();
    Duration time = Duration.ofSeconds(20);
    var epochs = new EpochInterceptor();
    try (var cluster = new FakeCluster();
        var channels =
            new ChannelPool(
                FakeCluster::connecting,
                List.of(cluster.node("a").address()),
                epochs,
                TracePropagator.NONE,
                time,
                time)) {
      var leader = cluster.node("a").next(FakeNode.error(Errors.retry("OVERLOADED", 0, Map.of())));
      var map = new ClusterMapCache(channels, epochs, List.of(leader.address()), System::nanoTime);
      var _ =
          new ShardRetryLoop(
                  channels,
                  map,
                  budget,
                  _ -> 0,
                  true,
                  Deadline.in(time),
                  new AdaptiveTimeout(time, () -> 0))
              .run(KvGrpc.getRenewLeaseMethod(), RenewLeaseRequest.getDefaultInstance());
      assertThat(cluster.seen).hasSize(2);
    }
  }

  @Test
  void goodTimesSaveUpNoMoreThanABurst() {
    nanos.addAndGet(Duration.ofDays(1).toNanos());
    IntStream.range(0, 100_000).forEach(_ -> budget.answered());
    assertThat(retries()).isEqualTo(RetryBudget.BURST);
  }
}
