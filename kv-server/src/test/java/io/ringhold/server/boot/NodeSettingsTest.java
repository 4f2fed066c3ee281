package io.ringhold.server.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringhold.server.disk.StartRefused;
import io.ringhold.server.membership.ClusterInfo;
import io.smallrye.config.EnvConfigSource;
import io.smallrye.config.SmallRyeConfigBuilder;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NodeSettingsTest {
  @ParameterizedTest
  @ValueSource(
      strings = {"/a,b", "/${user.home}", "/${nobody}", "/a$$b$", "/a\\$b\\\\,", "/ '\"%s# "})
  void aDirectoryArrivesAsItWasTyped(String typed) throws Exception {
    assertThat(planIn(typed).dataDirectory()).hasToString(typed);
  }

  @Test
  void aDirectoryThatJavaCouldNotDecodeIsRefused() {
    assertThatThrownBy(() -> planIn("/caf" + (char) 0xfffd).dataDirectory())
        .isInstanceOf(StartRefused.class)
        .hasMessageContaining("LC_ALL=C.UTF-8");
  }

  private static NodeSettings planIn(String directory) throws StartRefused {
    return NodeSettings.of(
        new SmallRyeConfigBuilder()
            .addDefaultInterceptors()
            .addDiscoveredInterceptors()
            .withMapping(ServerConfig.class)
            .withSources(
                new EnvConfigSource(
                    Map.of("RINGHOLD_DATA_DIR", directory), EnvConfigSource.ORDINAL))
            .build()
            .getConfigMapping(ServerConfig.class));
  }

  @ParameterizedTest
  @ValueSource(strings = {"ringhold.cluster-info-dir", "ringhold.facts-dir"})
  void theDirectoryOfTheClustersFilesHasTwoNames(String name, @TempDir Path directory)
      throws Exception {
    ServerConfig config =
        new SmallRyeConfigBuilder()
            .withMapping(ServerConfig.class)
            .withDefaultValue(name, directory.toString())
            .build()
            .getConfigMapping(ServerConfig.class);
    assertThat(NodeSettings.of(config).clusterInfo()).isEqualTo(ClusterInfo.in(directory));
  }
}
