package io.ringhold.server.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.server.membership.RaftIds;
import java.io.IOException;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.jboss.logmanager.ExtLogRecord;
import org.jboss.logmanager.Level;
import org.junit.jupiter.api.Test;

class OneLineLogsTest {
  private final OneLineLogs filter = new OneLineLogs();

  private static ExtLogRecord line(String logger, Throwable thrown) {
    ExtLogRecord line = new ExtLogRecord(Level.WARN, "it failed", "any");
    line.setLoggerName(logger);
    line.setThrown(thrown);
    return line;
  }

  @Test
  void ratisSaysItsCauseOnOneLine() {
    ExtLogRecord line =
        line("org.apache.ratis.server.X", new IllegalStateException("b", new IOException("a")));

    assertThat(filter.isLoggable(line)).isTrue();
    assertThat(line.getThrown()).isNull();
    assertThat(line.getMessage()).isEqualTo("it failed: a");
  }

  @Test
  void aGroupThatIsNotReadyYetIsNoNews() {
    assertThat(
            filter.isLoggable(line("org.apache.ratis.server.X", new ServerNotReadyException("s"))))
        .isFalse();
  }

  private static ExtLogRecord line(String logger, String format, Object... parameters) {
    var line = new ExtLogRecord(Level.WARN, format, "any");
    line.setLoggerName(logger);
    line.setParameters(parameters);
    return line;
  }

  @Test
  void aLateCallOfTheLastLeaderIsNoNewsButASecondLeaderIs() {
    String ratis = "org.apache.ratis.server.X";
    String failed = "Failed to recognize a as leader for APPEND since ";

    assertThat(filter.isLoggable(line(ratis, failed + "peerTerm = 1 < currentTerm = 2"))).isFalse();
    assertThat(
            filter.isLoggable(
                line(ratis, failed + "current leader is b (peerTerm = currentTerm = 2)")))
        .isTrue();
  }

  @Test
  void anEntryThatMeetsAStoppingNodeIsNoNewsButAFailedWriteIs() {
    String ratis = "org.apache.ratis.server.X";
    String failed = "appendEntries* failed: entry=(t:3, i:12): ";

    assertThat(filter.isLoggable(line(ratis, failed + "Close node-1@737a"))).isFalse();
    assertThat(filter.isLoggable(line(ratis, failed + "No space left on device"))).isTrue();
  }

  @Test
  void theMetaGroupHasAName() {
    ExtLogRecord line = line("io.ringhold.server.X", "move=3 shard={0} phase=DONE", -1);

    assertThat(filter.isLoggable(line)).isTrue();
    assertThat(line.getMessage()).isEqualTo("move=3 shard=meta phase=DONE");
  }

  @Test
  void aGroupOfRatisIsNamedByItsShard() {
    String message = "node-1@13ba@" + RaftGroupId.valueOf(RaftIds.idOf("id", 2)) + ": slow";

    assertThat(LogShardNames.withShard(message, "id", 3)).isEqualTo("shard=2 " + message);
  }

  @Test
  void ourOwnFaultsKeepTheirStackTrace() {
    ExtLogRecord line = line("io.ringhold.server.edge.Calls", new IllegalStateException("bug"));

    assertThat(filter.isLoggable(line)).isTrue();
    assertThat(line.getThrown()).isNotNull();
  }
}
