package io.ringhold.server.time;

import java.lang.System.Logger;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;

/// A scope in which one thread handles a burst of requests or responses, such as those of a log
/// entry. Code that passes them on can defer that to the end of the scope, and so batch them.
public final class BatchingScope {
  private static final Logger LOG = System.getLogger(BatchingScope.class.getName());
  private static final ScopedValue<BatchingScope> CURRENT = ScopedValue.newInstance();

  private final List<Runnable> atEnd = new ArrayList<>();
  private final Map<Object, List<Runnable>> handedOver = new HashMap<>();

  private BatchingScope() {}

  public static void of(Runnable answers) {
    var scope = new BatchingScope();
    try {
      ScopedValue.where(CURRENT, scope).run(answers);
    } finally {
      runAll(scope.atEnd);
      scope.handedOver.values().forEach(BatchingScope::start);
    }
  }

  private static void runAll(List<Runnable> tasks) {
    for (Runnable task : tasks) {
      try {
        task.run();
      } catch (RuntimeException | Error e) {
        // The other tasks answer other callers.
        LOG.log(Logger.Level.ERROR, "a request or an answer could not be passed on", e);
      }
    }
  }

  private static void start(List<Runnable> tasks) {
    Thread.startVirtualThread(() -> of(() -> runAll(tasks)));
  }

  /// Returns an executor that runs tasks on another thread. The tasks that one burst gives to the
  /// same group share that thread, and are a burst again. So a task may block only on what all of
  /// its group need, such as the store of their shard.
  public static Executor executor(Object group) {
    return task -> {
      if (CURRENT.isBound()) {
        CURRENT.get().handedOver.computeIfAbsent(group, _ -> new ArrayList<>()).add(task);
      } else {
        start(List.of(task));
      }
    };
  }

  /// Runs the task on this thread when its current scope ends, or at once if it is in no scope.
  public static void atEndOrNow(Runnable task) {
    if (!afterwards(task)) {
      task.run();
    }
  }

  /// Runs the task on this thread when its current scope ends.
  ///
  /// @return false if the thread is in no scope; the task is not run then
  public static boolean afterwards(Runnable task) {
    return CURRENT.isBound() && CURRENT.get().atEnd.add(task);
  }
}
