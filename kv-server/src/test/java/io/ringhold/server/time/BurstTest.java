package io.ringhold.server.time;

import org.junit.jupiter.api.Timeout;
import java.util.concurrent.CompletableFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.server.protocols.NodeLog;
import java.util.ArrayList;
import org.junit.jupiter.api.Test;

class BurstTest {
  @Test
  @Timeout(60)
  void theTasksOfAGroupShareAThreadAndDoNotWaitForAnotherGroup() {
    var first = new CompletableFuture<Thread>();
    var second = new CompletableFuture<Thread>();
    Burst.of(() -> {
      Burst.executor(0).execute(second::join);
      Burst.executor(1).execute(() -> first.complete(Thread.currentThread()));
      Burst.executor(1).execute(() -> Burst.afterwards(() -> second.complete(Thread.currentThread())));
      assertThat(first).isNotDone();
    });
    assertThat(second.join()).isSameAs(first.join()).isNotSameAs(Thread.currentThread());
  }

  @Test
  void aTaskThatThrowsIsLoggedAndTheNextOneRuns() {
    var events = new ArrayList<String>();
    var log = NodeLog.open();
    try {
      Burst.of(() -> {
        Burst.afterwards(() -> {
          throw new IllegalStateException("call is closed");
        });
        Burst.afterwards(() -> events.add("sent"));
      });
    } finally {
      log.close();
    }
    assertThat(log.lines()).anyMatch(line -> line.contains("call is closed"));
    assertThat(events).containsExactly("sent");
  }

  @Test
  void aTaskFollowsTheLastAnswerAndIsRefusedOutsideOfABurst() {
    var events = new ArrayList<String>();
    Burst.of(() -> {
      assertThat(Burst.afterwards(() -> events.add("sent"))).isTrue();
      events.add("answered");
    });
    assertThat(Burst.afterwards(() -> events.add("outside"))).isFalse();
    assertThat(events).containsExactly("answered", "sent");
  }
}
