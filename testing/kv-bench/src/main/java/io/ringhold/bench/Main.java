package io.ringhold.bench;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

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
      "Many small clients:",
      "  bench --go-clients 64 --outstanding 64",
      "Capacity of 3, 6 and 9 nodes, with a short warm-up:",
      "  bench --only scaling --server-flags=-XX:TieredStopAtLevel=1"
    })
final class Main implements Callable<Integer> {
  private static final int KEYS_MIN = 200;
  private static final Duration IDLE = Duration.ofSeconds(20);
  private static final double PRIME_SECONDS = 180;
  private static final double SHORT_PRIME_SECONDS = 24;

  private enum Part {
    THROUGHPUT,
    WARMUP,
    LOCKS,
    FAILOVER,
    ROLL,
    OVERLOAD,
    SCALING,
    YCSB
  }

  @Option(
      names = "--only",
      split = ",",
      paramLabel = "PART",
      description =
          "The parts to run: ${COMPLETION-CANDIDATES}. Default: all but OVERLOAD, SCALING and YCSB; the last two run only alone. With --against: THROUGHPUT, WARMUP and LOCKS. In other comparisons: THROUGHPUT.")
  private @Nullable List<Part> only;

  @Option(
      names = "--endpoints",
      split = ",",
      paramLabel = "HOST:PORT",
      description = "Measure the Ringhold cluster there instead; without etcd and CPU figures.")
  private @Nullable List<String> endpoints;

  @Option(names = "--no-etcd", description = "Leave etcd out.")
  private boolean withoutEtcd;

  @Option(
      names = "--against",
      paramLabel = "DIR",
      description =
          "A second checkout of Ringhold, measured beside this one and etcd, cell by cell.")
  private @Nullable Path other;

  @Option(
      names = "--tls",
      description =
          "Ringhold with TLS, a password and a role, beside Ringhold without. Needs openssl.")
  private boolean withTls;

  @Option(names = "--http", description = "HTTP beside the Java client, on the same cluster.")
  private boolean withHttp;

  @Option(
      names = "--available",
      description = "An AVAILABLE keyspace beside a STRONG one, on the same cluster.")
  private boolean withAvailable;

  @Option(
      names = "--go-clients",
      paramLabel = "N",
      description =
          "Spread the outstanding requests over N clients of each store's own Go library, instead of one Java client. For PUT, GET and MIX in THROUGHPUT and WARMUP.")
  private @Nullable Integer goClients;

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
  private @Nullable Integer shards;

  @Option(
      names = "--server-flags",
      paramLabel = "FLAGS",
      description = "More flags for the JVMs of Ringhold's servers, separated by spaces.")
  private String serverFlags = "";

  @Option(
      names = "--outstanding",
      split = ",",
      defaultValue = "1,16,64,256",
      description = "Default: ${DEFAULT-VALUE}.")
  private List<Integer> outstanding = List.of();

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
          "Warm-up before the first measurement: at most so many seconds of load on each store. It ends earlier when the JVMs have compiled nearly everything. Default: 180, or 24 without THROUGHPUT, WARMUP, SCALING and YCSB.")
  private @Nullable Double prime;

  @Option(
      names = "--rounds",
      defaultValue = "3",
      description =
          "Runs of each cell, of which the median counts. SCALING adds them up. Default: ${DEFAULT-VALUE}.")
  private int rounds;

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
  private boolean json;

  @Mixin private final ScalingOptions scaling = new ScalingOptions();

  private final Path home = Path.of(System.getProperty("ringhold.home", "."));
  private final List<Cluster> clusters = new ArrayList<>();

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
    List<Part> parts = parts();
    requireFittingShards(parts);
    if (!serverFlags.isEmpty() && (endpoints != null || withTls)) {
      throw new IllegalArgumentException("--server-flags does not go with --endpoints or --tls");
    }
    if (goClients != null) {
      requireFittingGoClients(goClients, parts);
      workloads = workloads.isEmpty() ? GoCallers.WORKLOADS : workloads;
      GoCallers.build(home);
    } else if (workloads.isEmpty()) {
      workloads =
          parts.contains(Part.SCALING)
              ? Scaling.WORKLOADS
              : List.copyOf(EnumSet.range(Workload.PUT, Workload.MIX));
    }
    List<Subject> subjects = new ArrayList<>();
    try (var servers = new Servers(data == null ? home.resolve("testing/kv-bench/target") : data)) {
      var records = new Records(Math.max(keys, KEYS_MIN));
      if (parts.contains(Part.SCALING)) {
        measureScaling(servers, records);
      } else {
        start(subjects, servers, parts);
        if (goClients != null) {
          for (Cluster cluster : clusters) {
            cluster.subject().loadFrom(GoCallers.withClients(home, cluster, records, goClients));
          }
        }
        run(new Rounds(subjects, records, rounds, nanos(warmUp), nanos(seconds)), parts);
      }
    } finally {
      subjects.forEach(Subject::close);
    }
    return CommandLine.ExitCode.OK;
  }

  private void measureScaling(Servers servers, Records records)
      throws IOException, InterruptedException, ExecutionException {
    scaling.check();
    var settings =
        new Scaling.Settings(
            workloads,
            records,
            shards == null ? OptionalInt.empty() : OptionalInt.of(shards),
            serverFlags,
            nanos(prime == null ? PRIME_SECONDS : prime),
            rounds,
            nanos(warmUp),
            nanos(seconds));
    if (!json) {
      System.out.printf(
          Locale.ROOT,
          "capacity: operations per processor second of the busiest node; %d callers a node; %d rounds of %.1f s%n%n%s%n",
          scaling.callers,
          rounds,
          seconds,
          ScalingRow.HEAD);
    }
    new Scaling(home, servers, scaling, settings, this::print).run();
  }

  private void run(Rounds cells, List<Part> parts)
      throws IOException, InterruptedException, ExecutionException {
    if (parts.contains(Part.YCSB)) {
      Ycsb.run(cells, outstanding, nanos(prime == null ? PRIME_SECONDS : prime), json);
      return;
    }
    List<WarmUp.Early> earlyRates = new ArrayList<>();
    for (Subject subject : cells.subjects()) {
      Duration filling = Rounds.fill(subject, cells.records());
      if (parts.contains(Part.WARMUP)) {
        earlyRates.add(WarmUp.begin(subject, cells.records(), filling));
      }
      if (workloads.contains(Workload.TRANSFER)) {
        cells.openAccounts(subject);
      }
    }
    if (parts.contains(Part.THROUGHPUT) || parts.contains(Part.WARMUP)) {
      cells.prime(workloads, nanos(prime == null ? PRIME_SECONDS : prime));
    } else {
      cells.prime(List.of(Workload.PUT), nanos(prime == null ? SHORT_PRIME_SECONDS : prime));
    }
    if (parts.contains(Part.THROUGHPUT)) {
      measure(cells);
    }
    for (WarmUp.Early early : earlyRates) {
      print(early.besideNow());
    }
    if (parts.contains(Part.LOCKS)) {
      for (Cluster cluster : clusters) {
        print(Locks.of(cluster));
      }
    }
    for (Cluster cluster : clusters) {
      stress(cluster, cells.records(), parts);
    }
  }

  private List<Part> parts() {
    boolean throughputAlone = endpoints != null || withAvailable || withTls || withHttp;
    if (only == null) {
      Part last =
          throughputAlone || goClients != null
              ? Part.THROUGHPUT
              : other != null ? Part.LOCKS : Part.ROLL;
      return List.copyOf(EnumSet.range(Part.THROUGHPUT, last));
    }
    if (throughputAlone && !only.equals(List.of(Part.THROUGHPUT))) {
      throw new IllegalArgumentException(
          "--endpoints, --available, --tls and --http measure only the throughput");
    }
    if (only.contains(Part.SCALING) && (only.size() > 1 || other != null)) {
      throw new IllegalArgumentException("scaling runs without other parts, and without --against");
    }
    if (only.contains(Part.YCSB) && (only.size() > 1 || !workloads.isEmpty())) {
      throw new IllegalArgumentException("ycsb runs without other parts, and without --workloads");
    }
    return only;
  }

  private void requireFittingGoClients(int clients, List<Part> parts) {
    if (clients < 1) {
      throw new IllegalArgumentException("--go-clients is 1 or more, not " + clients);
    }
    if (!GoCallers.WORKLOADS.containsAll(workloads)
        || !List.of(Part.THROUGHPUT, Part.WARMUP).containsAll(parts)) {
      throw new IllegalArgumentException(
          "--go-clients measures only put, get and mix, in the parts throughput and warmup");
    }
    if (endpoints != null || withAvailable || withTls || withHttp) {
      throw new IllegalArgumentException(
          "--go-clients does not go with --endpoints, --available, --tls or --http");
    }
  }

  private void requireFittingShards(List<Part> parts) {
    if (shards == null) {
      return;
    }
    if (shards < 1) {
      throw new IllegalArgumentException("--shards is 1 or more, not " + shards);
    }
    if (shards > 1
        && !parts.contains(Part.SCALING)
        && !parts.contains(Part.YCSB)
        && (endpoints != null || withTls || !parts.equals(List.of(Part.THROUGHPUT)))) {
      throw new IllegalArgumentException(
          "--shards needs --only throughput, scaling or ycsb, and does not go with --endpoints or --tls");
    }
  }

  private Subject keep(Cluster cluster) {
    clusters.add(cluster);
    return cluster.subject();
  }

  private void start(List<Subject> subjects, Servers servers, List<Part> parts)
      throws IOException, InterruptedException {
    if (endpoints != null) {
      subjects.add(new Subject("ringhold", new RingholdStore(endpoints), List.of()));
      return;
    }
    var setup =
        new RingholdCluster.Setup(
            RingholdCluster.NODES,
            RingholdCluster.NODES,
            OptionalInt.of(shards == null ? 1 : shards),
            serverFlags);
    subjects.add(keep(new RingholdCluster("ringhold", home, setup, servers)));
    if (other != null) {
      subjects.add(keep(new RingholdCluster("other", other.toAbsolutePath(), setup, servers)));
      startEtcd(subjects, servers, parts);
    } else if (withAvailable) {
      Subject strong = subjects.getFirst();
      subjects.addFirst(
          new Subject("available", ((RingholdStore) strong.store()).available(), strong.pids()));
    } else if (withTls) {
      subjects.addFirst(TlsCluster.start(subjects.getFirst(), servers));
    } else if (withHttp) {
      Subject grpc = subjects.getFirst();
      subjects.addFirst(
          new Subject("http", ((RingholdStore) grpc.store()).overHttp(), grpc.pids()));
    } else {
      startEtcd(subjects, servers, parts);
    }
  }

  private void startEtcd(List<Subject> subjects, Servers servers, List<Part> parts)
      throws IOException, InterruptedException {
    if (withoutEtcd || parts.equals(List.of(Part.OVERLOAD))) {
      return;
    }
    var etcd = EtcdProgram.find(home);
    if (etcd.isEmpty()) {
      System.err.println("bench: neither Go nor etcd is installed, so etcd is left out");
      return;
    }
    System.out.println(json ? etcd.get().json() : etcd.get().line());
    subjects.add(keep(new EtcdCluster(etcd.get().path(), servers)));
  }

  /// Overload comes first, because the other parts leave cold JVMs behind.
  private void stress(Cluster cluster, Records records, List<Part> parts)
      throws IOException, InterruptedException, ExecutionException {
    if (parts.contains(Part.OVERLOAD) && cluster instanceof RingholdCluster ringhold) {
      print(Overload.of(ringhold, records));
    }
    if (parts.contains(Part.FAILOVER)) {
      print(Failover.of(cluster, records));
    }
    if (parts.contains(Part.ROLL)) {
      print(RollingRestart.of(cluster, records));
    }
  }

  private void print(Finding finding) {
    System.out.println(json ? finding.json() : finding.line());
  }

  private void measure(Rounds cells) throws InterruptedException, ExecutionException {
    String shape = "keys of " + Records.KEY_BYTES + " B, values of " + Records.VALUE_BYTES + " B";
    cells.printTable(shape, workloads, outstanding, json);
    var idle = cells.idle(IDLE);
    System.out.println(json ? Report.idleJson(idle) : Report.idleLine(idle));
  }

  private static Duration nanos(double seconds) {
    return Duration.ofNanos((long) (seconds * 1e9));
  }
}
