package io.ringhold.server.request;

import io.ringhold.server.failure.Attempt;
import io.ringhold.server.time.Deadline;
import java.time.Duration;

/// Of a caller who waits for 100 ms.
public record HastyLine(Deadline deadline, Memory memory) implements Line {
  public HastyLine() {
    this(Deadline.in(Duration.ofMillis(100)), new PatientLine().memory());
  }

  @Override
  public boolean hasGone() {
    return false;
  }

  @Override
  public <T> T within(Attempt<T> work) throws InterruptedException {
    return work.make();
  }
}
