package io.ringhold.verify.workload;

import io.ringhold.verify.history.Operation;
import io.ringhold.verify.history.Outcome;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;

/// Remembers the writes of unknown outcome, and sends them again under their identities.
final class Resolver {
  private static final int AT_ONCE = 64;

  /// The most resends of a write of unknown outcome. Each goes to a random node, which may be gone.
  private static final int ATTEMPTS = 4;

  private final Queue<Write> onceUnknown = new ConcurrentLinkedQueue<>();

  /// A write without a condition that has the same identity in each attempt. One thread at a time
  /// sends it.
  final class Write {
    private final Function<OperationRecorder, Outcome> attempt;
    private boolean wasUnknown;
    private boolean wasAnswered;

    private Write(Function<OperationRecorder, Outcome> attempt) {
      this.attempt = attempt;
    }

    void send(OperationRecorder recorder) {
      Outcome outcome = attempt.apply(recorder);
      wasAnswered |= outcome instanceof Outcome.Ok;
      if (outcome instanceof Outcome.Unknown && !wasUnknown) {
        wasUnknown = true;
        onceUnknown.add(this);
      }
    }

    /// Whether the write's outcome is still unknown. Meanwhile its client must not raise
    /// `acknowledged_below` past it, or the shard forgets the response that a resend needs.
    boolean isUnknown() {
      return wasUnknown && !wasAnswered;
    }
  }

  /// Wraps a function that sends a write once, without calling it. If the outcome of [Write#send]
  /// stays unknown, [#resolve] calls the function again.
  Write track(Function<OperationRecorder, Outcome> attempt) {
    return new Write(attempt);
  }

  boolean hasUnknown() {
    return onceUnknown.stream().anyMatch(Write::isUnknown);
  }

  /// Resends each write of unknown outcome up to 4 times, while `hasTime` is true, and adds each
  /// attempt to `history`. The clients must have stopped.
  void resolve(Consumer<Operation> history, BooleanSupplier hasTime) {
    var recorder = new OperationRecorder(Operation.RESOLVER, history);
    try (var threads = Executors.newFixedThreadPool(AT_ONCE, Thread.ofVirtual().factory())) {
      List<CompletableFuture<Void>> resends =
          onceUnknown.stream()
              .map(write ->
                  CompletableFuture.runAsync(() -> resend(write, recorder, hasTime), threads))
              .toList();
      resends.forEach(CompletableFuture::join);
    }
  }

  private static void resend(Write write, OperationRecorder recorder, BooleanSupplier hasTime) {
    for (int i = 0; i < ATTEMPTS && write.isUnknown() && hasTime.getAsBoolean(); i++) {
      write.send(recorder);
    }
  }
}
