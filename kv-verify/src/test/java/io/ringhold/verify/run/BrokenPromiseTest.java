package io.ringhold.verify.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class BrokenPromiseTest {
  /// [PromisesIT] runs only in a soak; who changes the server should learn it sooner.
  @ParameterizedTest
  @MethodSource("io.ringhold.verify.run.BrokenPromise#all")
  void theDefectStillHasItsPlaceInTheServer(BrokenPromise promise) throws Exception {
    assertThat(promise.defect().source()).contains(promise.defect().wrong());
  }

  @Test
  void promisesAreChosenByNumberAndAnUnknownOneIsRefused() {
    assertThat(BrokenPromise.chosen("2,12")).map(BrokenPromise::number).containsExactly(2, 12);
    assertThat(BrokenPromise.chosen("all")).hasSize(14);
    assertThatThrownBy(() -> BrokenPromise.chosen("2,15")).hasMessageContaining("not '15'");
  }
}
