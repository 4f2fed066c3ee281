package io.ringhold.server.raft.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class WriteLatencyProbeTest {
  private final AtomicLong nanos = new AtomicLong();
  private final WriteLatencyProbe probe = new WriteLatencyProbe(nanos::get);

  @Test
  void aSlowCommandCountsWhileItWaitsAndUntilAQuickOneHasEnded() {
    var slow = new CompletableFuture<String>();
    probe.submitted(slow);
    nanos.set(900);
    probe.submitted(new CompletableFuture<>());
    assertThat(probe.latency()).hasNanos(900);

    slow.complete("written");
    probe.submitted(CompletableFuture.completedFuture("refused"));
    var quick = new CompletableFuture<String>();
    probe.submitted(quick);
    nanos.set(905);
    assertThat(probe.latency()).hasNanos(900);

    quick.complete("written");
    assertThat(probe.latency()).hasNanos(5);
  }
}
