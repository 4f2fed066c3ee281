package io.ringhold.bench.storage;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/// Reads of records that are ten times as large as heap and cache together. Even their indexes and
/// filters are larger than the cache. A second JVM, which has that heap, does the reading.
public final class BeyondMemory {
  private static final long HEAP_BYTES = 48 << 20;
  private static final long CACHE_BYTES = 4 << 20;
  private static final int RECORD_BYTES = 16 + 100;
  private static final double GOAL = 1;

  /// How long each engine runs each workload unmeasured, to warm up the small-heap JVM's compiler.
  private static final long WARM_UP_NANOS = TimeUnit.SECONDS.toNanos(5);

  private BeyondMemory() {}

  /// Loads both engines, measures reads in a small-heap child JVM, and returns its exit code.
  static int report(Path directory, int rounds, long nanos)
      throws IOException, InterruptedException {
    Data data = data();
    System.out.printf(
        Locale.ROOT,
        "%nBEYOND_MEMORY: %,d records, %d MiB; heap %d MiB, cache %d MiB; loading ...%n",
        data.count(),
        data.rawBytes() >> 20,
        HEAP_BYTES >> 20,
        CACHE_BYTES >> 20);
    try (var ours = ours(directory);
        var theirs = theirs(directory)) {
      for (Contender engine : List.of(ours, theirs)) {
        engine.apply(data, 0, data.count());
        engine.settle();
      }
      ours.awaitQuiet(Duration.ofSeconds(1));
    }
    return new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-Xmx" + HEAP_BYTES,
            "--enable-native-access=ALL-UNNAMED",
            "-cp",
            System.getProperty("java.class.path"),
            BeyondMemory.class.getName(),
            directory.toString(),
            Integer.toString(rounds),
            Long.toString(nanos))
        .inheritIO()
        .start()
        .waitFor();
  }

  public static void main(String[] arguments) {
    Path directory = Path.of(arguments[0]);
    var turns = new Turns(Integer.parseInt(arguments[1]));
    long nanos = Long.parseLong(arguments[2]);
    Data data = data();
    try (var ours = ours(directory);
        var theirs = theirs(directory)) {
      List<Contender> engines = List.of(ours, theirs);
      System.out.println(Line.head(engines));
      for (Workload workload : Workload.SMALL_CACHE) {
        engines.forEach(engine -> workload.measure(engine, data, WARM_UP_NANOS, -1));
        var figures = turns.measure(workload, engines, data, nanos);
        System.out.println(new Line(workload.title() + ", 10 x", GOAL, figures));
      }
      var memory = ManagementFactory.getMemoryMXBean();
      memory.gc();
      System.out.printf(
          Locale.ROOT, "live heap: %d MiB%n", memory.getHeapMemoryUsage().getUsed() >> 20);
    }
  }

  private static Data data() {
    int count = (int) Math.ceilDiv(10 * (HEAP_BYTES + CACHE_BYTES), RECORD_BYTES);
    return new Data(Data.Shape.RANDOM, count, 0);
  }

  private static RingholdContender ours(Path directory) {
    return new RingholdContender(
        directory.resolve("ringhold"), CACHE_BYTES, StorageBench.MEMTABLE_BYTES);
  }

  private static RocksContender theirs(Path directory) {
    return RocksContender.partitioned(
        directory.resolve("rocksdb"), CACHE_BYTES, StorageBench.MEMTABLE_BYTES);
  }
}
