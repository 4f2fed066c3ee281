package io.ringhold.server.request;

import io.ringhold.bytes.KeyRange;
import io.ringhold.server.shard.ChangeHistory;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.function.Predicate;

/// Long-polls a shard's leader for the changes of one keyspace, on behalf of all watchers of this
/// node, and wakes those whose keys have changed.
///
/// It only fills a cache. A watcher that does not find its next page there asks the leader itself.
record WatchFeed(ChangeHistory.Source source, ChangeCache cache, ChangeHistoryReader histories) {
  private static final Duration AFTER_FAILURE = Duration.ofMillis(200);

  /// @param after the version after which the feed begins, or empty for the shard's newest
  static ChangeCache start(
      ChangeHistory.Source source,
      KeyRange range,
      OptionalLong after,
      ChangeHistoryReader histories,
      Runnable onEnd) {
    var cache = new ChangeCache(histories.time, histories.cacheBudget, after);
    cache.want(range);
    Thread.ofVirtual()
        .name("feed-" + source.shard())
        .start(() -> {
          try {
            new WatchFeed(source, cache, histories).follow(after);
          } catch (InterruptedException _) {
            // The node stops.
          } finally {
            cache.clear();
            onEnd.run();
          }
        });
    return cache;
  }

  private void follow(OptionalLong start) throws InterruptedException {
    OptionalLong after = start;
    boolean isBehind = false;
    for (var ranges = cache.rangesOfNextPage();
        !ranges.isEmpty();
        ranges = cache.rangesOfNextPage()) {
      try {
        ChangeHistory.Query query = source.covering(ranges).after(after, after.isPresent());
        ChangeHistory.Page page =
            isBehind ? histories.read(query, false) : histories.readInNextRound(query);
        Predicate<KeyRange> hasNews = cache.add(page);
        histories.waiting.stream()
            .filter(watcher -> hasNews.test(watcher.range()))
            .forEach(Watcher::wake);
        after = OptionalLong.of(page.version());
        isBehind = page.more();
      } catch (RuntimeException _) {
        // The watchers get the error when they ask the leader themselves.
        cache.clear();
        after = OptionalLong.empty();
        histories.time.pass(AFTER_FAILURE);
      }
    }
  }
}
