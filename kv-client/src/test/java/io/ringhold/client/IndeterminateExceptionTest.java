package io.ringhold.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class IndeterminateExceptionTest {
  @Test
  void itNeverSaysThatNothingWasChanged() {
    String quoting = "5 keys stay deleted. Its last step failed: busy; nothing was changed";

    assertThat(KvException.of(KvException.Kind.INDETERMINATE, "WHY", quoting, Map.of(), null))
        .hasMessage("5 keys stay deleted. Its last step failed: busy; that attempt had no effect");
  }
}
