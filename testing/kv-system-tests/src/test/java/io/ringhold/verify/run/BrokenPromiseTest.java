package io.ringhold.verify.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class BrokenPromiseTest {
  @Test
  void promisesAreChosenByNumberAndAnUnknownOneIsRefused() {
    assertThat(BrokenPromise.chosen("2,12")).map(BrokenPromise::number).containsExactly(2, 12);
    assertThat(BrokenPromise.chosen("all")).hasSize(14);
    assertThatThrownBy(() -> BrokenPromise.chosen("2,15")).hasMessageContaining("not '15'");
  }
}
