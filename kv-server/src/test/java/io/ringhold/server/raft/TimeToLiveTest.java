package io.ringhold.server.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringhold.bytes.Bytes;
import io.ringhold.server.shard.Command;
import io.ringhold.server.shard.Condition;
import io.ringhold.server.shard.Operation;
import io.ringhold.server.shard.Outcome;
import io.ringhold.server.shard.QueryResult;
import io.ringhold.server.shard.ReadLevel;
import io.ringhold.server.time.Deadline;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A value that expires in a shard that nobody writes to.
@SideBySide
class TimeToLiveTest {
  private static final Duration TTL = Duration.ofMinutes(10);
  private static final Duration TIMEOUT = TestCluster.TIMEOUT;

  @TempDir private Path root;

  @Test
  void itIsGoneAtItsTimeAndStaysGoneUnderALeaderWhoseClockIsBehind() throws Exception {
    try (TestCluster cluster = new TestCluster(root, TestCluster.Weakness.none())) {
      cluster.awaitFirstEntries();
      Operation brief =
          new Operation.Put(Bytes.utf8("k"), Bytes.utf8("v"), new Condition.None(), TTL.toMillis());
      await()
          .atMost(TIMEOUT)
          .until(() ->
              cluster
                      .replica(cluster.awaitLeader())
                      .write(
                          new Command.Write(null, List.of(brief)),
                          Deadline.in(Duration.ofSeconds(2)))
                  instanceof Outcome.Written);
      assertThat(read(cluster, new ReadLevel.Linearizable())).isEqualTo("v");

      cluster.clockAhead = TTL.plusSeconds(1);
      // The shard's own time stands still, which is all that a stale read looks at.
      assertThat(read(cluster, new ReadLevel.Stale())).isEqualTo("v");
      assertThat(read(cluster, new ReadLevel.Linearizable())).isNull();

      cluster.clockAhead = Duration.ZERO;
      cluster.stop(cluster.awaitLeader());
      assertThat(read(cluster, new ReadLevel.Linearizable())).isNull();
    }
  }

  private static @Nullable String read(TestCluster cluster, ReadLevel level) throws Exception {
    var answer =
        await()
            .atMost(TIMEOUT)
            .until(
                () -> cluster.get(cluster.awaitLeader(), "k", level, Duration.ofSeconds(5)),
                QueryResult.Value.class::isInstance);
    return TestCluster.text(answer);
  }
}
