package io.ringhold.server.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringhold.ring.Arc;
import io.ringhold.server.shard.Command;
import io.ringhold.server.shard.Outcome;
import io.ringhold.server.shard.ReadLevel;
import io.ringhold.server.time.Deadline;
import io.ringhold.server.transfer.RestoreUploads;
import io.ringhold.server.transfer.RestoreUploadsTest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@SideBySide
class InstallTest {
  @TempDir Path root;

  @Test
  void aReplicaThatWasDownAndOneWithoutTheUploadEndEqualToTheThird() throws Exception {
    try (var cluster = new TestCluster(root, TestCluster.Weakness.none())) {
      String without = cluster.awaitLeader();
      cluster.awaitFirstEntries();
      List<String> holders = TestCluster.othersThan(without);
      write(cluster, new Command.Fence(7));
      write(cluster, new Command.Reserve(Arc.ALL, 0));
      List<RestoreUploads> uploads =
          holders.stream()
              .map(node -> cluster.raft(node).transfers().uploads(TestCluster.SHARD))
              .toList();
      RestoreUploadsTest.send(root, 1, 50, uploads);
      for (RestoreUploads upload : uploads) {
        upload.seal(1);
      }
      cluster.stop(holders.getFirst());

      // Only its repetition has an outcome.
      assertThat(write(cluster, new Command.Install(Arc.ALL, 1)))
          .isInstanceOfSatisfying(
              Outcome.ConditionFailed.class,
              again -> assertThat(again.currentVersion()).isEqualTo(50));
      assertThat(write(cluster, new Command.Fence(1)))
          .isInstanceOfSatisfying(
              Outcome.Fenced.class, fenced -> assertThat(fenced.epoch()).isEqualTo(7));
      cluster.start(holders.getFirst());

      for (String node : TestCluster.NAMES) {
        await()
            .atMost(TestCluster.TIMEOUT)
            .ignoreExceptions()
            .until(
                () ->
                    TestCluster.text(
                        cluster.get(node, "restored", new ReadLevel.Stale(), TestCluster.TIMEOUT)),
                "restored"::equals);
      }
      CatchUpTest.assertEqualReplicas(cluster);
      assertThat(TestCluster.NAMES)
          .filteredOn(node -> cluster.raft(node).transfers().bytesReceived() > 0)
          .containsExactly(without);
      assertThat(uploads).allSatisfy(upload -> assertThat(upload.root()).isEmptyDirectory());
    }
  }

  private static Outcome write(TestCluster cluster, Command command) {
    return await()
        .atMost(TestCluster.TIMEOUT)
        .ignoreExceptions() // a replica that is opened again is missing for a moment
        .until(
            () ->
                cluster
                    .replica(cluster.awaitLeader())
                    .write(command, Deadline.in(Duration.ofSeconds(5))),
            outcome ->
                !(outcome instanceof Outcome.Refused || outcome instanceof Outcome.Indeterminate));
  }
}
