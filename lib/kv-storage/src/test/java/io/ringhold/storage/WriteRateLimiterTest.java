package io.ringhold.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class WriteRateLimiterTest {
  private static final long MS = 1_000_000;

  private final AtomicLong now = new AtomicLong();
  private final WriteRateLimiter byteAMs = new WriteRateLimiter(1_000, now::get, now::addAndGet);

  @Test
  void aCompactionWaitsForItsBytesAndForThoseOfFlushes() {
    byteAMs.flushed(200);
    assertThat(now).hasValue(0);
    byteAMs.compacted(300, () -> false);
    assertThat(now).hasValue(500 * MS);
  }

  @Test
  void flushesBeyondTheLimitLeaveCompactionsHalfOfItAndNoLongDebt() {
    byteAMs.flushed(1_000_000);
    byteAMs.compacted(100, () -> false);
    assertThat(now).hasValue(200 * MS);
    byteAMs.compacted(5_000, () -> false);
    assertThat(now).hasValue(6_100 * MS);
  }

  @Test
  void aLongRestAllowsOnlyAShortBurst() {
    now.set(60_000 * MS);
    byteAMs.compacted(500, () -> false);
    assertThat(now).hasValue(60_400 * MS);
  }

  @Test
  void aShardThatClosesDoesNotWaitItOut() {
    byteAMs.compacted(60_000, () -> now.get() > 0);
    assertThat(now).hasValue(20 * MS);
  }

  @Test
  void withoutALimitNobodyWaits() {
    new WriteRateLimiter(0, now::get, now::addAndGet).compacted(1L << 40, () -> false);
    assertThat(now).hasValue(0);
  }
}
