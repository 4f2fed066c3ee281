package io.ringhold.server.edge.history;

import com.google.protobuf.ByteString;
import io.ringhold.api.admin.v1.HistoryPage;
import io.ringhold.api.admin.v1.ReadHistoryRequest;
import io.ringhold.api.admin.v1.ShardArc;
import io.ringhold.server.time.Deadline;
import java.time.Duration;
import java.util.List;
import java.util.NavigableMap;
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

  record Source(ShardArc arc, boolean oldValues) {
    ReadHistoryRequest.Builder request() {
      return ReadHistoryRequest.newBuilder().setArc(arc).setOldValues(oldValues);
    }
  }

  private final NavigableMap<Long, HistoryPage> byVersion = new TreeMap<>();
  private long bytes;
  private long bytesSinceAllWoke;

  /// The cache has all changes after this version. There is none such while the feed is broken.
  private long firstVersion = Long.MAX_VALUE;

  private volatile Deadline unused = Deadline.in(UNUSED_MAX);

  private Feed() {}

  static Feed start(Source source, Histories histories, Runnable onEnd) {
    Feed feed = new Feed();
    Thread.ofVirtual()
        .name("feed-" + source.arc().getShard())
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

  private void follow(Source source, Histories histories) throws InterruptedException {
    ReadHistoryRequest.Builder request = source.request();
    while (!unused.isOver()) {
      try {
        HistoryPage page = histories.read(request.build(), false);
        boolean wakesAll = add(page) || !request.hasAfterVersion();
        var keys = new TreeSet<>(ByteString.unsignedLexicographicalComparator());
        page.getChangesList().forEach(change -> keys.add(change.getKey()));
        histories.waiting.stream()
            .filter(watcher -> wakesAll || watcher.watchesAny(keys))
            .forEach(Watcher::wake);
        request.setAfterVersion(page.getVersion()).setWait(true);
        Thread.sleep(page.getMore() ? Duration.ZERO : BETWEEN_PAGES);
      } catch (RuntimeException _) {
        // The watchers get the error when they ask the leader themselves.
        clear();
        request = source.request();
        Thread.sleep(AFTER_FAILURE);
      }
    }
  }

  /// Returns whether all watchers should advance now, before their positions leave the cache.
  private synchronized boolean add(HistoryPage page) {
    firstVersion = Math.min(firstVersion, page.getAfterVersion());
    if (page.getVersion() == page.getAfterVersion()) {
      return false;
    }
    byVersion.put(page.getVersion(), page);
    bytes += size(page);
    while (bytes - size(page) > BYTES_MAX) {
      HistoryPage oldest = byVersion.pollFirstEntry().getValue();
      bytes -= size(oldest);
      firstVersion = oldest.getVersion();
    }
    boolean wakesAll = bytesSinceAllWoke + size(page) > BYTES_MAX / 2;
    bytesSinceAllWoke = wakesAll ? 0 : bytesSinceAllWoke + size(page);
    return wakesAll;
  }

  private static long size(HistoryPage page) {
    return page.getSerializedSize() + (page.getChangesCount() + 1L) * OBJECT_BYTES;
  }

  private synchronized void clear() {
    byVersion.clear();
    bytes = 0;
    firstVersion = Long.MAX_VALUE;
  }

  /// The pages with later changes; the first one can also have earlier changes. Null if the cache
  /// does not reach back so far.
  synchronized @Nullable List<HistoryPage> after(long version) {
    unused = Deadline.in(UNUSED_MAX);
    return version < firstVersion ? null : List.copyOf(byVersion.tailMap(version, false).values());
  }
}
