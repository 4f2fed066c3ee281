package io.ringhold.server.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringhold.server.raft.replica.Replica;
import io.ringhold.server.shard.Outcome;
import java.io.Closeable;
import java.lang.reflect.Field;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@SideBySide
class FailedLogTest {
  private final Logger writers =
      Logger.getLogger("org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogWorker");
  private final List<String> lines = new CopyOnWriteArrayList<>();

  @Test
  void theWriterOfALeadersFailedLogDoesNotWaitForItself(@TempDir Path root) throws Exception {
    Handler handler =
        new Handler() {
          @Override
          public void publish(LogRecord line) {
            lines.add(String.valueOf(line.getMessage()));
          }

          @Override
          public void flush() {}

          @Override
          public void close() {}
        };
    writers.addHandler(handler);
    try (var cluster = new TestCluster(root, TestCluster.Weakness.none())) {
      String leader = cluster.awaitLeader();
      CatchUpTest.fillAll(cluster, leader, "before", 1);
      Replica failing = cluster.replica(leader);
      String group = failing.view().groupId().toString();
      Object writer = field(failing.view().division().getRaftLog(), "fileLogWorker");
      ((Closeable) field(field(field(writer, "out"), "out"), "fileChannel")).close();

      var _ = cluster.put(leader, "key", "value", Duration.ofSeconds(1));

      await()
          .atMost(TestCluster.TIMEOUT)
          .until(() ->
              cluster.raft(leader).replica(TestCluster.SHARD) instanceof Replica again
                  && !again.equals(failing)
                  && again.term() >= 0);
      assertThat(lines).noneMatch(line -> line.contains(group) && line.contains("timeout"));
      assertThat(cluster.put(cluster.awaitLeader(), "key", "later", TestCluster.TIMEOUT))
          .isInstanceOf(Outcome.Written.class);
      CatchUpTest.assertEqualReplicas(cluster);
    } finally {
      writers.removeHandler(handler);
    }
  }

  private static Object field(Object owner, String name) throws ReflectiveOperationException {
    Field field = owner.getClass().getDeclaredField(name);
    field.setAccessible(true);
    return field.get(owner);
  }
}
