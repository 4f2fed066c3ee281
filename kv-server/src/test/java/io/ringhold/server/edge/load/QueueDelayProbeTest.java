package io.ringhold.server.edge.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class QueueDelayProbeTest {
  private final Queue<Runnable> way = new ArrayDeque<>();
  private final AtomicLong nanos = new AtomicLong();
  private final QueueDelayProbe probe = new QueueDelayProbe(way::add, nanos::get);

  @Test
  void aBlockedWayShowsBeforeAnyProbeHasArrivedAndAFreeOneAfterTheNext() {
    assertThat(probe.next()).isZero();
    nanos.set(500);
    assertThat(probe.next()).hasNanos(500);
    assertThat(way).hasSize(1);
    nanos.set(700);
    way.remove().run();
    assertThat(probe.next()).hasNanos(700);
    nanos.set(701);
    way.remove().run();
    assertThat(probe.next()).hasNanos(1);
  }
}
