package io.ringhold.verify.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FaultLogTest {
  private static final Fault KILL = new Fault(FaultKind.KILL, "all", 1, (_, _) -> {});
  private static final Fault PAUSE = new Fault(FaultKind.PAUSE, "any", 1, (_, _) -> {});
  private static final Duration LONG = Duration.ofHours(1);

  @TempDir Path directory;
  private FaultLog log;

  @BeforeEach
  void begin() throws IOException {
    log = FaultLog.create(directory.resolve("faults.jsonl"));
  }

  @AfterEach
  void end() throws IOException {
    log.close();
  }

  private void happens(Fault fault) {
    log.begin(fault, "", Outage.NONE).close();
  }

  @Test
  void aFaultThatFailedHasNotTakenPlace() {
    long begin = System.nanoTime();
    happens(KILL);
    assertThat(log.has(KILL)).isTrue();
    log.failed(begin, LONG);
    assertThat(log.has(KILL)).isFalse();
    happens(KILL);
    assertThat(log.has(KILL)).isTrue();
    assertThat(log.events()).extracting(FaultLog.Event::failed).containsExactly(true, false);
  }

  @Test
  void oneThatFailsBeforeItBeginsLeavesTheOneBeforeItAlone() {
    happens(KILL);
    log.failed(System.nanoTime(), LONG);
    assertThat(log.has(KILL)).isTrue();
  }

  @Test
  void oneThatLastedLongEnoughBeforeItWasBrokenOffCounts() {
    long begin = System.nanoTime();
    happens(KILL);
    log.failed(begin, Duration.ZERO);
    assertThat(log.has(KILL)).isTrue();
  }

  @Test
  void anotherLaneIsNotToBlame() throws InterruptedException {
    long begin = System.nanoTime();
    happens(KILL);
    Thread.ofVirtual().start(() -> happens(PAUSE)).join();
    log.failed(begin, LONG);
    assertThat(log.has(KILL)).isFalse();
    assertThat(log.has(PAUSE)).isTrue();
  }
}
