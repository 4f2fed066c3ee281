package io.ringhold.server.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringhold.server.raft.CatchUpTest;
import io.ringhold.server.raft.TestCluster;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class LogProbeStateTest {
  private static final long NOTHING = -1;

  private final LogProbeState probing = new LogProbeState();

  @Test
  void aRepeatedAnswerIsNoProgress() {
    assertThat(probing.noteMismatch(9, NOTHING)).isTrue();
    assertThat(probing.noteMismatch(8, NOTHING)).isTrue();
    assertThat(probing.noteMismatch(8, NOTHING)).isFalse();
  }

  @Test
  void itLastsFromAMismatchToTheNextConfirmation() {
    assertThat(probing.isActive(NOTHING)).isFalse();
    var _ = probing.noteMismatch(9, NOTHING);
    assertThat(probing.isActive(NOTHING)).isTrue();
    assertThat(probing.isActive(9)).isFalse();
  }

  /// Ratis' hook is static, so this cannot run side by side. It holds a request that counts as
  /// sent.
  @Test
  void laterEntriesWaitForTheAnswerToAProbe(@TempDir Path root) throws Exception {
    try (var cluster = new TestCluster(root, TestCluster.Weakness.none())) {
      String leader = cluster.awaitLeader();
      var division = cluster.replica(leader).view().division();
      Appender appender = Appenders.of(division).all().findFirst().orElseThrow();
      await()
          .atMost(TestCluster.TIMEOUT)
          .until(() ->
              appender.getFollower().getMatchIndex() == division.getRaftLog().getNextIndex() - 1);
      var follower = appender.getFollowerId().toByteString();
      var held = new CompletableFuture<Boolean>();
      var released = new CompletableFuture<Boolean>();
      CodeInjectionForTesting.put(
          GrpcServicesImpl.GRPC_SEND_SERVER_REQUEST,
          (_, _, arguments) -> {
            if (arguments[0] instanceof AppendEntriesRequestProto request
                && request.getEntriesCount() > 0
                && request.getServerRequest().getReplyId().equals(follower)) {
              held.complete(true);
              return released.join();
            }
            return true;
          });
      try {
        CatchUpTest.fill(cluster, leader, "probe", 1);
        assertThat(held).succeedsWithin(TestCluster.TIMEOUT);
        CatchUpTest.fill(cluster, leader, "later", 1);
        assertThat(appender.hasAppendEntries()).isTrue();

        var _ = appender.getNextIndexForInconsistency(NOTHING, 0); // notes a mismatch

        assertThat(appender.hasAppendEntries()).isFalse();
      } finally {
        released.complete(true);
        CodeInjectionForTesting.remove(GrpcServicesImpl.GRPC_SEND_SERVER_REQUEST);
      }
    }
  }
}
