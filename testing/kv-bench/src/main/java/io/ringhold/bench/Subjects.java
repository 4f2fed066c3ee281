package io.ringhold.bench;

import io.ringhold.bench.BenchOptions.Part;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.ExecutionException;

/// Starts and fills the stores of a comparison, one after the other.
final class Subjects implements AutoCloseable {
  private final BenchOptions options;
  private final Servers servers;
  private final List<Subject> all = new ArrayList<>();
  private final List<Cluster> clusters = new ArrayList<>();
  private final List<WarmUp.Early> earlyRates = new ArrayList<>();

  Subjects(BenchOptions options, Servers servers) {
    this.options = options;
    this.servers = servers;
  }

  /// Returns the stores in the report's column order. The first is compared with all the others.
  List<Subject> all() {
    return all;
  }

  List<Cluster> clusters() {
    return clusters;
  }

  List<WarmUp.Early> earlyRates() {
    return earlyRates;
  }

  void start() throws IOException, InterruptedException, ExecutionException {
    if (options.endpoints != null) {
      fill(
          add(new Subject("ringhold", new RingholdStore(options.endpoints), List.of()), List.of()));
      return;
    }
    if (options.goClientsMax() > 0) {
      GoCallers.build(options.home);
    }
    boolean variantsAlone = options.hasVariants() && options.others.isEmpty();
    Optional<EtcdProgram> etcd = variantsAlone ? Optional.empty() : findEtcd();
    var setup =
        new RingholdCluster.Setup(
            RingholdCluster.NODES,
            RingholdCluster.NODES,
            OptionalInt.of(options.shards == null ? 1 : options.shards),
            options.serverFlags);
    var plain = new RingholdCluster("ringhold", options.home, setup, servers);
    addCluster(plain);
    for (int i = 0; i < options.others.size(); i++) {
      String name = i == 0 ? "other" : "other" + (i + 1);
      addCluster(new RingholdCluster(name, options.others.get(i).toAbsolutePath(), setup, servers));
    }
    startVariants(plain, setup);
    if (variantsAlone) {
      all.add(all.removeFirst());
    }
    if (etcd.isPresent()) {
      addCluster(new EtcdCluster(etcd.get().path(), servers), "-store=etcd");
    }
  }

  private void startVariants(RingholdCluster plain, RingholdCluster.Setup setup)
      throws IOException, InterruptedException, ExecutionException {
    var store = (RingholdStore) plain.subject().store();
    List<Long> pids = plain.subject().pids();
    if (options.withTls) {
      var tls = TlsCluster.start(plain.subject(), setup, servers);
      loadNewServers(add(tls.subject(), tls.goArguments()));
    }
    if (options.withAvailable) {
      fill(
          add(
              new Subject("available", store.available(), pids),
              GoCallers.arguments(
                  plain.endpoints(), "-store=available", "-keyspace=" + AvailableStore.NAME)));
    }
    if (options.withHttp) {
      fill(add(new Subject("http", store.overHttp(), pids), List.of()));
    }
  }

  private Optional<EtcdProgram> findEtcd() throws IOException, InterruptedException {
    if (options.withoutEtcd
        || List.of(Part.OVERLOAD, Part.SNAPSHOTS).containsAll(options.parts())) {
      return Optional.empty();
    }
    Optional<EtcdProgram> found = EtcdProgram.find(options.home);
    found.ifPresentOrElse(
        etcd -> System.out.println(options.json ? etcd.json() : etcd.line()),
        () -> System.err.println("bench: neither Go nor etcd is installed, so etcd is left out"));
    return found;
  }

  private void addCluster(Cluster cluster, String... goFlags)
      throws IOException, InterruptedException, ExecutionException {
    clusters.add(cluster);
    loadNewServers(add(cluster.subject(), GoCallers.arguments(cluster.endpoints(), goFlags)));
  }

  private Subject add(Subject subject, List<String> goArguments) throws IOException {
    all.add(subject);
    if (options.goClientsMax() > 0) {
      subject.setGoCallers(
          GoCallers.withClients(
              options.home, options.records(), options.goClientsMax(), goArguments));
    }
    return subject;
  }

  /// Writes the records into new servers. If JVM warm-up is benchmarked, it also measures their
  /// early throughput, and waits for idle JIT compilers so that they do not slow the next store.
  private void loadNewServers(Subject subject) throws InterruptedException, ExecutionException {
    if (options.runs(Part.WARMUP)) {
      earlyRates.add(WarmUp.begin(subject, options.records(), options.goClients.getFirst()));
      servers.awaitIdleCompilers();
    } else {
      fill(subject);
    }
  }

  private void fill(Subject subject) throws InterruptedException, ExecutionException {
    if (!options.parts().equals(List.of(Part.YCSB))) {
      Rounds.fill(subject, options.records());
    }
  }

  @Override
  public void close() {
    all.forEach(Subject::close);
  }
}
