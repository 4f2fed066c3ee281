package io.ringhold.server.raft.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogRetentionTest {
  private static final long NOBODY = Long.MAX_VALUE;
  private static final long NOT_KNOWN = -1;

  @TempDir Path root;

  /// What follows is appended behind it, and a leader must still know its term.
  @Test
  void theLastEntryOfACheckpointThatSomebodyIsGivenStaysInTheLog() throws Exception {
    LogDirectories logs = LogDirectories.under(root);
    UUID group = UUID.randomUUID();
    Path segments = logs.served().resolve(group.toString()).resolve("current");
    Files.createDirectories(segments);
    Files.writeString(segments.resolve("log_0-100"), "older");
    Files.writeString(segments.resolve("log_101-200"), "newer");
    LogRetention keeping = new LogRetention(logs, group, 0, () -> 100);
    assertThat(keeping.cut(200, NOT_KNOWN, NOBODY)).isLessThan(100);
    assertThat(new LogRetention(logs, group, 0, () -> Long.MAX_VALUE).cut(200, NOT_KNOWN, NOBODY))
        .isEqualTo(200);
  }

  @Test
  void manySmallEntriesAreKeptForATransferAndACatchUpButNotForAReplicaThatIsAway()
      throws Exception {
    LogDirectories logs = LogDirectories.under(root);
    UUID group = UUID.randomUUID();
    Path segments = logs.served().resolve(group.toString()).resolve("current");
    Files.createDirectories(segments);
    Files.writeString(segments.resolve("log_0-80000"), "far below the bound on bytes");
    long bytes = LogRetention.BYTES_FOR_LATE_MAX;
    var withoutTransfer = new LogRetention(logs, group, bytes, () -> Long.MAX_VALUE);
    assertThat(withoutTransfer.cut(40_000, 10, NOBODY)).isEqualTo(10);
    assertThat(withoutTransfer.cut(80_000, 10, NOBODY)).isEqualTo(30_000);
    assertThat(withoutTransfer.cut(80_000, 10, 20_000)).isEqualTo(19_999);
    assertThat(new LogRetention(logs, group, bytes, () -> 100).cut(80_000, 10, NOBODY))
        .isEqualTo(99);
  }
}
