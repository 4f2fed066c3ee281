package io.ringhold.bench;

import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ringhold.bench.DiskModel.Counters;
import io.ringhold.bench.DiskModel.Volume;
import io.ringhold.storage.io.DiskFileSystem;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@EnabledOnOs(OS.LINUX)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Execution(ExecutionMode.SAME_THREAD)
class DiskModelTest {
  private static final int PAGE = 4096;

  /// A page takes 1 ms of the bandwidth, and the cache holds 16 pages.
  private static final Volume VOLUME = new Volume(1_000 * PAGE, Duration.ofMillis(100), 16 * PAGE);

  private DiskModel model;
  private Path program;
  private Path inside;
  private Path outside;

  @BeforeAll
  void build(@TempDir Path directory) throws IOException, InterruptedException {
    assumeTrue(Files.isExecutable(Path.of("/usr/bin/cc")), "there is no C compiler");
    Path volume = Files.createDirectory(directory.resolve("volume"));
    model = new DiskModel(Path.of("../.."), volume);
    program = directory.resolve("simulated-clock");
    DiskModel.compile(Path.of("src/test/c/simulated-clock.c"), program, "-rdynamic");
    inside = Files.write(volume.resolve("file"), new byte[256 * PAGE]);
    outside = Files.write(directory.resolve("volume-2"), new byte[256 * PAGE]);
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "each miss waits,                     read:409600:10 read:0:10,                      200, 2",
    "a hit is free,                       read:0:10 read:0:4096,                         100, 1",
    "a written page is cached,            write:0:4096 read:0:4096,                        0, 0",
    "reading on has no latency,           read:0:4096 read:4096:4096,                    100, 2",
    "a page within the capacity stays,    read:0:10 read:4096:61440 read:0:10,           100, 2",
    "a page beyond it is evicted,         read:0:10 read:4096:65536 read:0:10,           214, 3",
    "a sync waits,                        sync sync,                                     200, 0",
    "writes queue for the bandwidth,      write:0:204800 write:0:204800 write:0:1,        98, 0",
    "a read queues behind a write,        write:0:204800 read:409600:10,                 148, 1",
    "a write queues behind a read,        read:0:1024000 write:0:1,                      248, 1"
  })
  void callsTakeTheTimeOfTheVolume(String rule, String calls, long millis, long reads)
      throws Exception {
    model.set(VOLUME);
    Counters before = model.counters();
    assertThat(micros(inside, calls)).as(rule).isEqualTo(millis * 1_000);
    assertThat(model.counters().since(before).reads()).isEqualTo(reads);
  }

  @Test
  void aFileElsewhereIsNotSlowed() throws Exception {
    model.set(VOLUME);
    assertThat(micros(outside, "read:0:10 sync")).isZero();
  }

  @Test
  void nothingIsSlowedWhileTheModelIsOff() throws Exception {
    model.set(new Volume(0, VOLUME.latency(), VOLUME.cacheBytes()));
    assertThat(micros(inside, "read:0:10 sync")).isZero();
  }

  /// A JDK that made other system calls would seem to have a fast disk.
  @Test
  void theModelSeesTheFileCallsOfThisJvm() throws Exception {
    model.set(new Volume(1L << 40, Duration.ZERO, 1 << 20));
    Counters before = model.counters();
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    var _ =
        run(
            Stream.of(
                java,
                "-cp",
                System.getProperty("java.class.path"),
                FileCalls.class.getName(),
                inside.toString()));
    assertThat(model.counters().since(before)).isEqualTo(new Counters(3, 3 * PAGE, 11_111, 4));
  }

  /// Makes the calls of the storage engine, and those that Ratis makes for the Raft log.
  static final class FileCalls {
    public static void main(String[] arguments) throws IOException {
      Path file = Path.of(arguments[0]);
      var files = new DiskFileSystem();
      try (var table = files.open(file)) {
        var _ = table.read(100 * PAGE, 1);
      }
      try (var table = files.writeOver(file, new byte[1])) {
        table.write(new byte[10], 10);
        table.sync();
      }
      try (var log = FileChannel.open(file, READ, WRITE)) {
        log.position(50 * PAGE).read(ByteBuffer.allocate(1));
        log.position(60 * PAGE)
            .read(new ByteBuffer[] {ByteBuffer.allocate(1), ByteBuffer.allocate(1)});
        log.write(ByteBuffer.allocate(100));
        log.write(ByteBuffer.allocate(1_000), 0);
        log.write(new ByteBuffer[] {ByteBuffer.allocate(5_000), ByteBuffer.allocate(5_000)});
        log.force(false);
        log.force(true);
      }
    }
  }

  private long micros(Path file, String calls) throws IOException, InterruptedException {
    return Long.parseLong(
        run(
            Stream.concat(
                Stream.of(program.toString(), file.toString()), Stream.of(calls.split(" ", -1)))));
  }

  private String run(Stream<String> command) throws IOException, InterruptedException {
    var builder = new ProcessBuilder(command.toList()).redirectErrorStream(true);
    builder.environment().putAll(model.variables());
    Process process = builder.start();
    String output = process.inputReader().readAllAsString();
    assertThat(process.waitFor()).as(output).isZero();
    return output;
  }
}
