package io.ringhold.server.raft.ratis;

import static io.ringhold.server.raft.ratis.FakeLeader.TERM;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.server.raft.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The replica has entries 0 to 9. Entry 6 has changed the voters, and only 0 is committed.
@Tag("slow")
class DuplicateAppendFilterTest {
  private TestCluster cluster;
  private FakeLog beforeTheChange;
  private FakeLog log;

  @BeforeEach
  void start(@TempDir Path root) throws Exception {
    cluster = new TestCluster(root, TestCluster.Weakness.none(), List.of("node-0"));
    beforeTheChange = FakeLog.founded(cluster).upTo(5);
    log = beforeTheChange.voters("new").upTo(9);
    try (var leader = new FakeLeader(cluster, "node-0")) {
      leader.replicate(log, 0, 9, 0);
    }
  }

  @AfterEach
  void stop() throws IOException {
    cluster.close();
  }

  @ParameterizedTest
  @ValueSource(longs = {TERM, TERM + 1})
  void entriesThatComeAgainDoNotUndoAChangeOfVoters(long term) throws Exception {
    assertVoterAfter(term, log, 3, "new");
  }

  @Test
  void norDoTheyAfterARestart() throws Exception {
    cluster.stop("node-0");
    cluster.start("node-0");
    assertVoterAfter(TERM, log, 3, "new");
  }

  @Test
  void entriesThatReplaceTheChangeUndoIt() throws Exception {
    var next = new FakeLog(log.address(), TERM + 1, beforeTheChange.entries().subList(0, 3));
    assertVoterAfter(TERM + 1, next.upTo(3), 3, "node-1");
  }

  /// The leader may have other entries behind them.
  @Test
  void entriesThatComeAgainCommitOnlyThemselves() throws Exception {
    try (var leader = new FakeLeader(cluster, "node-0", TERM + 1)) {
      leader.replicate(log, 1, 3, 9);
    }
    assertThat(cluster.replica("node-0").view().division().getRaftLog().getLastCommittedIndex())
        .isEqualTo(3);
  }

  private void assertVoterAfter(long term, FakeLog sent, int last, String voter) throws Exception {
    try (var leader = new FakeLeader(cluster, "node-0", term)) {
      leader.replicate(sent, 1, last, 0);
    }
    assertThat(cluster.replica("node-0").view().voters()).contains(FakeLog.peerId(voter));
  }
}
