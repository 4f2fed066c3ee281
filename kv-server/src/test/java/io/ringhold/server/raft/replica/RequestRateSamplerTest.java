package io.ringhold.server.raft.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import io.ringhold.ring.Arc;
import io.ringhold.server.shard.Command;
import io.ringhold.server.shard.Condition;
import io.ringhold.server.shard.Operation;
import io.ringhold.server.shard.Query;
import io.ringhold.server.shard.StorageKeys;
import io.ringhold.storage.Direction;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RequestRateSamplerTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);

  private final SplittableRandom random = new SplittableRandom(1);
  private long nanos = -5;
  private int looksAtTheClock;
  private final RequestRateSampler meter = new RequestRateSampler(MINUTE, this::now, () -> random);

  @Test
  void itEstimatesWholeMinutesFromFewRequestsAndForgetsThem() {
    var delete =
        new Command.Write(null, List.of(new Operation.Delete(key("k"), new Condition.None())));
    assertThat(meter.demand().minutes()).isEmpty();
    gets(_ -> "k");
    minute(_ -> meter.count(delete));

    var minutes = meter.demand().minutes();
    assertThat(minutes).hasSize(2);
    assertThat(List.of(minutes.get(0).writes(), minutes.get(1).reads()))
        .allMatch(rate -> rate > 425 && rate < 575);
    assertThat(List.of(minutes.get(0).reads(), minutes.get(1).writes())).containsOnly(0L);
    assertThat(looksAtTheClock).isLessThan(60_000 / 50);

    nanos += 10 * MINUTE.toNanos();
    assertThat(meter.demand().minutes())
        .hasSize(10)
        .allMatch(minute -> minute.reads() + minute.writes() == 0);
  }

  @Test
  void theBorderHalvesManyKeys() {
    gets(i -> "k" + i);
    gets(i -> "k" + i);
    assertThat(Arc.ALL.before(meter.demand().border().orElseThrow()).share()).isBetween(0.35, 0.65);
  }

  @Test
  void theBorderPartsTwoTags() {
    gets(i -> (i % 2 == 0 ? "{a}" : "{b}") + i);
    Arc first = Arc.ALL.before(meter.demand().border().orElseThrow());
    assertThat(StorageKeys.isIn(first, key("{a}")))
        .isNotEqualTo(StorageKeys.isIn(first, key("{b}")));
  }

  @Test
  void aTagWithMostRequestsHasNoBorder() {
    gets(i -> (i % 5 == 0 ? "k" : "{a}") + i);
    assertThat(meter.demand().border()).isEmpty();
  }

  @Test
  void oneHotKeyAfterAnotherHasNoBorder() {
    gets(_ -> "a");
    gets(_ -> "b");
    assertThat(meter.demand().border()).isEmpty();
  }

  @Test
  void onlyWhatHasAPlaceOnTheRingCounts() {
    minute(_ -> {
      meter.count(scan("a", "b"));
      meter.count(Command.Write.NOTHING);
      meter.count(new Query.Get(Bytes.utf8("k")));
    });
    assertThat(meter.demand().latest()).isZero();
    minute(_ -> meter.count(scan("{t}a", "{t}b")));
    assertThat(meter.demand().latest()).isPositive();
  }

  private long now() {
    looksAtTheClock++;
    return nanos;
  }

  private void gets(IntFunction<String> keys) {
    minute(i -> meter.count(new Query.Get(key(keys.apply(i)))));
  }

  /// With 500 requests a second.
  private void minute(IntConsumer request) {
    IntStream.range(0, 30_000).forEach(request);
    nanos += MINUTE.toNanos();
  }

  private static Query scan(String from, String to) {
    return new Query.Scan(new KeyRange(key(from), key(to)), Direction.FORWARD, 1, 1, Arc.ALL);
  }

  private static Bytes key(String text) {
    return Bytes.utf8("\0\0\0\1" + text);
  }
}
