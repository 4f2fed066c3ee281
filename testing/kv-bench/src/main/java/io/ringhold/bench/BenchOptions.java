package io.ringhold.bench;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The command-line options of the cluster benchmark, with their defaults and valid combinations.
final class BenchOptions {
  private static final int KEYS_MIN = 200;
  private static final double PRIME_SECONDS = 180;
  private static final double SHORT_PRIME_SECONDS = 24;

  enum Part {
    THROUGHPUT,
    WARMUP,
    LOCKS,
    FAILOVER,
    ROLL,
    OVERLOAD,
    SNAPSHOTS,
    SCALING,
    YCSB,
    LARGE
  }

  @Option(
      names = "--only",
      split = ",",
      paramLabel = "PART",
      description =
          "The parts to run: ${COMPLETION-CANDIDATES}. Default: all but OVERLOAD, SNAPSHOTS, SCALING, YCSB and LARGE. SCALING and LARGE each run only alone. With --against: THROUGHPUT, WARMUP and LOCKS. In other comparisons: THROUGHPUT.")
  private @Nullable List<Part> only;

  @Option(
      names = "--endpoints",
      split = ",",
      paramLabel = "HOST:PORT",
      description = "Measure the Ringhold cluster there instead; without etcd and CPU figures.")
  @Nullable List<String> endpoints;

  @Option(names = "--no-etcd", description = "Leave etcd out.")
  boolean withoutEtcd;

  @Option(
      names = "--against",
      paramLabel = "DIR",
      description =
          "Another checkout of Ringhold, measured beside this one and etcd, in alternating rounds. Can be repeated: the stores are named other, other2, and so on. LARGE measures it first in each scenario of the disk. In SCALING its cluster of the same size is the control, also with --no-control.")
  List<Path> others = new ArrayList<>();

  @Option(
      names = "--tls",
      description =
          "Ringhold with TLS, a password and a role, beside Ringhold without. Needs openssl.")
  boolean withTls;

  @Option(names = "--http", description = "HTTP beside the Java client, on the same cluster.")
  boolean withHttp;

  @Option(
      names = "--available",
      description = "An AVAILABLE keyspace beside a STRONG one, on the same cluster.")
  boolean withAvailable;

  @Option(
      names = "--go-clients",
      split = ",",
      defaultValue = "0",
      paramLabel = "N",
      description =
          "Spread the outstanding requests over N clients of each store's own Go library, for PUT, GET and MIX. 0, the default, means one Java client. THROUGHPUT measures each N, WARMUP the first, and other parts use Java.")
  List<Integer> goClients = List.of();

  @Option(
      names = "--workloads",
      split = ",",
      description =
          "Default: PUT,GET,SCAN,MIX, or PUT,GET for SCALING. INCREMENT needs --no-etcd. TRANSFER moves 1 between two of 10,000 accounts: two gets and a transaction, again after a conflict. It counts those that commit, and needs servers that have transactions.")
  private List<Workload> workloads = List.of();

  @Option(
      names = "--shards",
      description =
          "Of each Ringhold cluster that is started, except the control of SCALING. Default: 1, and for SCALING what the cluster chooses.")
  @Nullable Integer shards;

  @Option(
      names = "--server-flags",
      paramLabel = "FLAGS",
      description = "More flags for the JVMs of Ringhold's servers, separated by spaces.")
  String serverFlags = "";

  @Option(
      names = "--outstanding",
      split = ",",
      defaultValue = "1,16,64,256",
      description = "Default: ${DEFAULT-VALUE}.")
  List<Integer> outstanding = List.of();

  @Option(
      names = "--seconds",
      defaultValue = "2",
      description = "Measured in each run of a cell. Default: ${DEFAULT-VALUE}.")
  private double seconds;

  @Option(
      names = "--warm-up",
      defaultValue = "0.5",
      description = "Seconds before that. Default: ${DEFAULT-VALUE}.")
  private double warmUp;

  @Option(
      names = "--prime",
      description =
          "Warm-up before the first measurement: at most so many seconds of load on each store. It ends earlier when the JVMs have compiled nearly everything. Default: 180, or 24 without THROUGHPUT, WARMUP, SNAPSHOTS, SCALING and YCSB.")
  private @Nullable Double prime;

  @Option(
      names = "--rounds",
      defaultValue = "3",
      description =
          "Runs of each cell, of which the median counts. SCALING adds them up. Default: ${DEFAULT-VALUE}.")
  int rounds;

  @Option(
      names = "--keys",
      defaultValue = "20000",
      description = "Records in each store, at least 200. Default: ${DEFAULT-VALUE}.")
  private int keys;

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description =
          "Where the servers keep their data meanwhile. Default: testing/kv-bench/target.")
  private @Nullable Path data;

  @Option(
      names = "--json",
      description = "Print one JSON object for each figure line instead of the table.")
  boolean json;

  final Path home = Path.of(System.getProperty("ringhold.home", "."));

  List<Part> parts() {
    if (only != null) {
      return only;
    }
    Part last =
        endpoints != null || hasVariants() || goClientsMax() > 0
            ? Part.THROUGHPUT
            : others.isEmpty() ? Part.ROLL : Part.LOCKS;
    return List.copyOf(EnumSet.range(Part.THROUGHPUT, last));
  }

  /// Selects this part of the benchmark as the only one to run, unless `--only` was given.
  void chooseByDefault(Part part) {
    if (only == null) {
      only = List.of(part);
    }
  }

  boolean runs(Part... any) {
    return Stream.of(any).anyMatch(parts()::contains);
  }

  boolean hasVariants() {
    return withTls || withAvailable || withHttp;
  }

  int goClientsMax() {
    return Collections.max(goClients);
  }

  List<Workload> workloads() {
    if (!workloads.isEmpty()) {
      return workloads;
    }
    return runs(Part.SCALING)
        ? Scaling.WORKLOADS
        : List.copyOf(EnumSet.range(Workload.PUT, Workload.MIX));
  }

  Records records() {
    return new Records(Math.max(keys, KEYS_MIN));
  }

  Path data() {
    return data == null ? home.resolve("testing/kv-bench/target") : data;
  }

  Duration prime() {
    double usual =
        runs(Part.THROUGHPUT, Part.WARMUP, Part.SNAPSHOTS, Part.SCALING, Part.YCSB)
            ? PRIME_SECONDS
            : SHORT_PRIME_SECONDS;
    return duration(prime == null ? usual : prime);
  }

  /// Returns the time limit for warming up a new workload on warm servers: `--prime`, at most 24 s.
  Duration shortPrime() {
    return Collections.min(List.of(prime(), duration(SHORT_PRIME_SECONDS)));
  }

  Duration warmUp() {
    return duration(warmUp);
  }

  Duration measured() {
    return duration(seconds);
  }

  /// Throws on invalid option combinations, before a run spends minutes on starting clusters.
  void check() {
    refuseIf(
        rounds < 1 || Collections.min(outstanding) < 1, "--rounds and --outstanding are 1 or more");
    refuseIf(
        runs(Part.SCALING) && (parts().size() > 1 || others.size() > 1),
        "scaling runs without other parts, and with at most one --against");
    refuseIf(
        runs(Part.LARGE) && (parts().size() > 1 || others.size() > 1 || shards != null),
        "large runs without other parts and --shards, and with at most one --against");
    refuseIf(
        parts().equals(List.of(Part.YCSB)) && !workloads.isEmpty(),
        "ycsb alone takes no --workloads");
    refuseIf(
        hasVariants() && !runs(Part.THROUGHPUT),
        "--available, --tls and --http need the part throughput");
    refuseIf(
        endpoints != null && !parts().equals(List.of(Part.THROUGHPUT)),
        "--endpoints measures only the throughput");
    refuseIf(
        endpoints != null && !serverFlags.isEmpty(), "--server-flags does not go with --endpoints");
    if (shards != null) {
      refuseIf(shards < 1, "--shards is 1 or more, not " + shards);
      refuseIf(
          shards > 1 && (endpoints != null || runs(Part.FAILOVER, Part.OVERLOAD)),
          "--shards does not go with --endpoints, failover or overload. Choose other parts with --only");
    }
    refuseIf(Collections.min(goClients) < 0, "--go-clients are 0 or more, not " + goClients);
    if (goClientsMax() > 0) {
      refuseIf(
          !runs(Part.THROUGHPUT, Part.WARMUP)
              || !(goClients.contains(Cell.JAVA) || GoCallers.WORKLOADS.containsAll(workloads)),
          "--go-clients measures only put, get and mix, in the parts throughput and warmup");
      refuseIf(
          endpoints != null || withHttp, "--go-clients does not go with --endpoints or --http");
    }
    for (Path other : others) {
      refuseIf(
          !Files.exists(other.resolve("kv")),
          "--against needs a checkout, but there is no kv in " + other);
    }
  }

  private static void refuseIf(boolean isWrong, String reason) {
    if (isWrong) {
      throw new IllegalArgumentException(reason);
    }
  }

  static Duration duration(double seconds) {
    return Duration.ofNanos((long) (seconds * 1e9));
  }
}
