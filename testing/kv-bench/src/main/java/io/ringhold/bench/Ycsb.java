package io.ringhold.bench;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.OptionalDouble;
import java.util.concurrent.ExecutionException;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/// Runs YCSB's core workloads in the bench's own loop and rounds.
final class Ycsb implements Requests {
  /// The workloads of the warm-up, which together cover gets, puts and scans.
  private static final List<YcsbWorkload> PRIMING = List.of(YcsbWorkload.A, YcsbWorkload.E);

  private final YcsbWorkload workload;

  /// Each store's request generator. It lasts through all rounds, as it remembers its inserts.
  private final IdentityHashMap<Store, Runnable> generators = new IdentityHashMap<>();

  Ycsb(YcsbWorkload workload, Rounds cells) {
    this.workload = workload;
    for (Subject subject : cells.subjects()) {
      var core = workload.create(cells.records().count());
      var binding = new YcsbBinding((ValueStore) subject.store());
      generators.put(subject.store(), () -> core.doTransaction(binding, null));
    }
  }

  static void run(Rounds cells, List<Integer> outstanding, Duration priming, boolean json)
      throws InterruptedException, ExecutionException {
    for (Subject subject : cells.subjects()) {
      fill((ValueStore) subject.store(), cells.records().count());
    }
    List<Ycsb> all = Stream.of(YcsbWorkload.values()).map(one -> new Ycsb(one, cells)).toList();
    List<Ycsb> primed = all.stream().filter(one -> PRIMING.contains(one.workload)).toList();
    cells.prime(Cell.ofJava(primed, Rounds.PRIMING_AT_ONCE), priming);
    cells.printTable("YCSB with 10 fields of 100 B", Cell.ofJava(all, outstanding), json);
  }

  static void fill(ValueStore store, int records) throws InterruptedException, ExecutionException {
    var binding = new YcsbBinding(store);
    var tables = new HashSet<String>();
    for (YcsbWorkload workload : YcsbWorkload.values()) {
      if (tables.add(workload.table)) {
        var core = workload.create(records);
        Rounds.forEach(records, _ -> core.doInsert(binding, null));
      }
    }
  }

  @Override
  public void request(Store store, Records records, RandomGenerator random) {
    requireNonNull(generators.get(store)).run();
  }

  @Override
  public OptionalDouble timesEtcd(int outstanding) {
    return OptionalDouble.of(1);
  }

  @Override
  public String toString() {
    return "ycsb-" + workload.name().toLowerCase(Locale.ROOT);
  }
}
