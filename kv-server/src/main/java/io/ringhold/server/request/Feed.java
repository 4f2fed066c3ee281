package io.ringhold.server.request;

import io.ringhold.bytes.Bytes;
import io.ringhold.server.shard.History;
import io.ringhold.server.time.Deadline;
import io.ringhold.server.time.Time;
import java.time.Duration;
import java.util.List;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Follows one shard for all watchers of this node, and wakes those whose keys change.
///
/// It is only a cache. A watcher that does not find its next page here asks the leader itself.
final class Feed {
  private static final int BYTES_MAX = 1 << 20;

  /// What a page or a change takes on the heap besides its bytes.
  private static final int OBJECT_BYTES = 160;

  private static final Duration UNUSED_MAX = Duration.ofSeconds(10);
  private static final Duration AFTER_FAILURE = Duration.ofMillis(200);

  /// A busy shard then sends few large pages instead of many small ones.
  private static final Duration BETWEEN_PAGES = Duration.ofMillis(5);

  private final Time time;
  private final NavigableMap<Long, History.Page> byVersion = new TreeMap<>();
  private long bytes;
  private long bytesSinceAllWoke;

  /// The cache has all changes after this version. There is none such while the feed is broken.
  private long firstVersion = Long.MAX_VALUE;

  private volatile Deadline unused;

  private Feed(Time time) {
    this.time = time;
    this.unused = time.after(UNUSED_MAX);
  }

  static Feed start(History.Source source, Histories histories, Runnable onEnd) {
    Feed feed = new Feed(histories.time);
    Thread.ofVirtual()
        .name("feed-" + source.shard())
        .start(() -> {
          try {
            feed.follow(source, histories);
          } catch (InterruptedException _) {
            // The node stops.
          } finally {
            onEnd.run();
          }
        });
    return feed;
  }

  private void follow(History.Source source, Histories histories) throws InterruptedException {
    OptionalLong after = OptionalLong.empty();
    while (time.until(unused) > 0) {
      try {
        History.Page page = histories.read(source.after(after, after.isPresent()), false);
        boolean wakesAll = add(page) || after.isEmpty();
        var keys = new TreeSet<Bytes>();
        page.changes().forEach(change -> keys.add(change.key()));
        histories.waiting.stream()
            .filter(watcher -> wakesAll || watcher.watchesAny(keys))
            .forEach(Watcher::wake);
        after = OptionalLong.of(page.version());
        time.pass(page.more() ? Duration.ZERO : BETWEEN_PAGES);
      } catch (RuntimeException _) {
        // The watchers get the error when they ask the leader themselves.
        clear();
        after = OptionalLong.empty();
        time.pass(AFTER_FAILURE);
      }
    }
  }

  /// Returns whether all watchers should advance now, before their positions leave the cache.
  private synchronized boolean add(History.Page page) {
    firstVersion = Math.min(firstVersion, page.afterVersion());
    if (page.version() == page.afterVersion()) {
      return false;
    }
    byVersion.put(page.version(), page);
    bytes += size(page);
    while (bytes - size(page) > BYTES_MAX) {
      History.Page oldest = byVersion.pollFirstEntry().getValue();
      bytes -= size(oldest);
      firstVersion = oldest.version();
    }
    boolean wakesAll = bytesSinceAllWoke + size(page) > BYTES_MAX / 2;
    bytesSinceAllWoke = wakesAll ? 0 : bytesSinceAllWoke + size(page);
    return wakesAll;
  }

  static long size(History.Page page) {
    return OBJECT_BYTES
        + page.changes().stream().mapToLong(change -> OBJECT_BYTES + change.bytes()).sum();
  }

  private synchronized void clear() {
    byVersion.clear();
    bytes = 0;
    firstVersion = Long.MAX_VALUE;
  }

  /// The pages with later changes; the first one can also have earlier changes. Null if the cache
  /// does not reach back so far.
  synchronized @Nullable List<History.Page> after(long version) {
    unused = time.after(UNUSED_MAX);
    return version < firstVersion ? null : List.copyOf(byVersion.tailMap(version, false).values());
  }
}
