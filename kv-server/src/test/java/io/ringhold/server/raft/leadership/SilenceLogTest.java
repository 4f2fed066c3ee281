package io.ringhold.server.raft.leadership;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.server.time.Timing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The log reports only silences that took place, and warns only of long ones.
class SilenceLogTest {
  private static final Timing TIMING = Timing.PRODUCTION;

  private final Logger log = Logger.getLogger(PeerOutageLogger.class.getPackageName());
  private final Level levelBefore = log.getLevel();
  private final List<String> levels = new ArrayList<>();
  private final Handler recorder = new Recorder();
  private final AtomicLong nanos = new AtomicLong();
  private final PeerReconnector returning = new PeerReconnector(_ -> {}, TIMING, nanos::get);
  private final PeerOutageLogger silent = new PeerOutageLogger(TIMING, returning);

  @BeforeEach
  void listen() {
    log.setLevel(Level.INFO);
    log.addHandler(recorder);
  }

  @AfterEach
  void stopListening() {
    log.removeHandler(recorder);
    log.setLevel(levelBefore);
  }

  @Test
  void theTimeBeforeAPeerWasFirstAskedIsNoSilence() {
    nanos.addAndGet(Duration.ofHours(1).toNanos());
    returning.heard("node-1@disk");

    assertThat(levels).isEmpty();
  }

  @Test
  void theElectionTimeoutThatRatisAddsForANewLeaderIsNoSilence() {
    silent.note("node-1", TIMING.electionMax().plus(TIMING.majoritySilence()).toMillis());

    assertThat(levels).isEmpty();
  }

  @Test
  void aRestartIsReportedWithoutAWarning() {
    List.of(10_000, 30_000, 0, 0).forEach(silentMs -> silent.note("node-1", silentMs));

    assertThat(levels).containsExactly("INFO", "INFO");
  }

  @Test
  void aLongSilenceGetsOneWarning() {
    List.of(10_000, 61_000, 62_000).forEach(silentMs -> silent.note("node-1", silentMs));

    assertThat(levels).containsExactly("INFO", "WARNING");
  }

  /// Ignores other threads, because the nodes of other tests may log at the same time.
  private final class Recorder extends Handler {
    private final Thread test = Thread.currentThread();

    @Override
    public void publish(LogRecord line) {
      if (test.equals(Thread.currentThread())) {
        levels.add(line.getLevel().intValue() > Level.INFO.intValue() ? "WARNING" : "INFO");
      }
    }

    @Override
    public void flush() {}

    @Override
    public void close() {}
  }
}
