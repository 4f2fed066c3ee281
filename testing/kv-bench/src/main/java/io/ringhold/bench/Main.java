package io.ringhold.bench;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// The entry point of `testing/kv-bench/bench`, which benchmarks a local Ringhold cluster beside
/// etcd.
@Command(
    name = "bench",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Puts, gets, scans of 100 and a mix of puts and gets, at several numbers of outstanding requests,",
      "against a new 3-node cluster of this checkout and, where Go or etcd is installed, a new 3-node etcd.",
      "Then how soon a new cluster is warm, how fast a lock goes from client to client,",
      "and how long writes pause when the leader is killed, and in a rolling restart.",
      "Servers and load share this machine; CPU and context switches (csw) are those of the servers alone."
    },
    footer = {
      "",
      "Transactions across shards, beside etcd:",
      "  bench --only throughput --workloads transfer --outstanding 64 --shards 3",
      "What the snapshots of counts cost the writers:",
      "  bench --only snapshots --shards 4 --rounds 10",
      "Many small Go clients, one Go client and one Java client:",
      "  bench --go-clients 64,1,0 --outstanding 64,1",
      "Capacity of 3, 6 and 9 nodes, with a short warm-up:",
      "  bench --only scaling --server-flags=-XX:TieredStopAtLevel=1",
      "Restarts, rebuilds, growth and slow disks with gigabytes of data; a failed gate makes the exit code 1:",
      "  bench --only large",
      "Two of its scenarios, on data that is loaded only once:",
      "  bench --large absence,rebuild-limited --loaded DIR",
      "One node with 30 GB of data, beside one with 3 GB:",
      "  bench --large beyond-memory",
      "Puts on a modelled network volume, beside those of another checkout:",
      "  bench --large slow-disk-puts --against DIR"
    })
final class Main implements Callable<Integer> {
  @Mixin private final BenchOptions options = new BenchOptions();
  @Mixin private final ScalingOptions scaling = new ScalingOptions();
  @Mixin private final LargeOptions large = new LargeOptions();

  public static void main(String[] arguments) {
    System.exit(
        new CommandLine(new Main())
            .setCaseInsensitiveEnumValuesAllowed(true)
            .setExecutionExceptionHandler((failure, _, _) -> {
              System.err.println("bench: " + failure.getMessage());
              return CommandLine.ExitCode.SOFTWARE;
            })
            .execute(arguments));
  }

  @Override
  public Integer call() throws IOException, InterruptedException, ExecutionException {
    if (large.namesScenarios()) {
      options.chooseByDefault(BenchOptions.Part.LARGE);
    }
    options.check();
    large.check(options.runs(BenchOptions.Part.LARGE));
    try (var servers = new Servers(options.data())) {
      if (options.runs(BenchOptions.Part.LARGE)) {
        boolean passed = new LargeBench(options, large, servers, this::print).run();
        return passed ? CommandLine.ExitCode.OK : CommandLine.ExitCode.SOFTWARE;
      }
      try {
        if (options.runs(BenchOptions.Part.SCALING)) {
          measureScaling(servers);
        } else {
          try (var subjects = new Subjects(options, servers)) {
            subjects.start();
            new Comparison(options, servers, subjects, this::print).run();
          }
        }
      } catch (IOException | ExecutionException | RuntimeException e) {
        servers.keepLogs();
        throw e;
      }
    }
    return CommandLine.ExitCode.OK;
  }

  private void measureScaling(Servers servers)
      throws IOException, InterruptedException, ExecutionException {
    scaling.check();
    var settings =
        new Scaling.Settings(
            options.workloads(),
            options.records(),
            options.shards == null ? OptionalInt.empty() : OptionalInt.of(options.shards),
            options.serverFlags,
            options.others.stream().findFirst().map(Path::toAbsolutePath),
            options.prime(),
            options.rounds,
            options.warmUp(),
            options.measured());
    if (!options.json) {
      System.out.printf(
          Locale.ROOT,
          "capacity: operations per processor second of the busiest node; %d callers a node; %d rounds of %.1f s%n%n%s%n",
          scaling.callers,
          options.rounds,
          options.measured().toNanos() / 1e9,
          ScalingRow.HEAD);
    }
    new Scaling(options.home, servers, scaling, settings, this::print).run();
  }

  private void print(Finding finding) {
    System.out.println(options.json ? finding.json() : finding.line());
  }
}
