package io.ringhold.ring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ShardingTest {
  private static final int KEYS = 5_000;

  // Golden: a change here sends the keys of every existing cluster to other shards.
  @ParameterizedTest
  @CsvSource({
    "a, 12, 6",
    "pkg/lib/zlib1g, 12, 0",
    "{user7}.name, 12, 11",
    "user7, 12, 11",
    "a, 1, 0"
  })
  void aKeyStaysInItsShard(String key, int shards, int shard) {
    assertThat(Sharding.equal(shards).shardOf(key.getBytes(UTF_8))).isEqualTo(shard);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3, 12, 100})
  void keysSpreadEvenly(int shards) {
    var sharding = Sharding.equal(shards);
    int keys = 2_000 * shards;
    int[] counts = new int[shards];
    IntStream.range(0, keys).forEach(i -> counts[sharding.shardOf(("key" + i).getBytes(UTF_8))]++);
    assertThat(IntStream.of(counts)).allMatch(count -> count > 1_700 && count < 2_300);
  }

  @Test
  void needsAShard() {
    assertThatThrownBy(() -> Sharding.equal(0)).isInstanceOf(IllegalArgumentException.class);
  }

  /// Of a split shard's keys those that move go to the new one; all others stay where they are.
  @Test
  void aSplitMovesHalfOfOneShard() {
    var sharding = Sharding.equal(3);
    int[] before = counts(sharding);
    for (int split : new int[] {1, 0, 1, 4}) {
      var next = sharding.split(split, sharding.arcOf(split).behind(1, 2));
      assertThat(next.shards()).isEqualTo(sharding.shards() + 1);
      for (int i = 0; i < KEYS; i++) {
        int was = sharding.shardOf(key(i));
        assertThat(next.shardOf(key(i))).isIn(was, was == split ? sharding.shards() : was);
      }
      sharding = next;
    }
    assertThat(counts(sharding)[0]).isBetween(before[0] * 4 / 10, before[0] * 6 / 10);
    assertThat(Sharding.of(sharding.starts())).isEqualTo(sharding);
  }

  @Test
  void arcsMakeARing() {
    var sharding = Sharding.equal(1);
    assertThat(sharding.arcOf(0)).isEqualTo(Arc.ALL);
    for (int i = 0; i < 40; i++) {
      sharding = sharding.split(i / 2, sharding.arcOf(i / 2).behind(1, 2));
    }
    for (int i = 0; i < KEYS; i++) {
      long hash = KeyHash.of(key(i));
      int owner = sharding.shardOf(key(i));
      for (int shard = 0; shard < sharding.shards(); shard++) {
        assertThat(sharding.arcOf(shard).contains(hash)).isEqualTo(shard == owner);
      }
    }
    assertThatThrownBy(() -> Sharding.of(List.of(0L, 7L, 7L)))
        .isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> Sharding.of(List.of(7L))).isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void anArcCoversItsHalves() {
    long middle = Arc.ALL.behind(1, 2);
    assertThat(middle).isEqualTo(Long.MIN_VALUE);
    Arc upper = Arc.ALL.from(middle);
    assertThat(upper.share()).isEqualTo(0.5);
    assertThat(Arc.ALL.covers(upper)).isTrue();
    assertThat(upper.covers(Arc.ALL)).isFalse();
    long quarter = upper.behind(1, 2);
    assertThat(upper.covers(upper.before(quarter))).isTrue();
    assertThat(upper.before(quarter).covers(upper)).isFalse();
    assertThat(Arc.ALL.before(middle).covers(upper)).isFalse();
  }

  private static byte[] key(int number) {
    return ("key" + number).getBytes(UTF_8);
  }

  private static int[] counts(Sharding sharding) {
    int[] counts = new int[sharding.shards()];
    IntStream.range(0, KEYS).forEach(i -> counts[sharding.shardOf(key(i))]++);
    return counts;
  }
}
