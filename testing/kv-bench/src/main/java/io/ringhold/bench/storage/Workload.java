package io.ringhold.bench.storage;

import java.util.List;
import java.util.SplittableRandom;

/// What is measured on a filled store, and the ratio to RocksDB's throughput that is the goal.
enum Workload {
  GET_HIT("get, there", 1.8, 1) {
    @Override
    long run(Contender engine, Data data, int i) {
      return engine.get(data.key(i));
    }
  },
  GET_MISS("get, not there", 4, 1) {
    @Override
    long run(Contender engine, Data data, int i) {
      return engine.get(data.absent(i));
    }
  },
  SEEK_100("seek and 100 rows", 3, 1) {
    @Override
    long run(Contender engine, Data data, int i) {
      return engine.seek(data.key(i), 100);
    }
  },
  SCAN("scan of all, a row", 3, 0) {
    @Override
    long run(Contender engine, Data data, int i) {
      return engine.scan(false);
    }
  },
  REVERSE_SCAN("the same backwards, a row", 3, 0) {
    @Override
    long run(Contender engine, Data data, int i) {
      return engine.scan(true);
    }
  };

  static final List<Workload> SMALL_CACHE = List.of(GET_HIT, GET_MISS, SEEK_100);

  private final String title;
  private final double goal;
  private final int rowsOfOne;

  Workload(String title, double goal, int rowsOfOne) {
    this.title = title;
    this.goal = goal;
    this.rowsOfOne = rowsOfOne;
  }

  /// Reads every record once in each engine, because a short warm-up would not fill the caches.
  static void fillCaches(List<Contender> engines, Data data) {
    for (int i = 0; i < data.count(); i++) {
      for (Contender engine : engines) {
        var _ = GET_HIT.run(engine, data, i);
      }
    }
  }

  String title() {
    return title;
  }

  double goal() {
    return goal;
  }

  /// Returns how many operations one [#run] counts as: every record for a full scan, or else 1.
  int operations(Data data) {
    return rowsOfOne == 0 ? data.count() : rowsOfOne;
  }

  /// Performs one read for record `i`. The caller uses the result, so the JIT cannot drop the read.
  abstract long run(Contender engine, Data data, int i);

  /// Runs the workload on random records for the given time, and returns its latency figures.
  Figures measure(Contender engine, Data data, long nanos, long seed) {
    var random = new SplittableRandom(seed);
    var stopwatch = new Stopwatch();
    do {
      int i = random.nextInt(data.count());
      long begin = System.nanoTime();
      stopwatch.sink += run(engine, data, i);
      stopwatch.took(System.nanoTime() - begin);
    } while (stopwatch.total < nanos);
    return stopwatch.figures(operations(data));
  }
}
