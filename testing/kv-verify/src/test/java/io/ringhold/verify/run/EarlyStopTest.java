package io.ringhold.verify.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EarlyStopTest {
  @Test
  void itEndsEverySleepAndTellsEachListenerOnce() throws Exception {
    var stop = new EarlyStop();
    var told = new AtomicInteger();
    stop.whenAsked(told::incrementAndGet);
    assertThat(stop.sleep(Duration.ZERO)).isTrue();
    assertThat(stop.ask(5)).isZero();
    assertThat(stop.ask(12)).isEqualTo(Duration.ofNanos(7));
    stop.whenAsked(told::incrementAndGet);
    assertThat(stop.sleep(Duration.ofDays(1))).isFalse();
    assertThat(told).hasValue(2);
  }

  @Test
  void aConditionalSleepEndsWithItsConditionItsLimitOrAStop() throws Exception {
    var stop = new EarlyStop();
    var polls = new AtomicInteger();
    stop.sleepWhile(() -> polls.incrementAndGet() < 2, Duration.ofDays(1));
    assertThat(polls.getAndSet(0)).isEqualTo(2);
    stop.sleepWhile(() -> polls.incrementAndGet() > 0, Duration.ofMillis(1));
    assertThat(polls.getAndSet(0)).isEqualTo(1);
    var _ = stop.ask(0);
    stop.sleepWhile(() -> polls.incrementAndGet() > 0, Duration.ofDays(1));
    assertThat(polls).hasValue(1);
  }

  @Test
  void aLoadEndsWhenItsFileExistsAndShowsNothingIfItEndsBefore(@TempDir Path directory)
      throws Exception {
    Path done = directory.resolve("done");
    assertThat(new EarlyStop().awaitEnd(Duration.ofMillis(1), null)).isEmpty();
    assertThat(new EarlyStop().awaitEnd(Duration.ofMillis(1), done).orElseThrow())
        .contains("the --until file " + done + " does not exist");
    Files.createFile(done);
    assertThat(new EarlyStop().awaitEnd(Duration.ofDays(1), done)).isEmpty();
  }
}
