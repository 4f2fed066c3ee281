package io.ringhold.server.time;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.server.protocols.NodeLog;
import java.util.ArrayList;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class BatchingScopeTest {
  @Test
  @Timeout(60)
  void theTasksOfAGroupShareAThreadAndDoNotWaitForAnotherGroup() {
    var first = new CompletableFuture<Thread>();
    var second = new CompletableFuture<Thread>();
    BatchingScope.of(() -> {
      BatchingScope.executor(0).execute(second::join);
      BatchingScope.executor(1).execute(() -> first.complete(Thread.currentThread()));
      BatchingScope.executor(1)
          .execute(() -> BatchingScope.afterwards(() -> second.complete(Thread.currentThread())));
      assertThat(first).isNotDone();
    });
    assertThat(second.join()).isSameAs(first.join()).isNotSameAs(Thread.currentThread());
  }

  @Test
  void aTaskThatThrowsIsLoggedAndTheNextOneRuns() {
    var events = new ArrayList<String>();
    var log = NodeLog.open();
    try {
      BatchingScope.of(() -> {
        BatchingScope.afterwards(() -> {
          throw new IllegalStateException("call is closed");
        });
        BatchingScope.afterwards(() -> events.add("sent"));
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
    BatchingScope.of(() -> {
      assertThat(BatchingScope.afterwards(() -> events.add("sent"))).isTrue();
      events.add("answered");
    });
    assertThat(BatchingScope.afterwards(() -> events.add("outside"))).isFalse();
    assertThat(events).containsExactly("answered", "sent");
  }
}
