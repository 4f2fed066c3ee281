package io.ringhold.server.transaction;

import io.ringhold.server.time.Deadline;
import io.ringhold.server.time.Time;
import io.ringhold.txn.Action;
import io.ringhold.txn.Holder;
import io.ringhold.txn.Resolver;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// The resolvers that run on this node, none for long. What one leaves undone becomes overdue
/// again. Only one at a time asks the anchor about an attempt.
final class Resolvers {
  private static final Duration LIFE = Duration.ofSeconds(5);

  private final Steps.Way way;
  private final Time time;
  private final Set<Holder> running = ConcurrentHashMap.newKeySet();

  Resolvers(Steps.Way way, Time time) {
    this.way = way;
    this.time = time;
  }

  /// Does not wait for it.
  void run(Resolver resolver) {
    // One that knows its attempt's fate must not be left out for one that asks a silent anchor.
    if (resolver.knowsFate() || running.add(resolver.holder())) {
      Thread.startVirtualThread(() -> {
        try {
          finish(resolver);
        } catch (InterruptedException _) {
          // The node stops.
        } finally {
          if (!resolver.knowsFate()) {
            running.remove(resolver.holder());
          }
        }
      });
    }
  }

  private void finish(Resolver resolver) throws InterruptedException {
    Deadline end = time.after(LIFE);
    var steps = new Steps(way, time, end);
    act(resolver.start(), steps);
    while (steps.awaitsReplies()
        && steps.next(time.until(end)) instanceof Steps.Heard heard
        && time.until(end) > 0) {
      act(resolver.on(heard.sent(), heard.reply()), steps);
    }
  }

  private static void act(List<Action> actions, Steps steps) {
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
