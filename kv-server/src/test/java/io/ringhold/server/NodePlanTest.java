package io.ringhold.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.server.membership.ClusterInfo;
import io.smallrye.config.SmallRyeConfigBuilder;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NodePlanTest {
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
    assertThat(NodePlan.of(config).clusterInfo()).isEqualTo(ClusterInfo.in(directory));
  }
}
