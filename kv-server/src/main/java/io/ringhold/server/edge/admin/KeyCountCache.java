package io.ringhold.server.edge.admin;

import io.ringhold.api.admin.v1.Amount.Accuracy;
import io.ringhold.api.admin.v1.ShardCount;
import io.ringhold.bytes.Bytes;
import io.ringhold.ring.Arc;
import io.ringhold.server.cluster.KeyspaceSize;
import io.ringhold.server.time.Deadline;
import io.ringhold.server.time.Time;
import io.ringhold.server.wire.Responses;
import io.ringhold.storage.Versioned;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Caches key and byte counts per keyspace and shard. When asked, it recounts only those that have
/// changed, in the background and with a bounded share of a processor.
final class KeyCountCache {
  /// How many SSTable blocks are sampled for the quick first estimate, which a request waits for.
  static final int ROUGH_BLOCKS = 16;

  /// How many SSTable blocks are sampled for each later estimate, whose error is a few percent.
  static final int FINE_BLOCKS = 256;

  /// How the parts are counted that are too large for a cheap count.
  enum LargeParts {
    SCANNED,
    ESTIMATED
  }

  /// One keyspace in one shard. A split changes the arc, and so makes a different part.
  record Part(int keyspaceId, int shard, Arc arc) {}

  interface Source {
    Part part();

    /// Returns a number that changes with each write to these keys, to detect a stale count.
    long version();

    /// Whether an unchanged [#version] proves that a cached count is still exact.
    boolean isExact();

    /// Counts one bounded page of keys, starting at user key `from`. Empty if the read fails.
    Optional<Page> page(Bytes from, long nowMs) throws InterruptedException;

    /// Whether a full count reads little data. It must be true if [#estimate] is not implemented.
    default boolean isCheap(long nowMs) {
      return true;
    }

    /// Estimates the total count from a sample of `blocks` SSTable blocks. Empty if that fails.
    default Optional<Page> estimate(int blocks, long nowMs) {
      return Optional.empty();
    }
  }

  /// @param expiresAtMs the earliest expiry time among the page's keys
  /// @param next the key at which the next page begins; null after the last page
  record Page(KeyspaceSize size, long expiresAtMs, @Nullable Bytes next) {
    Page then(Page other) {
      return new Page(size.plus(other.size), Math.min(expiresAtMs, other.expiresAtMs), other.next);
    }
  }

  /// @param blocks how many blocks were sampled; 0 if the keys were scanned
  private record Count(Page sum, long version, long beganAtNanos, int blocks) {
    boolean isWhole() {
      return sum.next() == null;
    }
  }

  private record Round(CountDownLatch running, Deadline waitUntil) {}

  private final LargeParts largeParts;
  private final Time time;
  private final CountPacer pacer;
  private final LongSupplier nowMs;
  private final Executor background;
  private final Map<Part, Count> counts = new ConcurrentHashMap<>();
  private @Nullable Round round;

  KeyCountCache(
      LargeParts largeParts, Time time, CountPacer pacer, LongSupplier nowMs, Executor background) {
    this.largeParts = largeParts;
    this.time = time;
    this.nowMs = nowMs;
    this.background = background;
    this.pacer = pacer;
  }

  List<ShardCount> of(List<Source> sources) throws InterruptedException {
    Round current = round(sources);
    var _ = current.running().await(time.until(current.waitUntil()), TimeUnit.NANOSECONDS);
    List<ShardCount> known = new ArrayList<>();
    for (Source source : sources) {
      if (counts.get(source.part()) instanceof Count count) {
        known.add(describe(source, count));
      }
    }
    return known;
  }

  private synchronized Round round(List<Source> sources) {
    if (round != null && round.running().getCount() > 0) {
      return round;
    }
    counts.keySet().retainAll(sources.stream().map(Source::part).collect(Collectors.toSet()));
    var next = new Round(new CountDownLatch(1), time.after(CountPacer.BURST));
    background.execute(() -> {
      try {
        refresh(sources);
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
      } finally {
        next.running().countDown();
      }
    });
    round = next;
    return next;
  }

  /// Recounts the stale sources, the fastest results first: it roughly estimates large ones that
  /// have no total yet, scans those that are counted exactly, then finely estimates the large ones.
  private void refresh(List<Source> sources) throws InterruptedException {
    List<Source> scanned = new ArrayList<>();
    List<Source> estimated = new ArrayList<>();
    for (Source source : sources) {
      if (isCurrent(source, 0)) {
        continue;
      }
      if (largeParts == LargeParts.SCANNED || source.isCheap(nowMs.getAsLong())) {
        scanned.add(source);
      } else if (!isCurrent(source, FINE_BLOCKS)) {
        estimated.add(source);
        if (!(counts.get(source.part()) instanceof Count count && count.isWhole())) {
          estimate(source, ROUGH_BLOCKS);
        }
      }
    }
    for (Source source : scanned) {
      count(source);
    }
    for (Source source : estimated) {
      estimate(source, FINE_BLOCKS);
    }
  }

  private boolean isCurrent(Source source, int blocks) {
    return counts.get(source.part()) instanceof Count count
        && count.blocks() == blocks
        && isCurrent(source, count);
  }

  private boolean isCurrent(Source source, Count count) {
    return count.isWhole()
        && count.version() == source.version()
        && nowMs.getAsLong() < count.sum().expiresAtMs();
  }

  private void estimate(Source source, int blocks) throws InterruptedException {
    long version = source.version();
    long beganAtNanos = time.nanos();
    pacer
        .run(() -> source.estimate(blocks, nowMs.getAsLong()))
        .ifPresent(all -> counts.put(source.part(), new Count(all, version, beganAtNanos, blocks)));
  }

  private void count(Source source) throws InterruptedException {
    long version = source.version();
    long beganAtNanos = time.nanos();
    var sum = new Page(KeyspaceSize.NONE, Versioned.NEVER, Bytes.EMPTY);
    while (sum.next() instanceof Bytes from
        && pacer.run(() -> source.page(from, nowMs.getAsLong())).orElse(null)
            instanceof Page page) {
      sum = sum.then(page);
      counts.merge(
          source.part(),
          new Count(sum, version, beganAtNanos, 0),
          (old, now) -> old.isWhole() && !now.isWhole() ? old : now);
    }
  }

  private ShardCount describe(Source source, Count count) {
    Part part = source.part();
    var described = ShardCount.newBuilder().setKeyspaceId(part.keyspaceId());
    described.setArc(Responses.arc(part.shard(), part.arc()));
    KeyspaceSize size = count.sum().size();
    var amount = described.getAmountBuilder().setKeys(size.keys()).setBytes(size.bytes());
    if (count.blocks() == 0 && source.isExact() && isCurrent(source, count)) {
      amount.setAccuracy(Accuracy.EXACT);
    } else {
      amount
          .setAccuracy(count.isWhole() ? Accuracy.ESTIMATE : Accuracy.PARTIAL)
          .setAgeMs(TimeUnit.NANOSECONDS.toMillis(time.nanos() - count.beganAtNanos()));
    }
    return described.build();
  }
}
