package io.ringhold.server.raft.reads;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringhold.server.shard.Refusal;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

class CohortTest {
  private static final Refusal DEPOSED = Refusal.of(Refusal.Reason.NO_LEADER, "deposed");

  private final Cohort cohort = new Cohort();

  @Test
  void aCheckHoldsForItsOwnCohortAndReplicaOnly() throws Exception {
    assertThat(cohort.once("a", () -> null)).isNull();

    assertThat(cohort.once("a", () -> DEPOSED)).isNull();
    assertThat(cohort.once("b", () -> DEPOSED)).isEqualTo(DEPOSED);
    assertThat(new Cohort().once("a", () -> DEPOSED)).isEqualTo(DEPOSED);
  }

  @Test
  void readsThatWaitShareARefusalAndARetryChecksAgain() throws Exception {
    var second = new FutureTask<>(() -> cohort.once("a", () -> null));
    Cohort.Check refusing =
        () -> {
          Thread thread = Thread.startVirtualThread(second);
          while (thread.isAlive() && thread.getState() != Thread.State.WAITING) {
            Thread.onSpinWait();
          }
          return DEPOSED;
        };

    assertThat(cohort.once("a", refusing)).isEqualTo(DEPOSED);
    assertThat(second.get()).isEqualTo(DEPOSED);
    assertThat(cohort.once("a", () -> null)).isNull();
  }

  @Test
  void anInterruptedCheckProvesNothing() throws Exception {
    Cohort.Check interrupted =
        () -> {
          throw new InterruptedException();
        };
    assertThatThrownBy(() -> cohort.once("a", interrupted))
        .isInstanceOf(InterruptedException.class);

    assertThat(cohort.once("a", () -> DEPOSED)).isEqualTo(DEPOSED);
  }
}
