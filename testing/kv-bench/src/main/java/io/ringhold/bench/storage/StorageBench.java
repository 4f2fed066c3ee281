package io.ringhold.bench.storage;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `testing/kv-bench/bench storage`: benchmarks Ringhold's storage engine against RocksDB in one
/// JVM.
@Command(
    name = "bench storage",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Our storage engine and RocksDB (JNI), in one JVM, in turns: the same records, the same bytes of cache.",
      "Of each workload the round with the median ratio counts. A ratio is RocksDB's time divided by ours."
    })
public final class StorageBench implements Callable<Integer> {
  static final long MEMTABLE_BYTES = 64 << 20;
  private static final List<Opener> ENGINES = List.of(Opener.RINGHOLD, Opener.ROCKSDB);

  /// The most rounds of the bulk-load benchmark, as a round writes all records with no time limit.
  private static final int LOADS_MAX = 7;

  enum Part {
    SHAPES,
    BEYOND_MEMORY
  }

  @Option(
      names = "--only",
      split = ",",
      defaultValue = "SHAPES,BEYOND_MEMORY",
      description = "The second has fixed records and caches. Default: ${DEFAULT-VALUE}.")
  private List<Part> parts = List.of();

  @Option(
      names = "--shapes",
      split = ",",
      defaultValue = "RANDOM,PREFIXED,LARGE",
      description = "Default: ${DEFAULT-VALUE}.")
  private List<Data.Shape> shapes = List.of();

  @Option(
      names = "--keys",
      defaultValue = "1000000",
      description = "Records; a sixteenth of it of the large ones. Default: ${DEFAULT-VALUE}.")
  private int keys;

  @Option(
      names = "--cache",
      paramLabel = "MIB",
      defaultValue = "512",
      description = "Of each engine. Default: ${DEFAULT-VALUE}.")
  private long cacheMib;

  @Option(
      names = "--rounds",
      defaultValue = "5",
      description = "Turns of each engine in each workload. Default: ${DEFAULT-VALUE}.")
  private int rounds;

  @Option(
      names = "--seconds",
      defaultValue = "1",
      description = "Of each turn. Default: ${DEFAULT-VALUE}.")
  private double seconds;

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description = "Gets a temporary directory. Default: that of the system.")
  private @Nullable Path data;

  public static void main(String[] arguments) {
    System.exit(
        new CommandLine(new StorageBench())
            .setCaseInsensitiveEnumValuesAllowed(true)
            .execute(arguments));
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    Path directory =
        data == null
            ? Files.createTempDirectory("storage-bench")
            : Files.createTempDirectory(create(data), "storage-bench");
    try {
      if (parts.contains(Part.SHAPES)) {
        for (Data.Shape shape : shapes) {
          measure(
              directory.resolve(shape.name()),
              new Data(shape, shape == Data.Shape.LARGE ? keys / 16 : keys));
        }
      }
      return parts.contains(Part.BEYOND_MEMORY)
          ? BeyondMemory.report(create(directory.resolve("beyond-memory")), rounds, nanos())
          : CommandLine.ExitCode.OK;
    } finally {
      delete(directory);
    }
  }

  private void measure(Path directory, Data data) {
    create(directory);
    long cache = cacheMib << 20;
    System.out.printf(
        Locale.ROOT,
        "%n%s: %,d records of %d + %d B, cache %d MiB, %d processors; %d rounds with turns of %.2f s, ns%n",
        directory.getFileName(),
        data.count(),
        data.key(0).length,
        data.valueBytes(),
        cacheMib,
        Runtime.getRuntime().availableProcessors(),
        rounds,
        seconds);
    withBoth(
        directory,
        cache,
        MEMTABLE_BYTES,
        engines -> {
          System.out.println(Line.head(engines));
          for (Contender engine : engines) {
            engine.apply(data, 0, data.count());
            engine.settle();
          }
          Workload.fillCaches(engines, data);
          for (Workload workload : Workload.values()) {
            System.out.println(line(workload, workload.title(), engines, data));
          }
          for (Contender engine : engines) {
            System.out.printf(
                Locale.ROOT,
                "%s: %,d bytes on disk, %.2f x the records%n",
                engine.name(),
                engine.diskBytes(),
                (double) engine.diskBytes() / data.rawBytes());
          }
        });
    withBoth(
        directory,
        data.rawBytes() / 10,
        MEMTABLE_BYTES,
        engines -> {
          System.out.println("with a cache of a tenth of the records:");
          for (Workload workload : Workload.SMALL_CACHE) {
            System.out.println(line(workload, workload.title() + ", 1/10", engines, data));
          }
          ColdReads.report(turns(), engines, data, nanos());
        });
    withBoth(
        directory,
        cache,
        ReadsUnderWrites.MEMTABLE_BYTES,
        engines -> ReadsUnderWrites.report(turns(), engines, data, nanos()));
    new BulkLoad(directory, data, cache, MEMTABLE_BYTES)
        .report(new Turns(Math.min(rounds, LOADS_MAX)), ENGINES);
    measureLogged(directory, data, cache, MEMTABLE_BYTES);
  }

  private static void withBoth(
      Path directory, long cacheBytes, long memtableBytes, Consumer<List<Contender>> section) {
    try (var ours = Opener.RINGHOLD.at(directory, cacheBytes, memtableBytes);
        var theirs = Opener.ROCKSDB.at(directory, cacheBytes, memtableBytes)) {
      section.accept(List.of(ours, theirs));
    }
  }

  private Line line(Workload workload, String title, List<Contender> engines, Data data) {
    return new Line(title, workload.goal(), turns().measure(workload, engines, data, nanos()));
  }

  private Turns turns() {
    return new Turns(rounds);
  }

  private void measureLogged(Path directory, Data data, long cache, long memtable) {
    try (var ours = new RingholdLogged(directory.resolve("ringhold-log"), cache, memtable);
        var theirs = new RocksLogged(directory.resolve("rocksdb-log"), cache, memtable)) {
      for (LoggedWrites writes : LoggedWrites.ALL) {
        System.out.println(
            new Line(
                writes.title(),
                writes.goal(),
                turns()
                    .warmed(
                        List.<Logged>of(ours, theirs),
                        Logged::name,
                        (engine, round) -> writes.measure(engine, data, nanos(), round))));
      }
    }
  }

  private long nanos() {
    return (long) (seconds * 1e9);
  }

  static Path create(Path directory) {
    try {
      return Files.createDirectories(directory);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static void delete(Path directory) {
    try (Stream<Path> paths = Files.walk(directory)) {
      for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(path);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
