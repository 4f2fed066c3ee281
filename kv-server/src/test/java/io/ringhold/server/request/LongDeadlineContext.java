package io.ringhold.server.request;

import io.ringhold.server.edge.load.WithCallMemory;
import io.ringhold.server.failure.BlockingTask;
import io.ringhold.server.time.Deadline;
import java.time.Duration;

/// A caller that waits a minute for each answer.
public record LongDeadlineContext(ResponseMemory memory) implements CallContext {
  public LongDeadlineContext() {
    this(WithCallMemory.oneCall().memory());
  }

  @Override
  public Deadline deadline() {
    return Deadline.in(Duration.ofMinutes(1));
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
