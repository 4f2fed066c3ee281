package io.ringhold.verify.nemesis;

import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Polls for a condition on behalf of a fault, and reports what it waits for. The timeout is long
/// while other faults may interfere, and short once they are healed. Thread-safe.
final class FaultWaiter {
  /// The timeout of a wait while other faults run. It is long, as one freeze alone can last 75 s.
  static final Duration AMID_FAULTS = Duration.ofMinutes(8);

  static final Duration AFTER_FAULTS = Duration.ofSeconds(90);
  static final Duration SHUTDOWN_GRACE = Duration.ofSeconds(15);

  private static final Duration TELL_AMID_FAULTS = Duration.ofSeconds(30);
  private static final Duration TELL_AFTER_FAULTS = Duration.ofSeconds(10);

  interface Sleep {
    void of(Duration time) throws InterruptedException;
  }

  /// The result of one poll of the condition.
  sealed interface Look<T> {}

  record Found<T>(T value) implements Look<T> {}

  /// @param why for a person: what stands in the way
  record NotYet<T>(String why) implements Look<T> {}

  /// Who has to act so that a wait ends.
  enum On {
    CLUSTER,
    ANOTHER_FAULT
  }

  /// Signals a timeout. Its message names the condition, the time waited and the last obstacle.
  static final class GaveUp extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final boolean clusterHadItsTime;

    private GaveUp(String message, boolean clusterHadItsTime) {
      super(message);
      this.clusterHadItsTime = clusterHadItsTime;
    }

    /// Whether the timeout is the cluster's fault: it had 90 s to act with all other faults healed.
    boolean clusterHadItsTime() {
      return clusterHadItsTime;
    }
  }

  private final LongSupplier nanos;
  private final Sleep sleep;
  private final Consumer<String> progress;
  private volatile @Nullable Long faultsEndedAt;
  private volatile @Nullable Long shutdownAt;

  FaultWaiter(LongSupplier nanos, Sleep sleep, Consumer<String> progress) {
    this.nanos = nanos;
    this.sleep = sleep;
    this.progress = progress;
  }

  /// Notes that fault injection has ended. A wait then times out once it has gone on for 90 s after
  /// this call, instead of after 8 minutes.
  void faultsEnded() {
    faultsEndedAt = nanos.getAsLong();
  }

  boolean haveFaultsEnded() {
    return faultsEndedAt != null;
  }

  /// Notes that the run is to end early: any wait that is unfinished 15 s from now times out.
  void beginShutdown() {
    shutdownAt = nanos.getAsLong();
  }

  /// Calls `look` every `poll` until it finds a value, and throws [GaveUp] on a timeout. `what`
  /// names the goal in progress messages, and `on` says who is to blame for a timeout.
  <T> T until(String what, On on, Duration poll, Supplier<Look<T>> look)
      throws InterruptedException {
    long began = nanos.getAsLong();
    long told = began;
    while (true) {
      switch (look.get()) {
        case Found<T>(T value) -> {
          return value;
        }
        case NotYet<T>(String why) -> {
          giveUpIfDue(what, on, why, began);
          if (hasPassed(haveFaultsEnded() ? TELL_AFTER_FAULTS : TELL_AMID_FAULTS, told)) {
            told = nanos.getAsLong();
            progress.accept("waiting for %s since %d s: %s".formatted(what, seconds(began), why));
          }
        }
      }
      sleep.of(poll);
    }
  }

  private void giveUpIfDue(String what, On on, String why, long began) {
    Long ended = faultsEndedAt;
    Long shutdown = shutdownAt;
    boolean calm =
        ended != null && hasPassed(AFTER_FAULTS, ended) && hasPassed(AFTER_FAULTS, began);
    String when;
    if (calm) {
      when = "the last %d s with all other faults healed".formatted(AFTER_FAULTS.toSeconds());
    } else if (shutdown != null && hasPassed(SHUTDOWN_GRACE, shutdown)) {
      when = "until the run was ended";
    } else if (ended == null && hasPassed(AMID_FAULTS, began)) {
      when = "amid other faults";
    } else {
      return;
    }
    throw new GaveUp(
        "waited %d s in vain for %s, %s: %s".formatted(seconds(began), what, when, why),
        calm && on == On.CLUSTER);
  }

  private boolean hasPassed(Duration time, long sinceNanos) {
    return nanos.getAsLong() - sinceNanos >= time.toNanos();
  }

  private long seconds(long sinceNanos) {
    return Duration.ofNanos(nanos.getAsLong() - sinceNanos).toSeconds();
  }
}
