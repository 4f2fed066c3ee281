package io.ringhold.server.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.ringhold.ring.Sharding;
import io.ringhold.server.failure.Failure;
import java.util.List;
import org.junit.jupiter.api.Test;

class SnapshotTokenTest {
  @Test
  void itsTextNamesTheSameCut() {
    for (Sharding sharding : List.of(Sharding.equal(2), Sharding.equal(1).split(0, -7))) {
      var cut = new SnapshotToken("pin", sharding, List.of("node-0", "node-1"), 2);
      assertThat(SnapshotToken.of(cut.text())).isEqualTo(cut);
    }
  }

  @Test
  void aDamagedTextIsRefused() {
    String text = new SnapshotToken("pin", Sharding.equal(2), List.of("a", "b"), 2).text();
    for (String damaged : List.of("?", "cGlu", text.substring(0, text.length() - 4), text + "IA")) {
      assertThatExceptionOfType(Failure.class)
          .isThrownBy(() -> SnapshotToken.of(damaged))
          .matches(why -> why.is("INVALID_POSITION"));
    }
  }
}
