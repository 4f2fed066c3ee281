package io.ringhold.client;

import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;

/// Exponential backoff between the attempts of one call, from 10 ms to 500 ms. Jitter removes up to
/// half of each wait, so that clients that failed together do not retry together.
final class Backoff {
  private static final Duration MOST = Duration.ofMillis(500);

  private Duration next = Duration.ofMillis(10);

  /// Returns the next delay, which is at least `asked`, the delay that the server has requested.
  Duration next(Duration asked) {
    Duration own = jittered(next.dividedBy(2), next);
    next = Deadline.shorter(next.multipliedBy(2), MOST);
    Duration polite = jittered(asked, asked.multipliedBy(5).dividedBy(4));
    return own.compareTo(polite) > 0 ? own : polite;
  }

  private static Duration jittered(Duration least, Duration most) {
    return Duration.ofNanos(
        ThreadLocalRandom.current().nextLong(least.toNanos(), most.toNanos() + 1));
  }
}
