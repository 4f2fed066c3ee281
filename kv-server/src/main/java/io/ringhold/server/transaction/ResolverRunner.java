package io.ringhold.server.transaction;

import io.ringhold.server.time.Deadline;
import io.ringhold.server.time.Time;
import io.ringhold.txn.LockHolder;
import io.ringhold.txn.TxnAction;
import io.ringhold.txn.TxnResolver;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/// Runs resolvers, which free a transaction's locks, in the background for a limited time. Locks
/// that remain become overdue again. Only one resolver at a time asks the anchor about an attempt.
final class ResolverRunner {
  private static final Duration LIFE = Duration.ofSeconds(5);

  private final TxnCommandSender.Transport transport;
  private final Time time;
  private final Set<LockHolder> running = ConcurrentHashMap.newKeySet();

  ResolverRunner(TxnCommandSender.Transport transport, Time time) {
    this.transport = transport;
    this.time = time;
  }

  /// Starts a resolver in the background. One that must first ask for the transaction's outcome is
  /// dropped if another is already asking about the same attempt.
  void run(TxnResolver resolver) {
    // A resolver that knows the outcome always runs, even if another waits for a silent anchor.
    if (resolver.knowsResolution() || running.add(resolver.holder())) {
      new Run(resolver).start();
    }
  }

  private final class Run {
    private final TxnResolver resolver;
    private final Deadline end = time.after(LIFE);
    private final TxnCommandSender sender =
        new TxnCommandSender(transport, time, end, this::onResponse);

    Run(TxnResolver resolver) {
      this.resolver = resolver;
    }

    void start() {
      sender.execute(() -> advance(resolver::start));
    }

    private void onResponse(TxnCommandSender.Response response) {
      advance(
          () -> time.until(end) > 0 ? resolver.on(response.sent(), response.reply()) : List.of());
    }

    private void advance(Supplier<List<TxnAction>> next) {
      try {
        for (TxnAction action : next.get()) {
          switch (action) {
            case TxnAction.Send(var command) -> sender.send(command);
            case TxnAction.SendLater(var command) -> sender.sendLater(command);
            case TxnAction.Run _, TxnAction.Report _ ->
                throw new IllegalStateException("a resolver only sends, but asks for " + action);
          }
        }
      } finally {
        if (!sender.awaitsReplies() && !resolver.knowsResolution()) {
          running.remove(resolver.holder());
        }
      }
    }
  }
}
