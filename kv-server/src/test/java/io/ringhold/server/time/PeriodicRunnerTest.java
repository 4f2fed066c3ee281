package io.ringhold.server.time;

import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class PeriodicRunnerTest {
  @Test
  void aTaskThatHasThrownRunsAgain() {
    var runs = new AtomicInteger();
    try (var periodic = new PeriodicRunner(Thread.ofVirtual())) {
      periodic.every(
          Duration.ofMillis(1),
          () -> {
            if (runs.incrementAndGet() == 1) {
              throw new IllegalStateException("the store is closed");
            }
            if (runs.get() == 2) {
              throw new StackOverflowError();
            }
          });
      await().atMost(Duration.ofMinutes(1)).until(() -> runs.get() > 2);
    }
  }
}
