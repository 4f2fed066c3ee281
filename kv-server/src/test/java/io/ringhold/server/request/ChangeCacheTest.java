package io.ringhold.server.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import io.ringhold.server.shard.History;
import io.ringhold.server.time.Time;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class ChangeCacheTest {
  private static final KeyRange EARLY = KeyRange.prefix(Bytes.utf8("a"));
  private static final KeyRange LATE = KeyRange.prefix(Bytes.utf8("b"));

  private long nowNanos;
  private final ChangeCache cache =
      new ChangeCache(
          new Time() {
            @Override
            public long nanos() {
              return nowNanos;
            }

            @Override
            public void pass(Duration time) {}
          },
          OptionalLong.of(5));

  private static History.Page page(long after, long version) {
    return new History.Page(after, List.of(), version, 0, false);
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
    assertThat(cache.after(LATE, 8)).containsExactly(page(8, 9));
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
