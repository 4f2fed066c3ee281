package io.ringhold.server.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.junit.jupiter.api.Test;

class RaftCallDispatcherTest {
  private static final AppendEntriesReplyProto CONFIRMED =
      AppendEntriesReplyProto.newBuilder().setResult(AppendResult.SUCCESS).build();

  private final Queue<Runnable> pool = new ArrayDeque<>();
  private long now;
  private final RaftCallDispatcher.Flow flow = new RaftCallDispatcher.Flow(pool::add, () -> now);

  @Test
  void onlyARequestThatFollowsAConfirmationStaysOnTheNetworkThread() {
    assertThat(stays()).as("the first").isFalse();
    flow.answered(CONFIRMED);
    assertThat(stays()).isTrue();
    flow.answered(CONFIRMED.toBuilder().setResult(AppendResult.NOT_LEADER).build());
    assertThat(stays()).as("after a refusal").isFalse();
    flow.answered(CONFIRMED.toBuilder().setIsHearbeat(true).build());
    assertThat(stays()).as("after a heartbeat").isFalse();
    flow.answered(CONFIRMED);
    now += RaftCallDispatcher.Flow.JUST_NOW.toNanos();
    assertThat(stays()).as("after a pause").isFalse();
    flow.answered(CONFIRMED);
    assertThat(stays()).isTrue();
    assertThat(stays()).as("while the log is busy").isFalse();
  }

  @Test
  void aRequestDoesNotOvertakeOneThatIsAnsweredAndHasNotReturned() {
    List<String> ended = new ArrayList<>();
    flow.request(() -> {
      flow.answered(CONFIRMED);
      flow.request(() -> ended.add("second"));
      ended.add("first");
    });
    pool.remove().run();
    assertThat(ended).containsExactly("first", "second");
  }

  private boolean stays() {
    flow.request(() -> {});
    if (pool.poll() instanceof Runnable elsewhere) {
      elsewhere.run();
      return false;
    }
    return true;
  }
}
