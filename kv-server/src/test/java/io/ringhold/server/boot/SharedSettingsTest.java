package io.ringhold.server.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.server.protocols.NodeLog;
import io.ringhold.server.time.Timing;
import io.smallrye.config.SmallRyeConfigBuilder;
import java.util.List;
import org.junit.jupiter.api.Test;

class SharedSettingsTest {
  @Test
  void withoutCertificatesAnInvalidPlaintextPolicyGivesAWarning() throws Exception {
    assertThat(warningsWithPlaintext("accept")).isEmpty();
    assertThat(warningsWithPlaintext("maybe"))
        .singleElement()
        .asString()
        .contains("must be send, accept or refuse, not 'maybe'", "Without ringhold.tls-dir");
  }

  private static List<String> warningsWithPlaintext(String value) throws Exception {
    ServerConfig config =
        new SmallRyeConfigBuilder()
            .withMapping(ServerConfig.class)
            .withDefaultValue("ringhold.plaintext", value)
            .build()
            .getConfigMapping(ServerConfig.class);
    NodeLog log = NodeLog.open();
    try {
      assertThat(SharedSettings.load(config, Timing.PRODUCTION)).isEmpty();
      return log.lines().stream().filter(line -> line.contains("ringhold.plaintext")).toList();
    } finally {
      log.close();
    }
  }
}
