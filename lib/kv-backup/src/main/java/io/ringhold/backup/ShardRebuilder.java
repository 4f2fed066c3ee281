package io.ringhold.backup;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;

/// Rebuilds the shards of a backup in small groups, called waves, so that memory and scratch space
/// do not grow with their number.
final class ShardRebuilder {
  /// The most bytes of shards that are rebuilt together, except that two shards are always allowed.
  private static final long BYTES_MAX = 1L << 30;

  private final List<List<SavedShard>> waves = new ArrayList<>();
  private final Consumer<String> progress;
  private List<SavedShard> open = List.of();
  private List<ShardSlice> rebuilt = List.of();

  interface WaveVisitor<E extends Exception> {
    /// @param wave the shards that were rebuilt together, readable until this method returns
    void visit(List<ShardSlice> wave) throws IOException, E;
  }

  ShardRebuilder(List<SavedShard> shards, Consumer<String> progress) {
    this.progress = progress;
    long bytes = 0;
    for (SavedShard shard : shards) {
      if (waves.isEmpty() || (waves.getLast().size() > 1 && bytes + shard.bytes() > BYTES_MAX)) {
        waves.add(new ArrayList<>());
        bytes = 0;
      }
      waves.getLast().add(shard);
      bytes += shard.bytes();
    }
  }

  /// Rebuilds all shards at once and keeps them on disk, so later passes download nothing.
  void join() throws IOException {
    List<SavedShard> all = waves.stream().flatMap(List::stream).toList();
    waves.clear();
    waves.add(all);
    forEach(_ -> {});
  }

  <E extends Exception> void forEach(WaveVisitor<E> visitor) throws IOException, E {
    for (List<SavedShard> wave : waves) {
      if (!wave.equals(open)) {
        open.forEach(SavedShard::dropRebuilt);
        rebuilt =
            OrderedPrefetcher.ofShards(
                wave, shard -> new ShardSlice(shard.rebuild(progress), shard.arc()));
        open = wave;
      }
      visitor.visit(rebuilt);
    }
    // The next pass begins with the wave that is still there.
    Collections.reverse(waves);
  }
}
