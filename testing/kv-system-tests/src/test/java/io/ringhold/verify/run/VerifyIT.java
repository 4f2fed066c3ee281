package io.ringhold.verify.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.fixtures.Seeds;
import io.ringhold.fixtures.Soak;
import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.ExitCode;
import io.ringhold.tooling.json.Json;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// Short runs of `kv verify`. What the long ones are for is not shown here, only that they work.
class VerifyIT {
  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final ByteArrayOutputStream progress = new ByteArrayOutputStream();

  @Test
  void killsUnderLoadEndOk() throws Exception {
    String minutes = Soak.or("0.3", "0.5");
    verify(ExitCode.OK, load("--nemesis", "kill", "--restores", "2", "--minutes", minutes));
    assertThat(out.toString(StandardCharsets.UTF_8))
        .contains("\"verdict\":\"OK\"", "\"kill\":", "\"replica_differences\":[]")
        .contains("\"restores\":2")
        .doesNotContain("\"wrote_across_shards\":0");
    assertThat(directory.resolve("report.html"))
        .content()
        .containsPattern("<title>(leader|any|all): node-");
    assertThat(directory.resolve("faults.jsonl"))
        .content()
        .as("the kill that is under way at the end of the faults is not broken off")
        .doesNotContain("\"failed\"");
    Path history = directory.resolve("history.jsonl");
    assertThat(Main.run(console(), "--check", history.toString())).isEqualTo(ExitCode.OK);
  }

  /// The negative control: reads that ask for less than they are judged by.
  @Test
  void readsThatAreNotConfirmedAreCaught() throws Exception {
    verify(
        ExitCode.REFUSED,
        load("--stale-reads", "--nemesis", "pause", "--minutes", Soak.or("0.15", "0.5")));
    assertThat(out.toString(StandardCharsets.UTF_8))
        .contains("\"verdict\":\"VIOLATED\"", "\"linearizability\":");
  }

  @Test
  void aRunWithTooLittleLoadIsVoidEvenAfterItsOvertime() throws Exception {
    String size =
        Soak.or(
            "--nodes 1 --shards 1 --clients 32 --rate 5 --minutes 0.1", "--rate 20 --minutes 0.2");
    verify(ExitCode.UNAVAILABLE, List.of(("--nemesis none " + size).split(" ")));
    assertThat(progress.toString(StandardCharsets.UTF_8)).contains("overtime without faults");
    assertThat(out.toString(StandardCharsets.UTF_8))
        .contains("\"verdict\":\"VOID\"", "operations per second and client");
  }

  /// 32 clients are the fewest that have all workloads at once. Their rate leaves two processors
  /// room for a node that starts.
  private static List<String> load(String... arguments) {
    var all = new ArrayList<>(List.of(arguments));
    if (!Soak.isOn()) {
      all.addAll(List.of("--shards", "2", "--clients", "32", "--rate", "640"));
    }
    return all;
  }

  private void verify(int expectedExitCode, List<String> arguments) throws Exception {
    var all = new ArrayList<>(arguments);
    all.addAll(
        List.of(
            "--json",
            "--seed",
            Long.toString(Seeds.next("VerifyIT") & 0xffff),
            "--out",
            directory.toString()));
    int exitCode;
    try {
      exitCode = Main.run(console(), all.toArray(String[]::new));
    } finally {
      // The report of a failed test needs this output, also after a timeout.
      System.out.println(
          progress.toString(StandardCharsets.UTF_8) + out.toString(StandardCharsets.UTF_8));
    }
    // The summary begins with the verdict and its reasons, so a shortened message still has them.
    assertThat(exitCode).as("%s", out.toString(StandardCharsets.UTF_8)).isEqualTo(expectedExitCode);
    assertThat(Json.parse(Files.readString(directory.resolve("summary.json")).strip()))
        .isInstanceOf(Json.Struct.class);
  }

  private Console console() {
    out.reset();
    return new Console(
        InputStream.nullInputStream(),
        out,
        new PrintStream(progress, true, StandardCharsets.UTF_8),
        false,
        false,
        "kv",
        Path.of(System.getProperty("ringhold.home", "../..")),
        Map.of());
  }
}
