package io.ringhold.server.time;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PeerBatcherTest {
  private final List<List<Integer>> sent = new ArrayList<>();
  private final List<CompletableFuture<Boolean>> calls = new ArrayList<>();
  private final PeerBatcher<Integer> batcher =
      new PeerBatcher<>(
          2,
          BatchingScope::atEndOrNow,
          batch -> {
            if (batch.contains(-1)) {
              throw new IllegalStateException("no such node");
            }
            sent.add(batch);
            calls.add(new CompletableFuture<>());
            return calls.getLast();
          });

  private void add(int... requests) {
    IntStream.of(requests).forEach(batcher::add);
  }

  @Test
  void requestsThatWaitShareTheNextCallAndNeverJoinAnOpenOne() {
    add(1, 2, 3, 4);
    assertThat(sent).containsExactly(List.of(1), List.of(2));

    calls.get(1).completeExceptionally(new IllegalStateException("cut"));
    add(5);
    assertThat(sent).containsExactly(List.of(1), List.of(2), List.of(3, 4));
  }

  @Test
  void requestsThatComeBeforeTheExecutorRunsShareACall() {
    BatchingScope.of(() -> add(1, 2, 3));

    assertThat(sent).containsExactly(List.of(1, 2, 3));
  }

  @Test
  void requestsThatArePutBackGoFirst() {
    add(1, 2, 3);
    batcher.putBack(List.of(1));
    calls.getFirst().complete(true);

    assertThat(sent.getLast()).containsExactly(1, 3);
  }

  @Test
  void aSenderThatThrowsKeepsNoCallOpen() {
    add(-1, -1, 1, 2);

    assertThat(sent).containsExactly(List.of(1), List.of(2));
  }
}
