package io.ringhold.server.time;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.reflect.Method;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TimingTest {
  @Test
  void allTimesShrinkTogether() throws ReflectiveOperationException {
    List<Method> times =
        Arrays.stream(Timing.class.getMethods())
            .filter(method -> method.getReturnType() == Duration.class)
            .toList();
    assertThat(times).isNotEmpty();
    for (Method time : times) {
      assertThat((Duration) time.invoke(new Timing(0.2)))
          .as(time.getName())
          .isEqualTo(((Duration) time.invoke(Timing.PRODUCTION)).dividedBy(5));
    }
  }

  @ParameterizedTest
  @ValueSource(doubles = {0, -1, 0.01, 1.5, Double.NaN})
  void aScaleThatCannotWorkIsRefusedByItsName(double scale) {
    assertThatThrownBy(() -> new Timing(scale))
        .hasMessage("ringhold.timeout-scale is " + scale + "; 0.05 to 1 are possible");
  }
}
