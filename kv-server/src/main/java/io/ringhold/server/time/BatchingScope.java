package io.ringhold.server.time;

import java.lang.System.Logger;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A scope in which one thread handles a burst of requests or responses, such as those of a log
/// entry. Code that passes them on can defer that to the end of the scope, and so batch them.
public final class BatchingScope {
  private static final Logger LOG = System.getLogger(BatchingScope.class.getName());
  private static final ScopedValue<BatchingScope> CURRENT = ScopedValue.newInstance();

  private final List<Runnable> atEnd = new ArrayList<>();
  private final Map<Object, List<Runnable>> handedOver = new HashMap<>();
  private final Map<Consumer<?>, Set<?>> collected = new HashMap<>();

  /// The tasks still to run on this thread; null unless an [#executor] has started the thread.
  private @Nullable Queue<Runnable> queued;

  private BatchingScope() {}

  public static void of(Runnable answers) {
    var scope = new BatchingScope();
    try {
      ScopedValue.where(CURRENT, scope).run(answers);
    } finally {
      scope.atEnd.forEach(BatchingScope::run);
      scope.handedOver.values().forEach(BatchingScope::start);
    }
  }

  private static void run(Runnable task) {
    try {
      task.run();
    } catch (RuntimeException | Error e) {
      // The other tasks answer other callers.
      LOG.log(Logger.Level.ERROR, "a request or an answer could not be passed on", e);
    }
  }

  private static void start(List<Runnable> tasks) {
    Thread.startVirtualThread(() -> of(() -> CURRENT.get().runInTurn(tasks)));
  }

  private void runInTurn(List<Runnable> tasks) {
    var left = new ArrayDeque<>(tasks);
    queued = left;
    while (!left.isEmpty()) {
      run(left.remove());
    }
  }

  /// Moves the tasks that are queued behind the running one, or deferred to the end of its scope,
  /// to new threads, so that they need not wait for it. Call it before waiting for the disk. It
  /// does nothing unless an [#executor] has started the current thread.
  public static void continueOnAnotherThread() {
    if (CURRENT.isBound() && CURRENT.get().queued instanceof Queue<Runnable> left) {
      BatchingScope scope = CURRENT.get();
      scope.handedOver.values().forEach(BatchingScope::start);
      scope.handedOver.clear();
      left.addAll(scope.atEnd);
      scope.atEnd.clear();
      scope.collected.clear();
      if (!left.isEmpty()) {
        start(List.copyOf(left));
        left.clear();
      }
    }
  }

  /// Returns an executor that runs tasks on another thread. Tasks submitted in one scope for the
  /// same `group` run one after another on one thread, in a new scope. So a task may block only on
  /// what the whole group needs, or after [#continueOnAnotherThread].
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

  /// Runs the task once when this thread's current scope ends, with all items that were given for
  /// it in that scope.
  ///
  /// @return false if the thread is in no scope; the task is not run then
  @SuppressWarnings("unchecked") // Each set was created for the task that is its key.
  public static <T> boolean afterwards(Consumer<Set<T>> task, T item) {
    if (!CURRENT.isBound()) {
      return false;
    }
    Set<?> items =
        CURRENT
            .get()
            .collected
            .computeIfAbsent(
                task,
                _ -> {
                  Set<T> all = new LinkedHashSet<>();
                  afterwards(() -> task.accept(all));
                  return all;
                });
    ((Set<T>) items).add(item);
    return true;
  }
}
