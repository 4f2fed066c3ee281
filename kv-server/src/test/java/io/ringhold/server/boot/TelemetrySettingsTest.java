package io.ringhold.server.boot;

import static io.ringhold.server.boot.TelemetrySettings.forQuarkus;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

class TelemetrySettingsTest {
  @Test
  void bothAreOffUnlessTheyAreSet() throws Exception {
    assertThat(forQuarkus(null, null, null))
        .containsEntry("quarkus.otel.sdk.disabled", "true")
        .containsEntry("quarkus.log.console.json.enabled", "false")
        .isEqualTo(forQuarkus("text", "", "1"));
    assertThat(forQuarkus("json", "https://[::1]:4317/", "0"))
        .containsEntry("quarkus.otel.sdk.disabled", "false")
        .containsEntry("quarkus.log.console.json.enabled", "true");
  }

  @Test
  void badValuesAreRefusedWithTheNameOfTheirVariable() {
    assertThatThrownBy(() -> forQuarkus("xml", null, null))
        .hasMessageContaining("RINGHOLD_LOG_FORMAT");
    for (String ratio : List.of("", "-0.1", "1.1", "NaN", "5%")) {
      assertThatThrownBy(() -> forQuarkus(null, null, ratio))
          .hasMessageContaining("RINGHOLD_TRACING_SAMPLE_RATIO");
    }
    for (String url :
        List.of(
            " ",
            "c:4317",
            "grpc://c:1",
            "http://c",
            "http://c:70000",
            "http://c:1/v1/traces",
            "http://ada:secret@c:1")) {
      assertThatThrownBy(() -> forQuarkus(null, url, null))
          .hasMessageContaining("RINGHOLD_TRACING_ENDPOINT")
          .hasMessageNotContaining("secret");
    }
  }
}
