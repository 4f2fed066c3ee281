package io.ringhold.server.time;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.server.protocols.NodeLog;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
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
  void aTaskRunsOnceForAllItemsOfItsScope() {
    List<Set<String>> runs = new ArrayList<>();
    Consumer<Set<String>> task = runs::add;
    BatchingScope.of(() -> {
      List.of("a", "b", "a").forEach(item -> BatchingScope.afterwards(task, item));
      assertThat(runs).isEmpty();
    });
    assertThat(BatchingScope.afterwards(task, "outside")).isFalse();
    assertThat(runs).containsExactly(Set.of("a", "b"));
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
