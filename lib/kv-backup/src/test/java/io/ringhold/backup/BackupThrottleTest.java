package io.ringhold.backup;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/// Each client sends its next request when it has an answer. The time is simulated.
class BackupThrottleTest implements BackupThrottle.Probe {
  private static final long STEP_NANOS = 100_000_000;
  private static final int STEPS = 2_000;

  private double clients = 16;
  private double latencyNanos = 1e6;
  private long now;
  private BackupThrottle.Served untold = BackupThrottle.Served.NONE;
  private long operations;

  /// @param speed of the backup, as a part of its full speed
  /// @param kept the part of their throughput that the clients had
  private record Outcome(double speed, double kept) {}

  @Override
  public BackupThrottle.Served served() {
    var told = untold;
    untold = BackupThrottle.Served.NONE;
    return told;
  }

  @Override
  public long nanos() {
    return now;
  }

  @Override
  public void sleep(long nanos) {
    pass(nanos, 1);
  }

  private void pass(long nanos, double slowdown) {
    long done = Math.round(clients * nanos / latencyNanos / slowdown);
    now += nanos;
    operations += done;
    untold = untold.plus(new BackupThrottle.Served(done, done == 0 ? 0 : clients * nanos));
  }

  private Outcome backUp(BackupThrottle throttle, double slowdown) throws Exception {
    long began = now;
    operations = 0;
    for (int i = 0; i < STEPS; i++) {
      throttle.run(
          400,
          () -> {
            pass(STEP_NANOS, slowdown);
            return 1_000;
          });
    }
    double took = (double) (now - began);
    return new Outcome(STEPS / took * STEP_NANOS, operations * latencyNanos / clients / took);
  }

  @Test
  void clientsKeepTheirThroughputAndTheBackupTakesWhatIsLeft() throws Exception {
    var throttle = new BackupThrottle(new BackupRate.Adaptive(), this);
    for (double slowdown : new double[] {2, 20, Double.POSITIVE_INFINITY, 1.2}) {
      assertThat(backUp(throttle, slowdown).kept()).isBetween(0.94, 0.96);
    }
    latencyNanos *= 10; // for another reason than the backup
    assertThat(backUp(throttle, 1).speed()).isGreaterThan(0.75);
  }

  @Test
  void withHardlyAnyClientsItNeverRests() throws Exception {
    clients = 0.04;
    var _ = backUp(new BackupThrottle(new BackupRate.Adaptive(), this), 2);
    assertThat(now).isEqualTo(STEPS * STEP_NANOS);
  }

  @Test
  void aFixedRateIgnoresTheClients() throws Exception {
    assertThat(backUp(new BackupThrottle(new BackupRate.Fixed(0), this), 2).kept())
        .isBetween(0.49, 0.51);
    assertThat(backUp(new BackupThrottle(new BackupRate.Fixed(2_500), this), 2).speed())
        .isBetween(0.24, 0.26);
  }
}
