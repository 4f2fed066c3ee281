package io.ringhold.server.transaction;

import com.google.common.util.concurrent.Uninterruptibles;
import io.ringhold.server.time.Time;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// A fake clock that also orders the threads that use it, so that every run of a test is the same.
/// They see it as if each thread had run to its end at the moment when it was created. Time passes
/// only when one of them pauses or reads it.
///
/// Every virtual thread that a user of this clock creates must use the clock before anything else,
/// as the threads of [Steps] and [Resolvers] do.
final class TimeInTurns implements Time {
  /// A loop that retries without a pause must reach its deadline, too.
  private static final Duration PER_READING = Duration.ofMillis(10);

  private static final class Turn {
    final CompletableFuture<Thread> thread = new CompletableFuture<>();

    /// The thread that must end before this one goes on.
    @Nullable Turn waitsFor;
  }

  @SuppressWarnings("ThreadLocalUsage") // Each clock has an order of its own.
  private final ThreadLocal<Turn> turns =
      new InheritableThreadLocal<>() {
        @Override
        protected Turn initialValue() {
          return new Turn();
        }

        @Override
        protected Turn childValue(Turn parent) {
          var child = new Turn();
          if (isCreatingAVirtualThread()) {
            child.waitsFor = parent.waitsFor;
            parent.waitsFor = child;
          }
          return child;
        }
      };

  private long nanos;
  private long readingsUntilJump;
  private Duration jump = Duration.ZERO;

  @Override
  public long nanos() {
    awaitTurn();
    nanos += PER_READING.toNanos();
    if (--readingsUntilJump == 0) {
      nanos += jump.toNanos();
    }
    return nanos;
  }

  @Override
  public void pass(Duration pause) {
    awaitTurn();
    nanos += pause.toNanos();
  }

  /// The JDK creates its carrier threads on the same thread, and they would never take their turn.
  private static boolean isCreatingAVirtualThread() {
    return StackWalker.getInstance()
        .walk(frames ->
            frames.anyMatch(frame ->
                frame.getClassName().equals("java.lang.VirtualThread")
                    && frame.getMethodName().equals("<init>")));
  }

  /// Lets time pass just before a later reading of the clock. The next reading is number 1.
  void jumpAt(int reading, Duration by) {
    readingsUntilJump = reading;
    jump = by;
  }

  boolean isJumpAhead() {
    return readingsUntilJump > 0;
  }

  /// Waits for the end of the threads that come before this one, and of those that it has created.
  void awaitTurn() {
    Turn own = turns.get();
    own.thread.complete(Thread.currentThread());
    if (own.waitsFor instanceof Turn earlier) {
      Uninterruptibles.joinUninterruptibly(earlier.thread.join());
    }
  }
}
