package io.ringhold.server.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import io.ringhold.server.shard.ChangeEvent;
import io.ringhold.server.shard.ChangeHistory;
import io.ringhold.server.time.Time;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class ChangeCacheTest {
  private static final KeyRange EARLY = KeyRange.prefix(Bytes.utf8("a"));
  private static final KeyRange LATE = KeyRange.prefix(Bytes.utf8("b"));

  private long nowNanos;
  private final Time time =
      new Time() {
        @Override
        public long nanos() {
          return nowNanos;
        }

        @Override
        public void pass(Duration time) {}
      };
  private int caches = 1;
  private final ChangeCacheBudget budget = new ChangeCacheBudget(100_000, () -> caches);
  private final ChangeCache cache = new ChangeCache(time, budget, OptionalLong.of(5));

  private static ChangeHistory.Page page(long after, long version) {
    return new ChangeHistory.Page(after, List.of(), version, 0, false);
  }

  private ChangeCache cacheWithValueOf(int bytes) {
    var filled = new ChangeCache(time, budget, OptionalLong.of(5));
    filled.want(EARLY);
    var _ = filled.rangesOfNextPage();
    var change =
        new ChangeEvent(EARLY.from(), Bytes.wrap(new byte[bytes]), 6, 0, 0, false, false, null, "");
    var _ = filled.add(new ChangeHistory.Page(5, List.of(change), 6, 0, false));
    return filled;
  }

  @Test
  void emptyPagesDisplaceNoChangeAndWakeNobody() {
    ChangeCache filled = cacheWithValueOf(1);
    for (long version = 6; version < 10_000; version++) {
      assertThat(filled.add(page(version, version + 1)).test(EARLY)).isFalse();
    }

    assertThat(filled.after(EARLY, 5)).hasSize(2).endsWith(page(6, 10_000));
  }

  @Test
  void allCachesShareOneBudget() {
    ChangeCache idle = cacheWithValueOf(40_000);
    ChangeCache ending = cacheWithValueOf(40_000);
    caches = 3;
    assertThat(cacheWithValueOf(40_000).after(EARLY, 5)).as("the leader must answer").isNull();

    var _ = idle.add(page(6, 6));
    assertThat(idle.after(EARLY, 5)).isNull();
    assertThat(idle.after(EARLY, 6)).isEmpty();
    ending.clear();
    assertThat(cacheWithValueOf(90_000).after(EARLY, 5)).hasSize(1);
  }

  @Test
  void aPageThatWasUnderWaySaysNothingAboutANewRange() {
    cache.want(EARLY);
    assertThat(cache.rangesOfNextPage()).containsExactly(EARLY);
    cache.want(LATE);

    assertThat(cache.add(page(5, 8))).as("who is woken").accepts(LATE).rejects(EARLY);
    assertThat(cache.after(EARLY, 5)).containsExactly(page(5, 8));
    assertThat(cache.after(LATE, 7)).isNull();
    assertThat(cache.isBehind(LATE, 5)).isFalse();

    assertThat(cache.rangesOfNextPage()).containsOnly(EARLY, LATE);
    var _ = cache.add(page(8, 9));
    assertThat(cache.after(LATE, 8)).containsExactly(page(5, 9));
    assertThat(cache.after(LATE, 7)).isNull();
  }

  @Test
  void aRangeThatIsWantedAgainLacksThePagesInBetween() {
    cache.want(LATE);
    nowNanos += Duration.ofSeconds(10).toNanos();
    cache.want(EARLY);
    assertThat(cache.rangesOfNextPage()).containsExactly(EARLY);
    var _ = cache.add(page(5, 8));
    cache.want(LATE);

    assertThat(cache.after(LATE, 5)).isNull();
    assertThat(cache.isBehind(LATE, 5)).isTrue();
  }
}
