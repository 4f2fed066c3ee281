package io.ringhold.server.request;

import io.ringhold.server.failure.BlockingTask;
import io.ringhold.server.time.Deadline;
import java.time.Duration;

/// Of a caller who waits for 100 ms.
public record HastyLine(Deadline deadline, ResponseMemory memory) implements CallContext {
  public HastyLine() {
    this(Deadline.in(Duration.ofMillis(100)), new PatientLine().memory());
  }

  @Override
  public boolean hasGone() {
    return false;
  }

  @Override
  public <T> T within(BlockingTask<T> work) throws InterruptedException {
    return work.make();
  }
}
