package io.ringhold.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// Callers in a process of `testing/kv-bench/go/main.go`, which describes the commands. It ends
/// when its input closes.
final class GoCallers implements Callers {
  private static final String PROGRAM = "testing/kv-bench/target/go-load";

  private final Process process;
  private final int clusters;

  /// @param home of the checkout
  static void build(Path home) throws IOException, InterruptedException {
    var go =
        new ProcessBuilder(
            "go",
            "build",
            "-buildvcs=false",
            "-o",
            "../../" + PROGRAM,
            "../../testing/kv-bench/go/main.go");
    int exitCode;
    try {
      exitCode = go.directory(home.resolve("clients/go").toFile()).inheritIO().start().waitFor();
    } catch (IOException e) {
      throw new IOException("Go is not installed. --clients java measures without it", e);
    }
    if (exitCode != 0) {
      throw new IOException(
          "the Go load could not be built, see above. --clients java measures without it");
    }
  }

  GoCallers(Path home, List<RingholdCluster> clusters, Records records, int perNode)
      throws IOException {
    this.clusters = clusters.size();
    var command =
        new ArrayList<>(
            List.of(
                home.resolve(PROGRAM).toString(),
                "-callers=" + perNode,
                "-keys=" + records.count(),
                "-key-format=" + Records.KEY_FORMAT,
                "-value-bytes=" + Records.VALUE_BYTES));
    clusters.forEach(cluster -> command.add(String.join(",", cluster.endpoints())));
    process = new ProcessBuilder(command).redirectError(Redirect.INHERIT).start();
  }

  @Override
  public void start(Workload workload) throws IOException {
    send(workload.toString());
  }

  @Override
  public void measure() throws IOException {
    send("measure");
  }

  @Override
  public List<Tally> stop() throws IOException {
    send("stop");
    List<Tally> tallies = new ArrayList<>();
    while (tallies.size() < clusters) {
      String line = process.inputReader(UTF_8).readLine();
      if (line == null) {
        throw new IOException("the Go load has ended, see above");
      }
      tallies.add(parse(line));
    }
    return tallies;
  }

  static Tally parse(String line) {
    String[] numbers = line.split(" ", -1);
    var tally = new Tally();
    tally.allErrors = Long.parseLong(numbers[0]);
    Arrays.stream(numbers).skip(1).mapToLong(Long::parseLong).forEach(tally.nanos::recordValue);
    return tally;
  }

  private void send(String command) throws IOException {
    process.outputWriter(UTF_8).append(command).append('\n').flush();
  }

  @Override
  public void close() {
    process.destroy();
  }
}
