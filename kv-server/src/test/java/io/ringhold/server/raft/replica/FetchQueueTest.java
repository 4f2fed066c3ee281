package io.ringhold.server.raft.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringhold.server.raft.replica.FetchQueue.Priority;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class FetchQueueTest {
  @Test
  void aThirdFetchWaitsUntilItIsUrgentOrObsoleteOrATurnIsFree() throws Exception {
    var queue = new FetchQueue(Duration.ZERO);
    FetchQueue.Turn first = queue.await(() -> Priority.NORMAL);
    var _ = queue.await(() -> Priority.NORMAL);

    var priorities = List.of(Priority.NORMAL, Priority.NORMAL, Priority.URGENT).iterator();
    queue.await(priorities::next).close();
    assertThat(priorities).isExhausted();

    // The urgent fetch has taken no turn, so it has freed none.
    assertThatThrownBy(() -> queue.await(() -> Priority.OBSOLETE))
        .isInstanceOf(InterruptedException.class);

    first.close();
    queue.await(() -> Priority.OBSOLETE).close();
  }
}
