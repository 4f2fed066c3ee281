package io.ringhold.verify.nemesis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ringhold.verify.NodeEnvironment;
import java.io.BufferedReader;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class FaketimeClocksTest {
  private static final int WAIT_MILLIS = 50;

  @TempDir Path directory;

  /// What a JVM sees: both wall clocks, and how long it waits when it wants to wait for a moment.
  static final class Observer {
    public static void main(String[] arguments) throws InterruptedException {
      while (true) {
        long begin = System.nanoTime();
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(WAIT_MILLIS));
        long parked = System.nanoTime();
        var _ = new CountDownLatch(1).await(WAIT_MILLIS, TimeUnit.MILLISECONDS);
        long awaited = System.nanoTime();
        System.out.println(
            "%d %d %d %d"
                .formatted(
                    System.currentTimeMillis(),
                    Instant.now().toEpochMilli(),
                    (parked - begin) / 1_000_000,
                    (awaited - parked) / 1_000_000));
      }
    }
  }

  @Test
  void aRunningProcessSeesAnotherTimeAndWaitsAsLongAsBefore() throws Exception {
    assumeTrue(FaketimeClocks.arePossible(), FaketimeClocks.howToGetThem());
    long pid;
    try (var clocks = FaketimeClocks.over(NodeEnvironment.loopback(), directory)) {
      NodeEnvironment.Place place = clocks.next();
      var command = new ArrayList<>(place.launcher());
      command.addAll(
          List.of(
              Path.of(System.getProperty("java.home"), "bin", "java").toString(),
              "-XX:TieredStopAtLevel=1",
              "-cp",
              System.getProperty("java.class.path"),
              Observer.class.getName()));
      Process process = new ProcessBuilder(command).redirectError(Redirect.INHERIT).start();
      pid = process.pid();
      try (var lines = process.inputReader()) {
        awaitOffset(lines, Duration.ZERO);
        for (Duration ahead : List.of(Duration.ofDays(3), Duration.ofMinutes(-7), Duration.ZERO)) {
          clocks.set(place.host() + ":" + place.ports().getFirst(), ahead);
          awaitOffset(lines, ahead);
        }
      } finally {
        process.destroyForcibly().waitFor();
      }
    }
    assertThat(Path.of("/dev/shm")).isDirectoryNotContaining("glob:**faketime_*_" + pid);
  }

  private static void awaitOffset(BufferedReader lines, Duration ahead) throws Exception {
    for (String line; (line = lines.readLine()) != null; ) {
      String[] seen = line.split(" ", -1);
      assertThat(Long.parseLong(seen[2])).as("parked").isGreaterThanOrEqualTo(WAIT_MILLIS - 5);
      assertThat(Long.parseLong(seen[3])).as("awaited").isGreaterThanOrEqualTo(WAIT_MILLIS - 5);
      long expected = System.currentTimeMillis() + ahead.toMillis();
      if (Math.abs(Long.parseLong(seen[0]) - expected) < 30_000) {
        assertThat(Long.parseLong(seen[1]) - Long.parseLong(seen[0])).isBetween(-30_000L, 30_000L);
        return;
      }
    }
    throw new AssertionError("the process ended before it saw a clock that is off by " + ahead);
  }
}
