package io.ringhold.server.time;

import java.util.concurrent.CompletableFuture;

/// Many answers that one thread gives in a row, such as those of a log entry. Whoever passes them
/// on can wait for the last one, and send them together.
public final class Burst {
  private static final ScopedValue<CompletableFuture<Void>> END = ScopedValue.newInstance();

  private Burst() {}

  public static void of(Runnable answers) {
    var end = new CompletableFuture<Void>();
    try {
      ScopedValue.where(END, end).run(answers);
    } finally {
      end.complete(null);
    }
  }

  /// Runs the task on this thread when its burst is over.
  ///
  /// @return false if it is in none; the task is not run then
  public static boolean afterwards(Runnable task) {
    if (END.isBound()) {
      var _ = END.get().thenRun(task);
    }
    return END.isBound();
  }
}
