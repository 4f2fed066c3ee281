package io.ringhold.cli.lock;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.cli.lock.Keeper.Ending;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
@Tag("slow")
class KeeperTest {
  private static final Duration LONG = Duration.ofHours(1);

  /// Without a parent, a process group or a variable of the command. Its first argument is what it
  /// does on SIGTERM.
  private static final String DAEMON =
      """
      set -m
      (env -i /bin/sh -c 'trap "$0" TERM; echo $$ >pid; while :; do sleep 1; done' "$1" &) 2>/dev/null
      """;

  @TempDir Path directory;
  private Keeper keeper;

  @BeforeEach
  void start() throws Exception {
    assertThat(new ProcessBuilder("mkfifo", "pid").directory(directory.toFile()).start().waitFor())
        .isZero();
    keeper = Keeper.start();
  }

  @AfterEach
  void close() {
    keeper.close();
  }

  private FutureTask<Ending> run(
      String script, String onTerm, Duration grace, Supplier<Duration> held) {
    String quiet = "cd \"$0\"; exec </dev/null >/dev/null 2>&1\n";
    var launch =
        new Launch(
            words("bash", "-c", quiet + script, directory.toString(), onTerm),
            words("PATH=" + System.getenv("PATH")),
            grace);
    var ending = new FutureTask<>(() -> keeper.run(launch, held));
    Thread.ofPlatform().start(ending);
    return ending;
  }

  private static List<byte[]> words(String... words) {
    return Stream.of(words).map(word -> word.getBytes(UTF_8)).toList();
  }

  /// Waits until a process has written its id.
  private ProcessHandle reported() throws IOException {
    return ProcessHandle.of(Long.parseLong(Files.readString(directory.resolve("pid")).strip()))
        .orElseThrow();
  }

  @Test
  void aDaemonIsToldAndWaitedFor() throws Exception {
    var ending =
        run(DAEMON + "exec sleep 999", "sleep 0.2 && touch clean; exit", Duration.ZERO, () -> LONG);
    ProcessHandle daemon = reported();

    keeper.terminate();

    assertThat(ending.get()).isEqualTo(new Ending.Exited(143));
    assertThat(daemon.isAlive()).isFalse();
    assertThat(directory.resolve("clean")).exists();
  }

  @Test
  void whatACommandLeavesIsTold() throws Exception {
    var ending = run(DAEMON + "cat pid; exit 7", "touch clean; exit", LONG, () -> LONG);
    assertThat(ending.get()).isEqualTo(new Ending.Exited(7));
    assertThat(directory.resolve("clean")).exists();
  }

  @Test
  void whatACommandLeavesIsKilledAfterItsGrace() throws Exception {
    var ending = run(DAEMON + "cat pid >left", "", Duration.ofMillis(1), () -> LONG);
    assertThat(ending.get()).isEqualTo(new Ending.Exited(0));
    assertThat(
            ProcessHandle.of(Long.parseLong(Files.readString(directory.resolve("left")).strip())))
        .isEmpty();
  }

  @Test
  void allAreKilledWhenTheLockIsLost() throws Exception {
    var held = new CompletableFuture<Duration>();
    var ending = run(DAEMON + "exec sleep 999", "", LONG, () -> held.getNow(LONG));
    ProcessHandle daemon = reported();
    assertThat(daemon.isAlive()).isTrue();

    held.complete(Duration.ZERO);

    assertThat(ending.get()).isEqualTo(new Ending.LockLost());
    assertThat(daemon.isAlive()).isFalse();
  }

  @Test
  void allAreKilledWhenKvIsPausedForTheRestOfItsLease() throws Exception {
    var times =
        List.of(
                CompletableFuture.completedFuture(Duration.ofMillis(100)),
                new CompletableFuture<Duration>())
            .iterator();
    assertThat(run("exec sleep 999", "", LONG, () -> times.next().join()).get())
        .isEqualTo(new Ending.LockLost());
  }

  @Test
  void allAreKilledWhenKvIsGone() throws Exception {
    var _ = run(DAEMON + "exec sleep 999", "", LONG, () -> LONG);
    ProcessHandle daemon = reported();
    keeper.close(); // as the system does with the socket of a process that dies
    assertThat(daemon.isAlive()).isFalse();
  }

  @Test
  void theDeathOfTheKeeperIsNoSuccess() throws Exception {
    assertThat(run("kill -9 $PPID", "", LONG, () -> LONG).get()).isEqualTo(new Ending.Abandoned());
  }

  @Test
  void aScriptWithoutItsFirstLineGetsBytesThatAreNoText() throws Exception {
    Path script = Files.writeString(directory.resolve("script"), "printf %s \"$NAME\" >\"$0.out\"");
    Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
    var launch =
        new Launch(words(script.toString()), List.of("NAME=café".getBytes(ISO_8859_1)), LONG);

    assertThat(keeper.run(launch, () -> LONG)).isEqualTo(new Ending.Exited(0));
    assertThat(directory.resolve("script.out")).hasBinaryContent("café".getBytes(ISO_8859_1));
  }

  @Test
  void aMissingProgramIsNotStarted() throws Exception {
    assertThat(keeper.run(new Launch(words("/no/such"), List.of(), LONG), () -> LONG))
        .isInstanceOf(Ending.NotStarted.class);
  }
}
