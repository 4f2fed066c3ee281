package io.ringhold.server.request;

import io.ringhold.bytes.KeyRange;
import io.ringhold.server.shard.History;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.function.Predicate;

/// Follows one keyspace in one shard for all watchers of this node, and wakes those whose keys
/// change.
///
/// It only fills a cache. A watcher that does not find its next page there asks the leader itself.
record Feed(History.Source source, ChangeCache cache, Histories histories) {
  private static final Duration AFTER_FAILURE = Duration.ofMillis(200);

  /// @param after empty to begin at the shard's newest version
  static ChangeCache start(
      History.Source source,
      KeyRange range,
      OptionalLong after,
      Histories histories,
      Runnable onEnd) {
    var cache = new ChangeCache(histories.time, histories.cacheBudget, after);
    cache.want(range);
    Thread.ofVirtual()
        .name("feed-" + source.shard())
        .start(() -> {
          try {
            new Feed(source, cache, histories).follow(after);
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
        History.Query query = source.covering(ranges).after(after, after.isPresent());
        History.Page page =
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
