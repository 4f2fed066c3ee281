package io.ringhold.txn;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Loses, repeats, delays and so reorders requests and replies.
final class Network {
  static final int DELAY_MS_MAX = 400;
  private static final int TIMEOUT_MS = 30;

  private final Stage stage;

  Network(Stage stage) {
    this.stage = stage;
  }

  /// The caller hears once: the first reply to any copy of its request, or nothing in time. Copies
  /// are served after that, too.
  <R> void call(Supplier<Optional<R>> server, Consumer<Optional<R>> caller) {
    Deque<Consumer<Optional<R>>> waiting = new ArrayDeque<>(List.of(caller));
    Consumer<Optional<R>> once =
        reply -> {
          if (!waiting.isEmpty()) {
            waiting.remove().accept(reply);
          }
        };
    carry(() -> server.get().ifPresent(reply -> carry(() -> once.accept(Optional.of(reply)))));
    stage.world.after(TIMEOUT_MS, () -> once.accept(Optional.empty()));
  }

  private void carry(Runnable delivery) {
    int share = stage.weather.lost();
    if (!stage.strikes(share)) {
      stage.world.after(stage.world.between(1, stage.strikes(share) ? DELAY_MS_MAX : 4), delivery);
    }
    if (stage.strikes(share)) {
      stage.world.after(
          stage.world.between(1, stage.world.any(List.of(8, 60, DELAY_MS_MAX))), delivery);
    }
  }
}
