package io.ringhold.ring;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/// Maps keys to shards: each shard owns one arc of the ring of key hashes.
///
/// An arc begins at its shard's start, and ends where the next one begins. A cluster begins with
/// equal arcs. Later a shard can be split: a new one takes the end of its arc.
public final class Sharding {
  private static final BigInteger RING = BigInteger.ONE.shiftLeft(Long.SIZE);

  private final long[] starts; // by shard
  private final boolean wasSplit;

  // The sorted starts, and the shard of each. Hashes are unsigned; flipping the sign lets signed
  // comparison order them.
  private final long[] ordered;
  private final int[] owners;

  private Sharding(long[] starts, boolean wasSplit) {
    this.starts = starts;
    this.wasSplit = wasSplit;
    this.owners =
        IntStream.range(0, starts.length)
            .boxed()
            .sorted(Comparator.comparingLong(shard -> starts[shard] ^ Long.MIN_VALUE))
            .mapToInt(shard -> shard)
            .toArray();
    this.ordered =
        IntStream.of(owners).mapToLong(shard -> starts[shard] ^ Long.MIN_VALUE).toArray();
  }

  /// Returns the sharding of a new cluster: equal arcs, in the order of the shard numbers.
  public static Sharding equal(int shards) {
    if (shards < 1) {
      throw new IllegalArgumentException("a cluster has at least 1 shard, not " + shards);
    }
    var count = BigInteger.valueOf(shards);
    return new Sharding(
        LongStream.range(0, shards)
            .map(shard ->
                RING.multiply(BigInteger.valueOf(shard))
                    .add(count)
                    .subtract(BigInteger.ONE)
                    .divide(count)
                    .longValue())
            .toArray(),
        false);
  }

  /// Returns the sharding of a cluster in which shards have been split.
  ///
  /// @param starts the first hash of each shard's arc, indexed by shard, as unsigned numbers
  /// @throws IllegalArgumentException when two are equal, or none is 0, where the ring begins
  public static Sharding of(List<Long> starts) {
    var sharding = new Sharding(starts.stream().mapToLong(start -> start).toArray(), true);
    if (starts.stream().distinct().count() < starts.size() || !starts.contains(0L)) {
      throw new IllegalArgumentException("these arcs do not make a ring: " + starts);
    }
    return sharding;
  }

  /// Whether any shard was ever split. If not, no replica has keys of another shard.
  public boolean wasSplit() {
    return wasSplit;
  }

  public int shards() {
    return starts.length;
  }

  public int shardOf(byte[] key) {
    return shardAt(KeyHash.of(key));
  }

  public int shardAt(long hash) {
    int found = Arrays.binarySearch(ordered, hash ^ Long.MIN_VALUE);
    return owners[found < 0 ? -found - 2 : found];
  }

  public Arc arcOf(int shard) {
    int next = Arrays.binarySearch(ordered, starts[shard] ^ Long.MIN_VALUE) + 1;
    return new Arc(starts[shard], next == ordered.length ? 0 : starts[owners[next]]);
  }

  /// Returns a sharding with one more shard, which takes over the arc of `shard` from `border` on.
  public Sharding split(int shard, long border) {
    if (!arcOf(shard).contains(border)) {
      throw new IllegalArgumentException("the border does not lie in shard " + shard);
    }
    var next = new ArrayList<>(starts());
    next.add(border);
    return of(next);
  }

  /// Returns the first hash of each shard's arc, indexed by shard, as unsigned numbers.
  public List<Long> starts() {
    return LongStream.of(starts).boxed().toList();
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Sharding sharding
        && sharding.wasSplit == wasSplit
        && Arrays.equals(starts, sharding.starts);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(starts);
  }

  @Override
  public String toString() {
    return "Sharding" + LongStream.of(starts).mapToObj(Long::toHexString).toList();
  }
}
