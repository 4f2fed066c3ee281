package io.ringhold.server.raft.replica;

import static io.ringhold.server.shard.ContentionRequest.Step.JOIN;
import static io.ringhold.server.shard.ContentionRequest.Step.JOIN_AFTER_CONFLICT;
import static io.ringhold.server.shard.ContentionRequest.Step.LEAVE;
import static io.ringhold.server.shard.ContentionRequest.Step.LEAVE_AFTER_WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.bytes.Bytes;
import io.ringhold.server.shard.ContentionRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ContentionQueuesTest {
  private static final Bytes KEY = Bytes.utf8("k");

  private long now;
  private final ContentionQueues queues = new ContentionQueues(() -> now);

  private CompletableFuture<Boolean> take(long ticket, ContentionRequest.Step step) {
    return queues.take(new ContentionRequest(KEY, ticket, step));
  }

  @Test
  void theOldestGoesNextAndWaitsForNoYoungerOne() {
    assertThat(take(2, JOIN_AFTER_CONFLICT)).isCompleted();
    var fourth = take(4, JOIN_AFTER_CONFLICT);
    var third = take(3, JOIN);
    assertThat(third).isNotDone();

    take(2, LEAVE_AFTER_WRITE).join();
    assertThat(third).isCompleted();
    assertThat(take(1, JOIN)).isCompleted();
    assertThat(fourth).isNotDone();
  }

  @Test
  void theQueueOfAKeyThatIsOnlyReadEnds() {
    take(1, JOIN_AFTER_CONFLICT).join();
    var newcomers = List.of(take(2, JOIN), take(3, JOIN));
    assertThat(queues.isContested(KEY)).isTrue();

    take(1, LEAVE).join();
    assertThat(newcomers).allMatch(CompletableFuture::isDone);
    assertThat(queues.isContested(KEY)).isFalse();
  }

  @Test
  void aClientThatHasDiedLosesItsPlace() {
    take(1, JOIN_AFTER_CONFLICT).join();
    now += ContentionQueues.PLACE_KEPT.toNanos() - 1;
    assertThat(take(2, JOIN)).isNotDone();
    now++;
    assertThat(take(2, JOIN)).isCompleted();
  }

  @Test
  void fullQueuesLetNewcomersPass() {
    for (int ticket = 1; ticket <= ContentionQueues.PLACES_MAX; ticket++) {
      assertThat(take(ticket, JOIN).isDone()).isEqualTo(ticket == 1);
    }
    assertThat(take(Long.MAX_VALUE, JOIN)).isCompleted();
    assertThat(take(2, JOIN)).isNotDone();
  }
}
