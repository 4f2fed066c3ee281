package io.ringhold.server.disk;

import io.ringhold.server.failure.Causes;
import io.ringhold.server.time.PeriodicRunner;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.time.Duration;

/// Polls the free disk space and logs when it runs low. At the critical level it deletes the
/// [Ballast] and transfers this node's leaderships, because the followers' disks may have room.
public final class DiskSpaceMonitor implements AutoCloseable {
  private static final Logger LOG = System.getLogger(DiskSpaceMonitor.class.getName());
  private static final Duration PERIOD = Duration.ofSeconds(1);

  private static final int CRITICAL_POLLS_PER_TRANSFER = 30;

  private final DiskGuard guard;
  private final Runnable transferLeaderships;
  private final PeriodicRunner timer = new PeriodicRunner(Thread.ofVirtual().name("disk-watch"));

  /// Polls the free space on a thread of its own, because `timer` can be busy for seconds.
  private final PeriodicRunner gauge =
      new PeriodicRunner(Thread.ofPlatform().daemon().name("disk-gauge"));

  private DiskGuard.Level level = DiskGuard.Level.ENOUGH;
  private int criticalPolls;
  private boolean isMeasured = true;

  /// @param transferLeaderships is called again and again while the disk stays full
  public DiskSpaceMonitor(DiskGuard guard, Runnable transferLeaderships) {
    this.guard = guard;
    this.transferLeaderships = transferLeaderships;
  }

  public void start() {
    timer.every(Duration.ZERO, PERIOD, this::poll);
    gauge.every(DiskGuard.POLL_EVERY, this::measure);
  }

  private void measure() {
    try {
      guard.poll();
      isMeasured = true;
    } catch (UncheckedIOException e) {
      if (isMeasured) {
        LOG.log(
            Logger.Level.WARNING, "the free space of the disk is unknown: {0}", Causes.message(e));
      }
      isMeasured = false;
    }
  }

  void poll() {
    try {
      DiskGuard.Level now = guard.level();
      if (now != level) {
        LOG.log(
            now == DiskGuard.Level.ENOUGH ? Logger.Level.INFO : Logger.Level.WARNING,
            "disk={0} {1,number,#} MiB free",
            now,
            guard.freeBytes() >> 20);
      }
      act(now);
      level = now;
    } catch (IOException | RuntimeException e) {
      LOG.log(
          Logger.Level.WARNING, "checking or freeing disk space failed: {0}", Causes.message(e));
    }
  }

  private void act(DiskGuard.Level now) throws IOException {
    switch (now) {
      case CRITICAL -> {
        guard.ballast().release();
        if (criticalPolls++ % CRITICAL_POLLS_PER_TRANSFER == 0) {
          transferLeaderships.run();
        }
      }
      case LOW, ENOUGH -> {
        criticalPolls = 0;
        guard.fillBallast();
      }
    }
  }

  @Override
  public void close() {
    timer.close();
    gauge.close();
  }
}
