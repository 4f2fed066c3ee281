package io.ringhold.server.transaction;

import io.ringhold.server.time.Deadline;
import io.ringhold.server.time.Time;
import io.ringhold.txn.Action;
import io.ringhold.txn.LockHolder;
import io.ringhold.txn.TxnResolver;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/// Runs resolvers, which free a transaction's locks, in the background for a limited time. What is
/// left becomes overdue again. Only one at a time asks the anchor shard about an attempt.
final class ResolverRunner {
  private static final Duration LIFE = Duration.ofSeconds(5);

  private final TxnCommandSender.Way way;
  private final Time time;
  private final Set<LockHolder> running = ConcurrentHashMap.newKeySet();

  ResolverRunner(TxnCommandSender.Way way, Time time) {
    this.way = way;
    this.time = time;
  }

  /// Does not wait for it.
  void run(TxnResolver resolver) {
    // One that knows its attempt's fate must not be left out for one that asks a silent anchor.
    if (resolver.knowsFate() || running.add(resolver.holder())) {
      new Run(resolver).start();
    }
  }

  private final class Run {
    private final TxnResolver resolver;
    private final Deadline end = time.after(LIFE);
    private final TxnCommandSender steps = new TxnCommandSender(way, time, end, this::hear);

    Run(TxnResolver resolver) {
      this.resolver = resolver;
    }

    void start() {
      steps.execute(() -> advance(resolver::start));
    }

    private void hear(TxnCommandSender.Heard heard) {
      advance(() -> time.until(end) > 0 ? resolver.on(heard.sent(), heard.reply()) : List.of());
    }

    private void advance(Supplier<List<Action>> next) {
      try {
        act(next.get(), steps);
      } finally {
        if (!steps.awaitsReplies() && !resolver.knowsFate()) {
          running.remove(resolver.holder());
        }
      }
    }
  }

  private static void act(List<Action> actions, TxnCommandSender steps) {
    for (Action action : actions) {
      switch (action) {
        case Action.Send(var command) -> steps.send(command);
        case Action.SendLater(var command) -> steps.sendLater(command);
        case Action.Run _, Action.Report _ ->
            throw new IllegalStateException("a resolver only sends, but asks for " + action);
      }
    }
  }
}
