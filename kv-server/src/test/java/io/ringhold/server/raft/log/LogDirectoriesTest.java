package io.ringhold.server.raft.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Properties;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LogDirectoriesTest {
  private static final UUID ONE = new UUID(0, 1);
  private static final UUID TWO = new UUID(0, 2);

  @TempDir Path root;
  private LogDirectories logs;

  @BeforeEach
  void twoGroupsWereServed() throws IOException {
    logs = LogDirectories.under(root);
    for (UUID group : new UUID[] {ONE, TWO}) {
      Path current = Files.createDirectories(served(group).resolve("current"));
      Files.writeString(current.resolve("log_0-1"), "1234");
      Files.writeString(current.resolve("raft-meta"), "12");
    }
  }

  @Test
  void afterAStartNoGroupIsServedUntilItIsAdded() throws IOException {
    logs.parkAll();
    assertThat(logs.served()).isEmptyDirectory();
    assertThat(logs.hasEntries(ONE)).isTrue();

    logs.serve(ONE);
    assertThat(served(ONE).resolve("current/log_0-1")).hasContent("1234");
    assertThat(logs.hasEntries(ONE)).isFalse();
    assertThat(logs.hasEntries(TWO)).isTrue();
  }

  @Test
  void aStartThatWasCutShortIsRepeated() throws IOException {
    logs.parkAll();
    logs.serve(ONE);
    LogDirectories again = LogDirectories.under(root);
    again.parkAll();
    assertThat(again.hasEntries(ONE)).isTrue();
    assertThat(again.hasEntries(TWO)).isTrue();
  }

  @Test
  void aGroupThatIsNewHasNothingToMove() throws IOException {
    logs.parkAll();
    logs.serve(new UUID(0, 3));
    assertThat(logs.served()).isEmptyDirectory();
  }

  @Test
  void filesBesideTheGroupsStayWhereTheyAre() throws IOException {
    Files.writeString(logs.served().resolve("in_use.lock"), "");
    logs.parkAll();
    assertThat(logs.served().resolve("in_use.lock")).exists();
  }

  /// What a full disk leaves.
  @Test
  void aReplicaThatLostItsTermVotesNextInOneThatNobodyHasUsed() throws IOException {
    Path votes = served(ONE).resolve("current/raft-meta");
    long before = System.currentTimeMillis();
    Files.writeString(votes, "#Thu Dec 24 19:06:02 UTC 2026\n");
    assertThat(logs.repairVotes(ONE, 7)).isTrue();
    Properties mended = new Properties();
    mended.load(new StringReader(Files.readString(votes)));
    assertThat(Long.parseLong(mended.getProperty("term"))).isGreaterThanOrEqualTo(before);
    assertThat(mended.getProperty("votedFor")).isEmpty();

    long ofAClockThatWasAhead = 2 * before;
    Files.writeString(votes, "");
    assertThat(logs.repairVotes(ONE, ofAClockThatWasAhead)).isTrue();
    mended.load(new StringReader(Files.readString(votes)));
    assertThat(Long.parseLong(mended.getProperty("term"))).isGreaterThan(ofAClockThatWasAhead);

    Files.writeString(votes, "#\nterm=7\nvotedFor=b\n");
    assertThat(logs.repairVotes(ONE, 7)).isFalse();
    assertThat(votes).content().contains("term=7", "votedFor=b");
    assertThat(logs.repairVotes(new UUID(0, 3), 7)).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"log_inprogress_0", "log_0-2"})
  void aLogThatLacksWhatWasSyncedIsRefused(String name) throws IOException {
    ByteArrayOutputStream log = new ByteArrayOutputStream();
    log.writeBytes("RaftLog1".getBytes(StandardCharsets.UTF_8));
    for (int index = 0; index < 3; index++) {
      log.writeBytes(LogRecords.record(1, index, new byte[] {1}));
    }
    Path segment = served(ONE).resolve("current").resolve(name);
    Files.delete(served(ONE).resolve("current/log_0-1"));
    Files.write(segment, log.toByteArray());
    logs.noteSynced(ONE, 2);
    assertThat(served(ONE).resolve("current/synced"))
        .content()
        .startsWith("ringhold synced log 1\nindex=2\ncrc32c=");
    assertThat(logs.repairTail(ONE, -1)).isZero();

    Files.write(segment, Arrays.copyOf(log.toByteArray(), log.size() - 10));
    assertThatIOException()
        .isThrownBy(() -> logs.repairTail(ONE, -1))
        .withMessageContaining("can be read up to index 1 and had been synced up to 2");
    // What the tables have is not missing.
    assertThat(logs.repairTail(ONE, 2)).isZero();

    Files.delete(segment);
    assertThatIOException()
        .isThrownBy(() -> logs.repairTail(ONE, 1))
        .withMessageContaining("can be read up to index -1");
  }

  @Test
  void whatWasSyncedIsForgottenWithTheEntries() throws IOException {
    logs.noteSynced(ONE, 7);
    logs.parkAll();
    logs.discardEntries(ONE);
    assertThat(logs.parked().resolve(ONE.toString()).resolve("current"))
        .isDirectoryNotContaining("glob:**synced");
  }

  @Test
  void theSizeOfALogIsThatOfItsFiles() throws IOException {
    assertThat(logs.bytes(ONE)).isEqualTo(6);
    assertThat(logs.bytes(new UUID(0, 3))).isZero();
    logs.force(ONE);
  }

  private Path served(UUID group) {
    return logs.served().resolve(group.toString());
  }
}
