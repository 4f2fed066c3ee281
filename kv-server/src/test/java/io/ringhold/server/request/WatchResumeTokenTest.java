package io.ringhold.server.request;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringhold.ring.Arc;
import io.ringhold.ring.Sharding;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class WatchResumeTokenTest {
  private static final Sharding THREE = Sharding.of(List.of(0L, 100L, 200L));

  /// As older builds write it for any watch.
  private static WatchResumeToken ofAllShards() {
    var position = new WatchResumeToken("cluster/1");
    for (int shard = 0; shard < 3; shard++) {
      position.advance(THREE.arcOf(shard), 10L + shard);
    }
    return position;
  }

  private static WatchResumeToken narrowed(WatchResumeToken position, Arc arc) {
    position.narrowTo(arc);
    var resumed = new WatchResumeToken("cluster/1");
    resumed.decode(position.encode());
    return resumed;
  }

  @Test
  void aPositionOfAllShardsGoesOnInOneAndInBothOfItsHalves() {
    for (int shard = 0; shard < 3; shard++) {
      Arc arc = THREE.arcOf(shard);
      for (Arc half : List.of(arc.before(arc.start() + 50), arc.from(arc.start() + 50))) {
        assertThat(narrowed(narrowed(ofAllShards(), arc), half).of(half)).isEqualTo(10L + shard);
      }
    }
  }

  @Test
  void aNodeThatHasNotHeardOfASplitDoesNotUseTheVersionOfOneHalfForBoth() {
    for (Arc half : List.of(new Arc(100, 150), new Arc(150, 200))) {
      WatchResumeToken position = narrowed(ofAllShards(), half);
      assertThatThrownBy(() -> position.narrowTo(THREE.arcOf(1)))
          .hasMessageContaining("last split");
    }
  }

  @Test
  void aPositionOfOneShardIsRefusedForTheKeysOfOthers() {
    WatchResumeToken position = narrowed(ofAllShards(), THREE.arcOf(1));

    position.requireFollowed(OptionalLong.of(199));
    for (var hash : List.of(OptionalLong.of(99), OptionalLong.of(200), OptionalLong.empty())) {
      assertThatThrownBy(() -> position.requireFollowed(hash))
          .hasMessageContaining("one key or {tag}");
    }
  }

  /// Released mirrors read pairs of a start and a version, and compare versions as signed numbers.
  @Test
  void aMirrorDoesNotWaitForArcsThatAreNotFollowed() {
    String text = narrowed(ofAllShards(), THREE.arcOf(1)).encode();
    var bytes = ByteBuffer.wrap(Base64.getUrlDecoder().decode(text));

    assertThat(LongStream.generate(bytes::getLong).limit(6))
        .containsExactly(0L, Long.MAX_VALUE, 100L, 11L, 200L, Long.MAX_VALUE);
  }
}
