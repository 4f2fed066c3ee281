package io.ringhold.server.request;

import static java.util.Objects.requireNonNull;

import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import io.ringhold.server.shard.ChangeHistory;
import io.ringhold.server.time.Deadline;
import io.ringhold.server.time.Time;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Watch cache: the newest pages of a [WatchFeed], and the key ranges they are complete for.
///
/// The leader sends only the changes in the ranges that it was asked for. So the pages that were
/// asked for before a range was wanted say nothing about that range.
final class ChangeCache {
  /// The heap overhead of a page or a change, in addition to its keys and values.
  private static final int OBJECT_BYTES = 160;

  private static final Duration UNUSED_MAX = Duration.ofSeconds(10);

  private static final class Subscription {
    /// The newest shard version in the cache when a watcher first subscribed to the range.
    final long wantedAt;

    /// The pages have all changes of the range after this version.
    long completeAfter;

    boolean wasAskedFor;
    Deadline unused;

    Subscription(long version, Deadline unused) {
      this.wantedAt = version;
      this.completeAfter = version;
      this.unused = unused;
    }
  }

  private final Time time;
  private final ChangeCacheBudget budget;
  private final NavigableMap<Long, ChangeHistory.Page> byVersion = new TreeMap<>();
  private final Map<KeyRange, Subscription> subscriptions = new HashMap<>();
  private long bytes;
  private long bytesSinceAllWoke;

  /// The version after which no page is missing; `Long.MAX_VALUE` until a poll succeeds (again).
  private long firstVersion;

  private long lastVersion;

  /// @param after the version after which the first page will begin, if it is known
  ChangeCache(Time time, ChangeCacheBudget budget, OptionalLong after) {
    this.time = time;
    this.budget = budget;
    firstVersion = after.orElse(Long.MAX_VALUE);
    lastVersion = after.orElse(0);
  }

  synchronized void want(KeyRange range) {
    Deadline unused = time.after(UNUSED_MAX);
    subscriptions.computeIfAbsent(range, _ -> new Subscription(lastVersion, unused)).unused =
        unused;
  }

  /// Returns the key ranges to poll the leader for: those that watchers have used in the last 10 s.
  synchronized List<KeyRange> rangesOfNextPage() {
    subscriptions.values().removeIf(one -> time.until(one.unused) == 0);
    subscriptions.values().forEach(one -> one.wasAskedFor = true);
    return List.copyOf(subscriptions.keySet());
  }

  /// Caches a polled page. Returns a predicate that says whether to wake a key range's watchers.
  synchronized Predicate<KeyRange> add(ChangeHistory.Page page) {
    boolean wasBroken = firstVersion == Long.MAX_VALUE;
    firstVersion = Math.min(firstVersion, page.afterVersion());
    lastVersion = page.version();
    Set<KeyRange> leftOut = new HashSet<>();
    subscriptions.forEach((range, subscription) -> {
      if (!subscription.wasAskedFor) {
        subscription.completeAfter = page.version();
        leftOut.add(range);
      }
    });
    boolean wakesAll = store(page) || wasBroken;
    var keys = new TreeSet<Bytes>();
    page.changes().forEach(change -> keys.add(change.key()));
    return range ->
        wakesAll
            || leftOut.contains(range)
            || (keys.ceiling(range.from()) instanceof Bytes first
                && first.compareTo(requireNonNull(range.to())) < 0);
  }

  /// Adds a page and evicts old ones. Returns whether to wake all watchers, so that they advance
  /// before the pages at their positions are evicted.
  private boolean store(ChangeHistory.Page page) {
    long added = append(page);
    account(added);
    long share = budget.share();
    // This also runs after an idle poll, so that a quiet feed makes room for new feeds.
    while (!byVersion.isEmpty() && (bytes - added > share || budget.isExceeded())) {
      ChangeHistory.Page oldest = byVersion.pollFirstEntry().getValue();
      account(-size(oldest));
      firstVersion = oldest.version();
    }
    boolean wakesAll = bytesSinceAllWoke + added > share / 2;
    bytesSinceAllWoke = wakesAll ? 0 : bytesSinceAllWoke + added;
    return wakesAll;
  }

  /// Adds a page of changes, and returns by how many bytes the cache has grown. Consecutive empty
  /// pages become one, so writes to keys that nobody watches do not fill the cache.
  private long append(ChangeHistory.Page page) {
    if (page.version() == page.afterVersion()) {
      return 0;
    }
    var last = byVersion.lastEntry();
    if (page.changes().isEmpty() && last != null && last.getValue().changes().isEmpty()) {
      long after = byVersion.pollLastEntry().getValue().afterVersion();
      byVersion.put(
          page.version(),
          new ChangeHistory.Page(
              after, List.of(), page.version(), page.completeAtMs(), page.more()));
      return 0;
    }
    byVersion.put(page.version(), page);
    return size(page);
  }

  private void account(long difference) {
    bytes += difference;
    budget.add(difference);
  }

  static long size(ChangeHistory.Page page) {
    return OBJECT_BYTES
        + page.changes().stream().mapToLong(change -> OBJECT_BYTES + change.bytes()).sum();
  }

  synchronized void clear() {
    byVersion.clear();
    account(-bytes);
    firstVersion = Long.MAX_VALUE;
  }

  /// Returns the pages with changes after a version; the first can also have earlier changes.
  /// Returns null if the cache does not reach back that far for this range.
  synchronized @Nullable List<ChangeHistory.Page> after(KeyRange range, long version) {
    return subscriptions.get(range) instanceof Subscription one
            && version >= Math.max(firstVersion, one.completeAfter)
        ? List.copyOf(byVersion.tailMap(version, false).values())
        : null;
  }

  /// Whether a watcher at `version` needs changes that were evicted or predate the subscription of
  /// `range`. False does not promise a hit: a poll sent before the subscription omits the range.
  synchronized boolean isBehind(KeyRange range, long version) {
    return !(subscriptions.get(range) instanceof Subscription one)
        || version < Math.max(firstVersion, one.wantedAt);
  }
}
