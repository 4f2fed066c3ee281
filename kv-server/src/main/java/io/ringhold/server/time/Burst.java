package io.ringhold.server.time;

import java.lang.System.Logger;
import java.util.ArrayList;
import java.util.List;

/// Many answers that one thread gives in a row, such as those of a log entry. Whoever passes them
/// on can wait for the last one, and send them together.
public final class Burst {
  private static final Logger LOG = System.getLogger(Burst.class.getName());
  private static final ScopedValue<List<Runnable>> TASKS = ScopedValue.newInstance();

  private Burst() {}

  public static void of(Runnable answers) {
    var tasks = new ArrayList<Runnable>();
    try {
      ScopedValue.where(TASKS, tasks).run(answers);
    } finally {
      for (Runnable task : tasks) {
        try {
          task.run();
        } catch (RuntimeException | Error e) {
          // The other tasks answer other callers.
          LOG.log(Logger.Level.ERROR, "answers could not be sent", e);
        }
      }
    }
  }

  /// Runs the task on this thread when its burst is over.
  ///
  /// @return false if it is in none; the task is not run then
  public static boolean afterwards(Runnable task) {
    if (TASKS.isBound()) {
      TASKS.get().add(task);
    }
    return TASKS.isBound();
  }
}
