package io.ringhold.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/// Callers in a process of `testing/kv-bench/go/main.go`, which describes the commands. It ends
/// when its input closes.
final class GoCallers implements Callers {
  private static final String PROGRAM = "testing/kv-bench/target/go-load";
  private static final String ENDED = "the Go load has ended, see above";

  static final List<Workload> WORKLOADS = List.of(Workload.PUT, Workload.GET, Workload.MIX);

  private final Process process;
  private final int clusters;

  /// Compiles the Go load generator of the checkout `home`, and throws if Go is missing or fails.
  static void build(Path home) throws IOException, InterruptedException {
    var go =
        new ProcessBuilder(
            "go",
            "build",
            "-buildvcs=false",
            "-o",
            home.resolve(PROGRAM).toAbsolutePath().toString(),
            ".");
    int exitCode;
    try {
      exitCode =
          go.directory(home.resolve("testing/kv-bench/go").toFile()).inheritIO().start().waitFor();
    } catch (IOException e) {
      throw new IOException(
          "Go is not installed. Leave out --go-clients and the part large, or measure scaling with --clients java",
          e);
    }
    if (exitCode != 0) {
      throw new IOException(
          "the Go load could not be built, see above. Leave out --go-clients and the part large, or measure scaling with --clients java");
    }
  }

  /// Starts the Go load generator. Per node it has two clients and `callers` requests in flight.
  static GoCallers perNode(Path home, List<RingholdCluster> clusters, Records records, int callers)
      throws IOException {
    List<String> arguments =
        clusters.stream().map(cluster -> String.join(",", cluster.endpoints())).toList();
    return new GoCallers(
        home,
        clusters.size(),
        records.count(),
        Records.VALUE_BYTES,
        "-callers=" + callers,
        arguments);
  }

  /// Starts the Go load generator with `clients` clients of the store that `arguments` select.
  static GoCallers withClients(Path home, Records records, int clients, List<String> arguments)
      throws IOException {
    return new GoCallers(
        home, 1, records.count(), Records.VALUE_BYTES, "-clients=" + clients, arguments);
  }

  /// Starts the Go load generator for a data set. Consecutive records get keys far apart.
  static GoCallers scattered(Path home, List<String> endpoints, Dataset data, int clients)
      throws IOException {
    return new GoCallers(
        home,
        1,
        data.records(),
        data.valueBytes(),
        "-clients=" + clients,
        arguments(endpoints, "-scatter", "-counter-every=" + data.counterEvery()));
  }

  static List<String> arguments(List<String> endpoints, String... flags) {
    return Stream.concat(Stream.of(flags), Stream.of(String.join(",", endpoints))).toList();
  }

  private GoCallers(
      Path home, int clusters, int records, int valueBytes, String sizeFlag, List<String> arguments)
      throws IOException {
    this.clusters = clusters;
    var command =
        new ArrayList<>(
            List.of(
                home.resolve(PROGRAM).toString(),
                sizeFlag,
                "-keys=" + records,
                "-key-format=" + Records.KEY_FORMAT,
                "-value-bytes=" + valueBytes));
    command.addAll(arguments);
    process = new ProcessBuilder(command).redirectError(Redirect.INHERIT).start();
  }

  @Override
  public void start(Workload workload) {
    send(workload.toString());
  }

  @Override
  public void measure() {
    send("measure");
  }

  @Override
  public List<Tally> stop() {
    send("stop");
    return Stream.generate(this::readTally).limit(clusters).toList();
  }

  /// Writes every benchmark record once, at the cell's concurrency, and waits until that is done.
  void fill(Cell cell) {
    send("fill " + cell.outstanding() + " " + cell.goClients());
    var _ = stop();
  }

  RunningLoad startLoad(Cell cell) {
    send(cell.workload() + " " + cell.outstanding() + " " + cell.goClients());
    return new RunningLoad() {
      private boolean stopped;

      @Override
      public void measure() {
        send("measure");
      }

      @Override
      public void stop() {
        if (!stopped) {
          stopped = true;
          send("stop");
        }
      }

      @Override
      public Tally tally() {
        Tally tally = readTally();
        tally.errors = tally.allErrors;
        return tally;
      }
    };
  }

  /// Begins to write every benchmark record once, `callers` at a time, and returns at once.
  void startFill(int callers) {
    send("fill " + callers + " 0");
  }

  /// Begins to delete the second half of the records, `callers` at a time, and returns at once.
  void startDeletes(int callers) {
    send("delete " + callers + " 0");
  }

  /// Begins to overwrite random records, `callers` at a time, until [#stop] or [#close].
  void startPuts(int callers) {
    send("put " + callers + " 0");
  }

  /// The requests since the process began.
  ///
  /// @param longestPause the longest time without a success since the last [#progress]
  record Progress(long succeeded, long failed, Duration longestPause) {}

  Progress progress() {
    send("progress");
    long[] numbers = Arrays.stream(readLine().split(" ", -1)).mapToLong(Long::parseLong).toArray();
    return new Progress(numbers[0], numbers[1], Duration.ofNanos(numbers[2]));
  }

  private Tally readTally() {
    return parse(readLine());
  }

  private String readLine() {
    return process
        .inputReader(UTF_8)
        .lines()
        .findFirst()
        .orElseThrow(() -> new IllegalStateException(ENDED));
  }

  static Tally parse(String line) {
    String[] numbers = line.split(" ", -1);
    var tally = new Tally();
    tally.allErrors = Long.parseLong(numbers[0]);
    Arrays.stream(numbers).skip(1).mapToLong(Long::parseLong).forEach(tally.nanos::recordValue);
    return tally;
  }

  /// Sends a command to the Go process. It locks, as [ClusterMonitor] calls from its own thread.
  private synchronized void send(String command) {
    try {
      process.outputWriter(UTF_8).append(command).append('\n').flush();
    } catch (IOException e) {
      throw new IllegalStateException(ENDED, e);
    }
  }

  @Override
  public void close() {
    process.destroy();
  }
}
