package io.ringhold.server.request;

import io.ringhold.server.failure.BlockingTask;
import io.ringhold.server.time.Deadline;
import java.time.Duration;

/// The context of a call whose deadline is 100 ms away.
public record ShortDeadlineContext(Deadline deadline, ResponseMemory memory)
    implements CallContext {
  public ShortDeadlineContext() {
    this(Deadline.in(Duration.ofMillis(100)), new LongDeadlineContext().memory());
  }

  @Override
  public boolean hasGone() {
    return false;
  }

  @Override
  public <T> T within(BlockingTask<T> work) throws InterruptedException {
    return work.call();
  }
}
