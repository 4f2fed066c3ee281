package io.ringhold.backup;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;

/// Rebuilds the shards of a backup in small groups, called waves, so that memory and scratch space
/// do not grow with their number. Each pass over several waves downloads them again.
final class ShardRebuilder {
  /// The most bytes of shards that are rebuilt together, unless they are too few for the
  /// processors.
  private static final long BYTES_MAX = 1L << 30;

  private final Repository repository;
  private final List<SavedShard> shards;
  private final List<List<SavedShard>> waves = new ArrayList<>();
  private final Consumer<String> progress;

  /// Half of the free scratch space. The rest is for other users of that disk.
  private final long roomBytes;

  private List<SavedShard> open = List.of();
  private List<ShardSlice> rebuilt = List.of();

  interface WaveVisitor<E extends Exception> {
    /// @param wave the shards that were rebuilt together, readable until this method returns
    void visit(List<ShardSlice> wave) throws IOException, E;
  }

  ShardRebuilder(
      Repository repository, List<SavedShard> shards, Path scratch, Consumer<String> progress) {
    this.repository = repository;
    this.shards = shards;
    this.progress = progress;
    roomBytes = scratch.toFile().getUsableSpace() / 2;
    long bytes = 0;
    for (SavedShard shard : shards) {
      if (waves.isEmpty() || !fit(waves.getLast().size() + 1, bytes + shard.bytes())) {
        waves.add(new ArrayList<>());
        bytes = 0;
      }
      waves.getLast().add(shard);
      bytes += shard.bytes();
    }
  }

  private boolean fit(int count, long bytes) {
    return count <= 2
        || (bytes <= roomBytes
            && (bytes <= BYTES_MAX || count <= OrderedPrefetcher.SHARDS_AT_ONCE));
  }

  /// Checks what is possible without a second download: all shards if they are one wave, and
  /// otherwise that the store has each table with its size.
  void begin() throws IOException {
    if (waves.size() == 1) {
      forEach(_ -> {});
      return;
    }
    Map<String, Long> sizes = new TreeMap<>();
    shards.forEach(shard -> sizes.putAll(shard.tables()));
    Map<String, Bucket.Stored> stored = repository.describe(sizes.keySet());
    for (var table : sizes.entrySet()) {
      if (!(stored.get(table.getKey()) instanceof Bucket.Stored object)) {
        throw DamageException.of(repository.bucket, table.getKey(), "missing");
      } else if (object.bytes() != table.getValue()) {
        throw DamageException.of(repository.bucket, table.getKey(), "damaged");
      }
    }
  }

  /// Checks all shards. If there is room it keeps them, so that later passes download nothing.
  void verify() throws IOException {
    if (shards.stream().mapToLong(SavedShard::bytes).sum() <= roomBytes) {
      join();
    } else {
      forEach(_ -> {});
    }
  }

  /// Checks all shards and keeps none. It goes on after damage, so that all of it is recorded.
  void checkAll() throws IOException {
    Queue<DamageException> damage = new ConcurrentLinkedQueue<>();
    for (List<SavedShard> wave : waves) {
      var _ =
          OrderedPrefetcher.ofShards(
              wave,
              shard -> {
                try {
                  var _ = rebuild(shard);
                } catch (DamageException e) {
                  damage.add(e);
                }
                shard.dropRebuilt();
                return true;
              });
    }
    DamageException.throwAll(damage);
  }

  /// Rebuilds all shards at once and keeps them on disk, so later passes download nothing.
  void join() throws IOException {
    waves.clear();
    waves.add(shards);
    forEach(_ -> {});
  }

  <E extends Exception> void forEach(WaveVisitor<E> visitor) throws IOException, E {
    for (List<SavedShard> wave : waves) {
      if (!wave.equals(open)) {
        for (SavedShard shard : open) {
          shard.dropRebuilt();
        }
        rebuilt = OrderedPrefetcher.ofShards(wave, this::rebuild);
        open = wave;
      }
      visitor.visit(rebuilt);
    }
    // The next pass begins with the wave that is still there.
    Collections.reverse(waves);
  }

  private ShardSlice rebuild(SavedShard shard) throws IOException {
    try {
      return new ShardSlice(shard.rebuild(progress), shard.arc());
    } catch (DamageException e) {
      new Findings(repository).record(e);
      throw e;
    }
  }
}
