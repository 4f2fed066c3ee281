package io.ringhold.server.available;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.server.time.Deadline;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class CoordinatorMemoryBudgetTest {
  @Test
  void anOperationWaitsForRoomWithoutBlockingItsCaller() throws Exception {
    var budget = new CoordinatorMemoryBudget();
    Runnable giveAllBack =
        budget.take(1 << 30, Deadline.in(Duration.ZERO)).resultNow().orElseThrow();
    assertThat(budget.take(0, Deadline.in(Duration.ZERO)).get()).isEmpty();

    var waiting = budget.take(0, Deadline.in(Duration.ofMinutes(1)));
    assertThat(waiting).isNotDone();
    giveAllBack.run();
    assertThat(waiting.get()).isPresent();
  }
}
