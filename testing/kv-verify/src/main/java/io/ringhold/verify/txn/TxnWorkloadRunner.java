package io.ringhold.verify.txn;

import static io.ringhold.verify.workload.RandomNodeClient.addresses;

import io.ringhold.client.ClusterMap;
import io.ringhold.client.ClusterState;
import io.ringhold.client.Keyspace;
import io.ringhold.client.KvAdmin;
import io.ringhold.client.KvClient;
import io.ringhold.client.KvClientOptions;
import io.ringhold.client.KvException;
import io.ringhold.tooling.connection.EpochRetry;
import io.ringhold.verify.check.Violation;
import io.ringhold.verify.txn.TxnRecord.Kind;
import io.ringhold.verify.workload.RandomNodeClient;
import io.ringhold.verify.workload.WorkloadRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Runs [TxnBankWorkload] and [ListAppendWorkload] beside a run's other clients, and checks their
/// history. They begin when the cluster's feature level allows transactions.
public final class TxnWorkloadRunner implements AutoCloseable {
  private static final int FEATURE_LEVEL = 11;

  /// From this feature level on, every node takes a snapshot for a plain sum or count.
  private static final int SUMS_FEATURE_LEVEL = 13;

  /// The most clients that run bank transfers. More would only conflict over the few accounts.
  private static final int BANK_CLIENTS_MAX = 8;

  private static final Duration DEADLINE = Duration.ofSeconds(5);
  private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(1);
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final Duration PAUSE = Duration.ofMillis(200);
  private static final Duration PAUSE_AT_FULL_RATE = Duration.ofMillis(10);

  /// The pause between transactions that read all bank accounts, because each locks all of them.
  private static final Duration AUDIT_PAUSE = Duration.ofMillis(500);

  private static final Duration SNAPSHOT_PAUSE = Duration.ofSeconds(1);

  private final KvClientOptions cluster;
  private final WorkloadRunner.Options options;
  private final Path out;
  private final Consumer<String> progress;
  private final KvClient retrying;
  private final KvClient kv;
  private final ClusterMap map;
  private final RandomNodeClient nodes;
  private final Queue<TxnRecord> history = new ConcurrentLinkedQueue<>();
  private final Queue<Future<?>> clients = new ConcurrentLinkedQueue<>();
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final CountDownLatch opened = new CountDownLatch(1);
  private final CountDownLatch stopping = new CountDownLatch(1);
  private final List<String> voidReasons = new ArrayList<>();
  private final List<Violation> unrestorable = new ArrayList<>();
  private @Nullable RestoreWorkload backups;
  private Instant end = Instant.EPOCH;

  /// @param options the load's settings, with a keyspace that does not exist yet
  /// @param out the run's directory
  public TxnWorkloadRunner(
      KvClientOptions cluster, WorkloadRunner.Options options, Path out, Consumer<String> progress)
      throws IOException {
    // The file is created at once, because it tells `--check` that the shards had other writers.
    Files.writeString(out.resolve(TxnFindings.FILE), "");
    this.cluster = cluster;
    this.options = options;
    this.out = out;
    this.progress = progress;
    retrying = KvClient.connect(cluster.withDeadline(TIMEOUT));
    map = retrying.clusterMap();
    kv = KvClient.connect(cluster.withDeadline(DEADLINE).withAttemptTimeout(ATTEMPT_TIMEOUT));
    nodes = new RandomNodeClient(cluster, addresses(map), () -> addresses(kv.clusterMap()));
  }

  /// Returns the default number of transaction clients: 2 for each 32 other clients, at least 4.
  public static int clientsBeside(int others) {
    return 2 * Math.max(2, others / 32);
  }

  public void start(int count) {
    clients.add(
        threads.submit(() -> {
          TxnWorkloadClient client = client(0);
          while (!hasKeyspace() || !TxnBankWorkload.open(client)) {
            if (isStoppedWithin(PAUSE)) {
              return false;
            }
          }
          opened.countDown();
          startClients(count);
          while (!hasLevel(SUMS_FEATURE_LEVEL)) {
            if (isStoppedWithin(SNAPSHOT_PAUSE)) {
              return false;
            }
          }
          startClient(TxnBankWorkload::sum, AUDIT_PAUSE);
          startClient(TxnBankWorkload::count, AUDIT_PAUSE);
          return true;
        }));
  }

  /// Waits until the bank's accounts exist, makes a backup, and archives the log from then on.
  public void archiveIn(Path directory) throws IOException, InterruptedException {
    progress.accept("making a backup");
    if (opened.await(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
      backups = new RestoreWorkload(cluster.withDeadline(DEADLINE), directory, progress);
      backups.start();
    } else {
      voidReasons.add("no backup was made, since the bank could not be opened");
    }
  }

  private boolean hasLevel(int level) {
    try {
      return kv.admin().cluster().known().featureLevel() >= level;
    } catch (KvException _) {
      return false;
    }
  }

  private boolean hasKeyspace() {
    try {
      ClusterState state = kv.admin().cluster().known();
      if (state.featureLevel() < FEATURE_LEVEL) {
        return false;
      }
      if (!hasKeyspace(state)) {
        var _ =
            kv.admin().createKeyspace(options.keyspace(), Keyspace.Limits.UNCHANGED, state.epoch());
      }
      return true;
    } catch (KvException _) {
      return false;
    }
  }

  private boolean hasKeyspace(ClusterState state) {
    return state.keyspaces().stream().anyMatch(one -> one.name().equals(options.keyspace()));
  }

  private void startClients(int count) {
    Duration pause = options.operationsPerSecond() == 0 ? PAUSE_AT_FULL_RATE : PAUSE;
    int atBank = Math.min(count / 2, BANK_CLIENTS_MAX);
    var lists = new ListAppendWorkload(count - 2 * atBank);
    for (int i = 0; i < count; i++) {
      startClient(i < atBank ? TxnBankWorkload::transfer : lists::step, pause);
    }
    startClient(TxnBankWorkload::audit, AUDIT_PAUSE);
    startClient(TxnBankWorkload::snapshot, SNAPSHOT_PAUSE);
  }

  private void startClient(Function<TxnWorkloadClient, TxnRecord> workload, Duration pause) {
    TxnWorkloadClient client = client(clients.size() + 1);
    clients.add(
        threads.submit(() -> {
          do {
            history.add(workload.apply(client));
          } while (!isStoppedWithin(pause));
          return true;
        }));
  }

  /// Creates a client. Its random seed counts down from the run's, as other clients' count up.
  private TxnWorkloadClient client(int number) {
    return new TxnWorkloadClient(kv, nodes, map, options.keyspace(), options.seed() - 1 - number);
  }

  private boolean isStoppedWithin(Duration time) throws InterruptedException {
    return stopping.await(time.toMillis(), TimeUnit.MILLISECONDS);
  }

  /// Stops the clients after their current transactions, and reads the final accounts and lists.
  public void stop() throws InterruptedException {
    stopping.countDown();
    end = Instant.now();
    // The first one may still add the others.
    for (Future<?> client = clients.poll(); client != null; client = clients.poll()) {
      try {
        client.get();
      } catch (ExecutionException e) {
        throw new IllegalStateException("a client has failed", e.getCause());
      }
    }
    if (opened.getCount() == 0) {
      readAll(Kind.FINAL_BANK, TxnBankWorkload.PREFIX);
      readAll(Kind.FINAL_LISTS, ListAppendWorkload.PREFIX);
    }
    if (backups != null) {
      backups.finish();
    }
  }

  /// Adds a final scan of a prefix to the history. It reads at one snapshot, because a transaction
  /// of unknown outcome may still commit meanwhile.
  private void readAll(Kind kind, String prefix) throws InterruptedException {
    TxnWorkloadClient client = client(0);
    for (long began = System.nanoTime(); ; Thread.sleep(PAUSE)) {
      TxnRecord step = client.step(kind, draft -> client.snapshot(draft, prefix));
      if (step.isAcknowledged()) {
        history.add(step);
        return;
      }
      if (System.nanoTime() - began > TIMEOUT.toNanos()) {
        voidReasons.add(
            "the final snapshot of %s did not succeed: %s".formatted(prefix, step.note()));
        return;
      }
    }
  }

  /// Restores the accounts from the backup at `moments` random past times, for [#judge] to check.
  /// It stops early when `goesOn` returns false. Call it after [#stop].
  public void restore(int moments, BooleanSupplier goesOn)
      throws IOException, InterruptedException {
    if (backups != null) {
      var restores =
          backups.restore(options.keyspace(), moments, end, new Random(options.seed()), goesOn);
      history.addAll(restores.steps());
      unrestorable.addAll(restores.violations());
      voidReasons.addAll(restores.voidReasons());
    }
  }

  public void dropKeyspace() {
    KvAdmin admin = retrying.admin();
    if (hasKeyspace(admin.cluster().known())) {
      EpochRetry.change(admin, epoch -> admin.dropKeyspace(options.keyspace(), epoch));
    }
  }

  /// Returns the reasons why the run is inconclusive, such as a failed backup or final read.
  public List<String> voidReasons() {
    return List.copyOf(voidReasons);
  }

  /// Writes the history to `transactions.jsonl`, checks it, and returns violations and statistics.
  public TxnFindings judge() throws IOException {
    List<TxnRecord> steps = List.copyOf(history);
    Files.write(
        out.resolve(TxnFindings.FILE), steps.stream().map(s -> s.json().toString()).toList());
    TxnFindings found = TxnFindings.of(steps, map.shards().size());
    List<Violation> all = new ArrayList<>(found.violations());
    all.addAll(unrestorable);
    return new TxnFindings(all, found.figures(), found.lacking());
  }

  @Override
  public void close() {
    stopping.countDown();
    threads.shutdownNow();
    if (backups != null) {
      backups.close();
    }
    nodes.close();
    kv.close();
    retrying.close();
  }
}
