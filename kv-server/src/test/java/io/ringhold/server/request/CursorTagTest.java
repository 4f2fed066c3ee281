package io.ringhold.server.request;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class CursorTagTest {
  private static final CursorTag OURS = new CursorTag("ours", true);

  @Test
  void aCursorCountsOnlyInItsCluster() {
    String cursor = OURS.addTo("YQ");

    assertThat(OURS.removeFrom(cursor)).isEqualTo("YQ");
    assertThatThrownBy(() -> new CursorTag("theirs", true).removeFrom(cursor))
        .hasMessageContaining("another cluster");
  }

  @Test
  void duringAnUpgradeEveryNodeReadsEveryCursor() {
    var upgrading = new CursorTag("ours", false);

    assertThat(upgrading.addTo("YQ")).isEqualTo("YQ");
    assertThat(upgrading.removeFrom(OURS.addTo("YQ"))).isEqualTo("YQ");
    assertThat(OURS.removeFrom("YQ")).isEqualTo("YQ");
  }

  @Test
  void theLastPageHasNoCursor() {
    assertThat(OURS.addTo("")).isEmpty();
  }
}
