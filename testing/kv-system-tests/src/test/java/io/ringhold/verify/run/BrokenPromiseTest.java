package io.ringhold.verify.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class BrokenPromiseTest {
  @Test
  void promisesAreChosenByNumberAndAnUnknownOneIsRefused() {
    assertThat(BrokenPromise.chosen("2,12")).map(BrokenPromise::number).containsExactly(2, 12);
    assertThat(BrokenPromise.chosen("all")).hasSize(15);
    assertThatThrownBy(() -> BrokenPromise.chosen("2,16")).hasMessageContaining("not '16'");
  }
}
