package io.ringhold.verify.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.ExitCode;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MainTest {
  private static final String PUT =
      "{\"process\":1,\"put\":\"k\",\"value\":\"a\",\"start\":1,\"end\":2,\"ok\":{\"shard\":0,\"term\":1,\"index\":1,\"versions\":[1]}}\n";
  private static final String SEEN =
      "{\"process\":1,\"get\":\"k\",\"start\":3,\"end\":4,\"ok\":{\"shard\":0,\"term\":1,\"index\":1,\"entries\":[[\"k\",\"a\",1]]}}\n";
  private static final String MISSED =
      "{\"process\":1,\"get\":\"k\",\"start\":3,\"end\":4,\"ok\":{\"shard\":0,\"term\":1,\"index\":1}}\n";

  @TempDir Path directory;

  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();

  private int run(String... arguments) {
    return Main.run(
        new Console(
            InputStream.nullInputStream(),
            out,
            new PrintStream(err, true, StandardCharsets.UTF_8),
            false,
            false,
            "kv",
            directory,
            Map.of()),
        arguments);
  }

  private int check(String history) throws Exception {
    Path file = Files.writeString(directory.resolve("history.jsonl"), history);
    return run("--check", file.toString());
  }

  @Test
  void aTrueHistoryIsOk() throws Exception {
    assertThat(check(PUT + SEEN)).isEqualTo(ExitCode.OK);
    assertThat(out.toString(StandardCharsets.UTF_8)).contains("2 operations", "0 violations");
  }

  @Test
  void aHistoryThatCannotBeTrueIsShown() throws Exception {
    assertThat(check(PUT + MISSED)).isEqualTo(ExitCode.REFUSED);
    assertThat(out.toString(StandardCharsets.UTF_8)).contains("linearizability, k: no order");
  }

  @Test
  void anErrorInJsonHasAReason() {
    assertThat(run("--json", "--nodes", "many")).isEqualTo(ExitCode.USAGE);
    assertThat(err.toString(StandardCharsets.UTF_8)).contains("\"reason\":\"USAGE\"");
  }

  @Test
  void aMalformedHistoryAndUnknownWordsAreMisuse() throws Exception {
    assertThat(check("no history\n")).isEqualTo(ExitCode.USAGE);
    assertThat(err.toString(StandardCharsets.UTF_8)).contains("line 1");
    assertThat(run("--nemesis", "kill,earthquake")).isEqualTo(ExitCode.USAGE);
    assertThat(err.toString(StandardCharsets.UTF_8))
        .contains(
            "earthquake",
            "disk, clock, sessions, overload, split, grow, replicas, lag, full, all and none");
    assertThat(run("--nodes", "many")).isEqualTo(ExitCode.USAGE);
  }

  @Test
  void aSavedRunHadSplitsIfItSplitAShardOrGrew(@TempDir Path run) throws Exception {
    Path faults = run.resolve("faults.jsonl");
    assertThat(VerifyCommand.hadSplit(faults)).isFalse();
    assertThat(VerifyCommand.hadSplit(Files.writeString(faults, "{\"kind\":\"kill\"}"))).isFalse();
    assertThat(VerifyCommand.hadSplit(Files.writeString(faults, "{\"kind\":\"split\"}"))).isTrue();
    assertThat(VerifyCommand.hadSplit(Files.writeString(faults, "{\"kind\":\"grow\"}"))).isTrue();
  }

  @Test
  void shortLogsNeedRaftShardsOfItsOwnCluster() {
    assertThat(run("--short-logs", "--mode", "available")).isEqualTo(ExitCode.USAGE);
    assertThat(err.toString(StandardCharsets.UTF_8)).contains("--short-logs takes no");
  }

  @Test
  void transactionClientsNeedTransactions() {
    assertThat(run("--transaction-clients", "0")).isEqualTo(ExitCode.USAGE);
    assertThat(run("--transaction-clients", "8", "--no-transactions")).isEqualTo(ExitCode.USAGE);
    assertThat(err.toString(StandardCharsets.UTF_8)).contains("4 to 256");
  }

  @Test
  void restoresNeedTheBankOfAClusterOfTheRun() {
    assertThat(run("--restores", "-1")).isEqualTo(ExitCode.USAGE);
    assertThat(run("--restores", "1", "--no-transactions")).isEqualTo(ExitCode.USAGE);
    assertThat(err.toString(StandardCharsets.UTF_8)).contains("0 to 1000", "--restores takes no");
  }

  @Test
  void aMissingVersionIsNoViolationBesideTransactions() throws Exception {
    String third = PUT.replace("[1]", "[3]");
    assertThat(check(third)).isEqualTo(ExitCode.REFUSED);
    Files.createFile(directory.resolve("transactions.jsonl"));
    assertThat(check(third)).isEqualTo(ExitCode.OK);
  }

  @Test
  void aLastLineThatWasCutOffIsLeftOutWithANote() throws Exception {
    assertThat(check(PUT + SEEN + SEEN.substring(0, 30))).isEqualTo(ExitCode.OK);
    assertThat(out.toString(StandardCharsets.UTF_8)).contains("2 operations", "0 violations");
    assertThat(err.toString(StandardCharsets.UTF_8)).contains("line 3", "cut off");
  }

  @Test
  void whatCameBeforeTheCutIsStillJudged() throws Exception {
    assertThat(check(PUT + MISSED + SEEN.substring(0, 30))).isEqualTo(ExitCode.REFUSED);
  }

  @Test
  void aReadOfAWriteThatWasUnderWayAtTheCutIsNoViolation() throws Exception {
    String seenByAnother =
        "{\"process\":2,\"get\":\"k\",\"start\":5,\"end\":6,\"ok\":{\"shard\":0,\"term\":1,\"index\":2,\"entries\":[[\"k\",\"b\",2]]}}\n";
    assertThat(check(PUT + seenByAnother + "{\"process\":1,\"put")).isEqualTo(ExitCode.OK);
    assertThat(check(PUT + seenByAnother)).as("without a cut").isEqualTo(ExitCode.REFUSED);
  }

  @Test
  void halfALineAnywhereElseIsMisuse() throws Exception {
    assertThat(check(PUT + SEEN.substring(0, 30) + "\n")).isEqualTo(ExitCode.USAGE);
    assertThat(check("no history")).isEqualTo(ExitCode.USAGE);
  }
}
