package io.ringhold.server.available;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.bytes.Bytes;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class RowSizeEstimatorTest {
  private final RowSizeEstimator sizes = new RowSizeEstimator();

  @Test
  void oneLargeKeyLeavesTheOthersSmall() {
    sizes.saw(Bytes.utf8("large"), 3 << 20);
    for (int i = 0; i < 100; i++) {
      sizes.saw(Bytes.utf8("key-" + i), 100);
    }
    assertThat(sizes.of(Bytes.utf8("large"))).isEqualTo(3 << 20);
    assertThat(sizes.of(Bytes.utf8("new"))).isEqualTo(100);
  }

  @Test
  void noKeyCountsAsSmallerThanItWasSeen() {
    Random random = new Random(44);
    Map<Bytes, Long> seen = new HashMap<>();
    for (int i = 1; i < 300; i++) {
      Bytes key = Bytes.utf8("key-" + random.nextInt(4 * RowSizeEstimator.NAMED));
      long bytes = random.nextInt(i);
      sizes.saw(key, bytes);
      seen.merge(key, bytes, Math::max);
      seen.forEach((one, most) -> assertThat(sizes.of(one)).isBetween(most, sizes.largest()));
    }
  }
}
