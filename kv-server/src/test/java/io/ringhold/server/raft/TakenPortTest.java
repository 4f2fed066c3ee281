package io.ringhold.server.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.ringhold.server.raft.ratis.RaftServerStarter;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class TakenPortTest {
  /// Without `RaftServerStarter`, Ratis ends the JVM of this test.
  @Test
  void aNodeWhoseRaftPortIsTakenFailsToStartAndNamesThePort(@TempDir Path root) throws IOException {
    try (var cluster = new TestCluster(root, TestCluster.Weakness.none(), List.of());
        var taken = new ServerSocket(cluster.port("node-0"), 1, InetAddress.getLoopbackAddress())) {
      assertThatIOException()
          .isThrownBy(() -> cluster.startEmpty("node-0"))
          .withMessageContaining("cannot listen on 127.0.0.1:" + taken.getLocalPort());
    }
    assertThat(String.valueOf(Thread.getDefaultUncaughtExceptionHandler()))
        .as("the handler of uncaught exceptions")
        .contains(RaftServerStarter.class.getName());
  }
}
