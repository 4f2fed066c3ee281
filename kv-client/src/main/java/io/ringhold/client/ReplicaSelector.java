package io.ringhold.client;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/// Picks the replica of a shard for each linearizable read, by the latencies of earlier reads.
///
/// A follower must ask the leader before it answers. So the leader is the quickest, as long as it
/// has not too much to do. Then the reads are spread: the quicker a replica, the more it gets. If
/// all went to the quickest, they would only overload one replica after the other.
final class ReplicaSelector {
  /// About one read in this many goes to a random replica, to see if it has become quicker. Before
  /// that, the replica must have been unused for this multiple of its last read's latency, so that
  /// a dead node delays few reads.
  private static final int READS_PER_TRY = 64;

  /// The exponent that turns latency into a share of reads. A replica that takes a tenth longer
  /// gets a fifth as many reads, and one that takes twice as long gets almost none.
  private static final int SHARPNESS = 16;

  /// A follower's latency counts 1.5 times; this is the logarithm. A few reads at a follower share
  /// no RPC or read index request, so they cost the leader more than they save.
  private static final double FOLLOWER_HANDICAP = Math.log(1.5);

  /// After a gap this long between a replica's samples, the new one gets up to half the weight in
  /// its mean latency.
  private static final double MEMORY_NANOS = 1e9;

  private record Key(int shard, String address) {}

  private final Map<Key, Replica> replicas = new ConcurrentHashMap<>();
  private final AtomicLong reads = new AtomicLong();
  private final Supplier<RandomGenerator> random;

  ReplicaSelector(Supplier<RandomGenerator> random) {
    this.random = random;
  }

  final class Replica {
    private final String address;

    /// The mean logarithm of the latency in nanoseconds, which a few slow reads barely raise.
    private volatile double slowness;

    private volatile long answers;
    private long heardAt;
    private long lastRead;
    private long tryAgainAt;

    private Replica(String address, long now) {
      this.address = address;
      this.tryAgainAt = now;
    }

    String address() {
      return address;
    }

    private boolean isKnown() {
      return answers > 0;
    }

    /// Claims a probe, if one is due. No other is due until [#took], because the node may be dead.
    private synchronized boolean isTriedAt(long now) {
      boolean due = now - tryAgainAt >= 0;
      if (due) {
        tryAgainAt = now + Long.MAX_VALUE / 2;
      }
      return due;
    }

    synchronized void took(long nanos, long now) {
      double pause = Math.max(0, now - heardAt);
      // The first read of a client that was idle is slow at any replica. So time makes the earlier
      // answers old only as far as the client has read elsewhere meanwhile.
      long read = reads.incrementAndGet();
      double aged =
          Math.min(pause / (pause + MEMORY_NANOS), (double) (read - lastRead) / READS_PER_TRY);
      // The first answers count more, as the very first one waited for a connection.
      double weight = Math.max(1.0 / (answers + 1), aged);
      slowness += weight * (Math.log((double) Math.max(1, nanos)) - slowness);
      answers++;
      heardAt = now;
      lastRead = read;
      tryAgainAt = now + READS_PER_TRY * nanos;
    }
  }

  /// @param addresses the addresses of the reachable replicas, with the leader first
  Replica choose(int shard, List<String> addresses, long now) {
    var known =
        addresses.stream()
            .map(address ->
                replicas.computeIfAbsent(new Key(shard, address), key -> new Replica(address, now)))
            .toList();
    Replica leader = known.get(0);
    if (!leader.isKnown()) {
      return leader;
    }
    var generator = random.get();
    if (generator.nextInt(READS_PER_TRY) == 0) {
      Replica tried = known.get(generator.nextInt(known.size()));
      if (tried.isTriedAt(now)) {
        return tried;
      }
    }
    Replica chosen = leader;
    double sum = 1;
    for (Replica replica : known.subList(1, known.size())) {
      double lead = leader.slowness - replica.slowness - FOLLOWER_HANDICAP;
      double share = replica.isKnown() ? Math.exp(SHARPNESS * lead) : 0;
      sum += share;
      if (generator.nextDouble() * sum < share) {
        chosen = replica;
      }
    }
    return chosen;
  }
}
