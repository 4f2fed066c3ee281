package io.ringhold.verify.run;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Signals that the user wants a run to end now and be checked as far as it has come. Thread-safe.
final class EarlyStop {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

  private final CompletableFuture<Long> askedAtNanos = new CompletableFuture<>();

  /// Requests the stop, and returns the time since the first request.
  Duration ask(long nowNanos) {
    askedAtNanos.complete(nowNanos);
    return Duration.ofNanos(nowNanos - askedAtNanos.join());
  }

  boolean isAsked() {
    return askedAtNanos.isDone();
  }

  /// Runs an action when the stop is requested, or at once if it already was.
  void whenAsked(Runnable action) {
    var _ = askedAtNanos.thenRun(action);
  }

  /// Sleeps, and returns whether the whole time has passed without an early stop.
  boolean sleep(Duration time) throws InterruptedException {
    try {
      askedAtNanos.get(time.toNanos(), TimeUnit.NANOSECONDS);
      return false;
    } catch (TimeoutException _) {
      return true;
    } catch (ExecutionException e) {
      throw new AssertionError("a halt never completes with an exception", e);
    }
  }

  /// Sleeps until `condition` is false, `limit` has passed, or a stop is requested.
  void sleepWhile(BooleanSupplier condition, Duration limit) throws InterruptedException {
    long endNanos = System.nanoTime() + limit.toNanos();
    while (condition.getAsBoolean()) {
      if (!sleep(POLL_INTERVAL) || System.nanoTime() - endNanos >= 0) {
        return;
      }
    }
  }

  /// Waits until `planned` has passed, a stop is requested, or the file `until` exists. After a
  /// stop, or if a given file never appeared, it returns why the run is inconclusive; else empty.
  Optional<String> awaitEnd(Duration planned, @Nullable Path until) throws InterruptedException {
    sleepWhile(() -> until == null || !Files.exists(until), planned);
    if (isAsked()) {
      return Optional.of(reason(planned));
    }
    return Optional.ofNullable(until)
        .filter(file -> !Files.exists(file))
        .map(file ->
            "the run reached its time limit of %d s, and the --until file %s does not exist; raise --minutes"
                .formatted(planned.toSeconds(), file));
  }

  static String reason(Duration planned) {
    return "a signal ended the run early; it was planned for %d s".formatted(planned.toSeconds());
  }
}
