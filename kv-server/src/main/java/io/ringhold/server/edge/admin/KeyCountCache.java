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
  /// One keyspace in one shard. A split changes the arc, and so makes a different part.
  record Part(int keyspaceId, int shard, Arc arc) {}

  interface Source {
    Part part();

    /// Returns a number that changes with each write to these keys, to detect a stale count.
    long version();

    /// Whether an unchanged [#version] proves that a cached count is still exact.
    boolean isExact();

    /// Counts for a few milliseconds from a user key on. Returns empty if the keys cannot be read.
    Optional<Page> page(Bytes from, long nowMs) throws InterruptedException;
  }

  /// @param expiresAtMs the earliest expiry time among the page's keys
  /// @param next the key at which the next page begins; null after the last page
  record Page(KeyspaceSize size, long expiresAtMs, @Nullable Bytes next) {
    Page then(Page other) {
      return new Page(size.plus(other.size), Math.min(expiresAtMs, other.expiresAtMs), other.next);
    }
  }

  private record Count(Page sum, long version, long beganAtNanos) {
    boolean isWhole() {
      return sum.next() == null;
    }
  }

  private record Round(CountDownLatch running, Deadline waitUntil) {}

  private final Time time;
  private final CountPacer pacer;
  private final LongSupplier nowMs;
  private final Executor background;
  private final Map<Part, Count> counts = new ConcurrentHashMap<>();
  private @Nullable Round round;

  KeyCountCache(Time time, CountPacer pacer, LongSupplier nowMs, Executor background) {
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
        for (Source source : sources) {
          if (!(counts.get(source.part()) instanceof Count count && isCurrent(source, count))) {
            count(source);
          }
        }
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
      } finally {
        next.running().countDown();
      }
    });
    round = next;
    return next;
  }

  private boolean isCurrent(Source source, Count count) {
    return count.isWhole()
        && count.version() == source.version()
        && nowMs.getAsLong() < count.sum().expiresAtMs();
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
          new Count(sum, version, beganAtNanos),
          (old, now) -> old.isWhole() && !now.isWhole() ? old : now);
    }
  }

  private ShardCount describe(Source source, Count count) {
    Part part = source.part();
    var described = ShardCount.newBuilder().setKeyspaceId(part.keyspaceId());
    described.setArc(Responses.arc(part.shard(), part.arc()));
    KeyspaceSize size = count.sum().size();
    var amount = described.getAmountBuilder().setKeys(size.keys()).setBytes(size.bytes());
    if (source.isExact() && isCurrent(source, count)) {
      amount.setAccuracy(Accuracy.EXACT);
    } else {
      amount
          .setAccuracy(count.isWhole() ? Accuracy.ESTIMATE : Accuracy.PARTIAL)
          .setAgeMs(TimeUnit.NANOSECONDS.toMillis(time.nanos() - count.beganAtNanos()));
    }
    return described.build();
  }
}
