package io.ringhold.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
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
  void goodTimesSaveUpNoMoreThanABurst() {
    nanos.addAndGet(Duration.ofDays(1).toNanos());
    IntStream.range(0, 100_000).forEach(_ -> budget.answered());
    assertThat(retries()).isEqualTo(RetryBudget.BURST);
  }
}
