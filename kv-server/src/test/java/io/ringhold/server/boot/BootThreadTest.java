package io.ringhold.server.boot;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Pipe;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class BootThreadTest {
  private final CompletableFuture<String> failure = new CompletableFuture<>();

  @Test
  void aStopThatInterruptsAReadIsNoFailure() throws Exception {
    Pipe pipe = Pipe.open();
    try (var _ = pipe.sink();
        var source = pipe.source()) {
      var boot = new BootThread(() -> source.read(ByteBuffer.allocate(1)), failure::complete);
      boot.start();

      boot.stop();

      assertThat(source.isOpen()).as("the interrupt has closed the channel").isFalse();
      assertThat(failure).isNotDone();
    }
  }

  @Test
  void aFailureWithoutAStopIsReported() throws Exception {
    new BootThread(
            () -> {
              throw new IOException("the disk is gone");
            },
            failure::complete)
        .start();

    assertThat(failure.get(1, TimeUnit.MINUTES))
        .isEqualTo("the node does not start: the disk is gone");
  }
}
