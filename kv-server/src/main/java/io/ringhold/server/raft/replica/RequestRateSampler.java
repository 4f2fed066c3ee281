package io.ringhold.server.raft.replica;

import com.google.common.collect.Lists;
import io.ringhold.bytes.Bytes;
import io.ringhold.server.cluster.RequestRates;
import io.ringhold.server.shard.Command;
import io.ringhold.server.shard.Operation;
import io.ringhold.server.shard.Query;
import io.ringhold.server.shard.StorageKeys;
import io.ringhold.txn.Txn;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;

/// Samples a replica's requests to estimate their rate and the key hash that splits them in half.
///
/// It looks at one request in 64. The others cost one random number of their own thread, and write
/// nothing that threads share. There is no timer, so an idle replica costs nothing.
final class RequestRateSampler {
  private static final int ONE_IN = 64;
  private static final int HASHES_A_MINUTE = 64;

  private final long minuteNanos;
  private final LongSupplier nanos;
  private final Supplier<RandomGenerator> random;
  private final long openedAtNanos;

  /// The samples of each minute, keyed by the minutes since the replica was opened.
  private final TreeMap<Long, Samples> samples = new TreeMap<>();

  private static final class Samples {
    private int reads;
    private int writes;

    /// The sampled key hashes, with the sign bit flipped so that they sort in ring order.
    private final long[] hashes = new long[HASHES_A_MINUTE];

    LongStream kept() {
      return Arrays.stream(hashes, 0, Math.min(reads + writes, hashes.length));
    }

    boolean lieAround(long border) {
      long all = kept().count();
      long before = kept().filter(hash -> hash < border).count();
      return Math.min(before, all - before) >= all / 8;
    }
  }

  RequestRateSampler(Duration minute, LongSupplier nanos, Supplier<RandomGenerator> random) {
    this.minuteNanos = minute.toNanos();
    this.nanos = nanos;
    this.random = random;
    this.openedAtNanos = nanos.getAsLong();
  }

  /// Samples a write. A batch or a transaction counts as one request.
  void count(Command command) {
    if (!isSampled()) {
      return;
    }
    List<Bytes> keys =
        switch (command) {
          case Command.Write(_, var all) -> Lists.transform(all, Operation::key);
          case Command.Transact step when step.work() instanceof Txn work -> work.keys();
          default -> List.of();
        };
    if (!keys.isEmpty()) {
      add(keys.get(random.get().nextInt(keys.size())), 0, 1);
    }
  }

  /// Samples a read. A scan without a `{tag}` is skipped: it asks every shard, so no split helps.
  void count(Query query) {
    if (isSampled()) {
      switch (query) {
        case Query.Get(var key) -> add(key, 1, 0);
        case Query.Scan scan when StorageKeys.shareTag(scan.range()) ->
            add(scan.range().from(), 1, 0);
        case Query.Scan _ -> {}
      }
    }
  }

  private boolean isSampled() {
    return random.get().nextInt(ONE_IN) == 0;
  }

  private synchronized void add(Bytes key, int reads, int writes) {
    if (key.length() < Integer.BYTES) {
      return; // of no keyspace, and so not on the ring
    }
    long now = minute();
    samples.headMap(now - RequestRates.MINUTES).clear();
    Samples minute = samples.computeIfAbsent(now, _ -> new Samples());
    int seen = minute.reads + minute.writes;
    // Reservoir sampling: each request of the minute has the same chance to be kept.
    int place = seen < HASHES_A_MINUTE ? seen : random.get().nextInt(seen + 1);
    if (place < HASHES_A_MINUTE) {
      minute.hashes[place] = StorageKeys.hash(key) ^ Long.MIN_VALUE;
    }
    minute.reads += reads;
    minute.writes += writes;
  }

  RequestRates demand() {
    List<Samples> past = pastMinutes();
    return new RequestRates(
        past.stream()
            .map(minute ->
                new RequestRates.Minute(perSecond(minute.reads), perSecond(minute.writes)))
            .toList(),
        border(past));
  }

  /// Returns the samples of the completed minutes, newest first. They no longer change.
  private synchronized List<Samples> pastMinutes() {
    long now = minute();
    Samples none = new Samples();
    List<Samples> past = new ArrayList<>();
    for (long at = now - 1; at >= Math.max(0, now - RequestRates.MINUTES); at--) {
      past.add(samples.getOrDefault(at, none));
    }
    return past;
  }

  /// Returns the key hash that best halves the samples. It is empty if a side has under 30 % of
  /// all, or under 1/8 of any minute's: no split helps with one hot key after another.
  private static OptionalLong border(List<Samples> minutes) {
    long[] hashes = minutes.stream().flatMapToLong(Samples::kept).sorted().toArray();
    int best = 0;
    for (int at = 1; at < hashes.length; at++) {
      if (hashes[at] != hashes[at - 1]
          && Math.abs(2 * at - hashes.length) < Math.abs(2 * best - hashes.length)) {
        best = at;
      }
    }
    if (best == 0 || Math.min(best, hashes.length - best) * 10 < hashes.length * 3) {
      return OptionalLong.empty();
    }
    long border = hashes[best];
    return minutes.stream().allMatch(minute -> minute.lieAround(border))
        ? OptionalLong.of(border ^ Long.MIN_VALUE)
        : OptionalLong.empty();
  }

  private long minute() {
    return (nanos.getAsLong() - openedAtNanos) / minuteNanos;
  }

  private long perSecond(int sampled) {
    return Math.round(1e9 * sampled * ONE_IN / (double) minuteNanos);
  }
}
