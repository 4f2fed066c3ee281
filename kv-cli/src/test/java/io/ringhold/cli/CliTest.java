package io.ringhold.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.ringhold.api.admin.v1.Amount;
import io.ringhold.api.admin.v1.StorageStatus;
import io.ringhold.cli.Consoles.Recording;
import io.ringhold.tooling.console.ExitCode;
import io.ringhold.tooling.console.Utf8;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class CliTest {
  @TempDir Path directory;
  private FakeServer server;

  /// What a run of a command left behind.
  private record Run(int exitCode, String out, String err) {}

  @BeforeEach
  void serve() throws IOException {
    server = new FakeServer();
  }

  @AfterEach
  void stop() {
    server.close();
  }

  private Run kv(String... arguments) {
    return kvReading("", arguments);
  }

  private Run kvReading(String stdin, String... arguments) {
    return kvIn(Map.of("RINGHOLD_ENDPOINTS", server.endpoint()), stdin, arguments);
  }

  private Run kvIn(Map<String, String> variables, String stdin, String... arguments) {
    var environment = new HashMap<>(variables);
    environment.put("XDG_STATE_HOME", directory.toString());
    Recording recording = Consoles.recording(environment, stdin.getBytes(UTF_8));
    int exitCode = new Cli(recording.console()).run(arguments);
    assertThat(recording.err()).doesNotContain("\tat ").doesNotContain("Exception");
    return new Run(exitCode, recording.out(), recording.err());
  }

  private void entry(String key, String value) {
    assertThat(kv("put", key, value).exitCode()).isZero();
  }

  @Test
  void whatIsPutCanBeReadAndRemoved() {
    assertThat(kv("put", "schlüssel", "wert 😀"))
        .isEqualTo(new Run(0, "OK version 1 receipt 1:2:1\n", ""));
    assertThat(kv("get", "schlüssel")).isEqualTo(new Run(0, "wert 😀", ""));
    assertThat(kv("del", "schlüssel")).isEqualTo(new Run(0, "OK version 2 receipt 1:2:2\n", ""));
    assertThat(kv("get", "schlüssel")).isEqualTo(new Run(1, "", "kv: not found: schlüssel\n"));
    assertThat(kv("del", "schlüssel").exitCode()).isEqualTo(ExitCode.REFUSED);
  }

  @Test
  void aScriptStopsAtItsFirstFailure() {
    Run run =
        kvIn(
            Map.of(),
            "# two keys\nPUT a {\"n\": 1}\nget a\nget b\nput c 1\n",
            "shell",
            "--endpoints",
            server.endpoint());
    assertThat(run)
        .isEqualTo(
            new Run(
                1,
                "OK version 1 receipt 1:2:1\n{\"n\": 1}\n",
                "kv: not found: b\nkv: stopped at line 4; the lines before it were run\n"));
    assertThat(kvReading("get a\n", "shell", "--json").out()).startsWith("{\"key\":\"a\"");
    assertThat(kvReading("put a -\n").err()).contains("cannot read stdin");
    assertThat(kvReading("DELETE FROM default WHERE key > 'a'\n").err()).contains("no semicolon");
  }

  @Test
  void valuesComeFromFilesAndStdinByteByByte() throws IOException {
    byte[] gzipLike = {0x1f, (byte) 0x8b, 0, '\n', (byte) 0xff};
    Path file = Files.write(directory.resolve("value"), gzipLike);

    assertThat(kv("put", "file", "--file", file.toString()).exitCode()).isZero();
    assertThat(kvReading("from stdin\n", "put", "stdin", "-").exitCode()).isZero();

    assertThat(server.value("file")).isEqualTo(gzipLike);
    assertThat(kv("get", "stdin").out()).isEqualTo("from stdin\n");
  }

  @Test
  void theFenceOfALockCountsOnlyInItsCluster() {
    assertThat(putUnderALockOf("another").err()).contains("another cluster");
    assertThat(putUnderALockOf("id").err()).isEmpty();
  }

  private Run putUnderALockOf(String clusterId) {
    var variables =
        Map.of(
            "RINGHOLD_ENDPOINTS",
            server.endpoint(),
            "RINGHOLD_FENCE",
            "jobs:1",
            "RINGHOLD_FENCE_CLUSTER",
            clusterId);
    return kvIn(variables, "", "put", "a", "1", "--fence", "jobs:1");
  }

  @Test
  void connectToLeadsToNodesWhoseOwnAddressesMeanNothingHere() {
    String node = "node-0.invalid:7400";
    var forwarded =
        Map.of("RINGHOLD_ENDPOINTS", node, "RINGHOLD_CONNECT_TO", node + "=" + server.endpoint());
    assertThat(kvIn(forwarded, "", "put", "a", "1").exitCode()).isZero();
    var deprecated =
        Map.of("RINGHOLD_ENDPOINTS", node, "RINGHOLD_DETOURS", node + "=" + server.endpoint());
    assertThat(kvIn(deprecated, "", "get", "a").out()).isEqualTo("1");

    Run malformed = kvIn(Map.of("RINGHOLD_CONNECT_TO", "node-0.invalid:7400"), "", "get", "a");
    assertThat(malformed.exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(malformed.err()).startsWith("kv: RINGHOLD_CONNECT_TO: 'node-0.invalid:7400' is not");
  }

  @Test
  void jsonIsOneValueALineAndErrorsAreJsonToo() {
    assertThat(kv("put", "a", "1", "--json").out())
        .isEqualTo("{\"version\":1,\"receipt\":{\"shard\":1,\"term\":2,\"index\":1}}\n");
    assertThat(kv("get", "a", "--json").out())
        .isEqualTo(
            "{\"key\":\"a\",\"value\":1,\"version\":1,\"found\":true,\"receipt\":{\"shard\":1,\"term\":2,\"index\":1}}\n");
    assertThat(kv("scan", "--json").out()).isEqualTo("{\"key\":\"a\",\"value\":1,\"version\":1}\n");

    Run missing = kv("put", "a", "--file", "no-such-file", "--json");
    assertThat(missing.exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(missing.err())
        .isEqualTo(
            "{\"error\":{\"exit_code\":2,\"reason\":\"FAILURE\",\"message\":\"no-such-file does not exist\"}}\n");
  }

  @ParameterizedTest
  @CsvSource({
    "FAILED_PRECONDITION, CONDITION_FAILED, 1",
    "INVALID_ARGUMENT, LIMIT_EXCEEDED, 1",
    "UNKNOWN, INDETERMINATE, 4",
  })
  void errorsOfTheServerBecomeExitCodes(Status.Code code, String reason, int exitCode) {
    server.obstacle = _ -> FakeServer.error(code, reason, "because");

    Run run = kv("put", "k", "v", "--timeout", "5s");

    assertThat(run.exitCode()).isEqualTo(exitCode);
    assertThat(run.err()).startsWith("kv: ").hasLineCount(1);
  }

  @Test
  void withoutAServerACommandIsUnavailable() throws IOException {
    int port;
    try (var socket = new ServerSocket(0)) {
      port = socket.getLocalPort();
    }

    Run run = kv("get", "k", "--timeout", "300ms", "--endpoints", "127.0.0.1:" + port);

    assertThat(run.exitCode()).isEqualTo(ExitCode.UNAVAILABLE);
    assertThat(run.err()).startsWith("kv: ").hasLineCount(1);
  }

  /// The time for a request is how long a cluster is waited for, not nobody.
  @ParameterizedTest
  @ValueSource(strings = {"get k", "status", "nodes"})
  @Timeout(60)
  void whereNobodyIsThatIsSaidAtOnce(String command) {
    for (String endpoint : List.of("no-such-host.invalid:7400", "127.0.0.1:1")) {
      Run run = kv((command + " --timeout 60m --endpoints " + endpoint).split(" ", -1));

      assertThat(run.exitCode()).isEqualTo(ExitCode.UNAVAILABLE);
      assertThat(run.err()).startsWith("kv: ").contains(endpoint).hasLineCount(1);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "put",
        "put k",
        "put k v --file f",
        "put k v --if-absent --if-version 3",
        "put k v --if-version x",
        "get k --stale --bounded 5",
        "get k --session 1:2",
        "get k --timeout 0",
        "get k --endpoints nowhere",
        "scan --limit -1",
        "frobnicate",
        "get k --frobnicate",
        "load no-such-file.ndjson",
        "batch no-such-file.ndjson",
        "txn no-such-file.json",
        "scan --snapshot --stale",
        "export --snapshot --bounded 5",
        "count k --snapshot",
        "local ps",
        "local up --nodes 10 --data /tmp/never-made",
      })
  void wrongUseIsSaidInOneLine(String line) {
    Run run = kv(line.split(" ", -1));

    assertThat(run.exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(run.out()).isEmpty();
    assertThat(run.err()).startsWith("kv: ").hasLineCount(1);
  }

  @Test
  void everyCommandHasHelp() {
    assertThat(kv("--help").out()).contains("Exit codes:");
    for (String command :
        "put get del scan batch txn load export status shards where digest health nodes rebalance moves"
            .split(" ", -1)) {
      assertThat(kv(command, "--help").out())
          .as(command)
          .contains("Usage: kv " + command, "--json");
    }
    for (String command :
        List.of(
            "local up",
            "local ps",
            "local stop",
            "local start",
            "local down",
            "local add",
            "local remove",
            "local wipe",
            "local roll",
            "node drain",
            "node undrain",
            "node maintain",
            "node remove",
            "node replace",
            "move cancel",
            "move limit",
            "shard move",
            "shard transfer",
            "keyspace create",
            "keyspace list",
            "keyspace drop",
            "keyspace limits",
            "cluster health")) {
      assertThat(kv((command + " --help").split(" ", -1)).out())
          .contains("Usage: kv " + command, "--json");
    }
  }

  @Test
  void aScanIsCutByAllItsLimits() {
    for (String key : "a b1 b2 b3 c".split(" ", -1)) {
      entry(key, "v");
    }

    assertThat(keys()).containsExactly("a", "b1", "b2", "b3", "c");
    assertThat(keys("--prefix", "b")).containsExactly("b1", "b2", "b3");
    assertThat(keys("--prefix", "b", "--limit", "2")).containsExactly("b1", "b2");
    assertThat(keys("--prefix", "b", "--limit", "2", "--after", "b2")).containsExactly("b3");
    assertThat(keys("--prefix", "b", "--reverse", "--limit", "2")).containsExactly("b3", "b2");
    assertThat(keys("--prefix", "b", "--reverse", "--to", "b2")).containsExactly("b1");
    assertThat(keys("--from", "b2", "--to", "c")).containsExactly("b2", "b3");
    assertThat(keys("--prefix", "b", "--from", "c")).isEmpty();
  }

  private Stream<String> keys(String... options) {
    String[] arguments =
        Stream.concat(Stream.of("scan", "--keys-only"), Arrays.stream(options))
            .toArray(String[]::new);
    Run run = kv(arguments);
    assertThat(run.exitCode()).isZero();
    return run.out().lines();
  }

  @Test
  void aBatchSaysWhichLineIsWrongAndAppliesNothing() {
    Run broken =
        kvReading(
            "{\"put\":{\"key\":\"a\",\"value\":1}}\n{\"put\":{\"key\":\"a\"}}\n", "batch", "-");
    assertThat(broken.exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(broken.err()).startsWith("kv: stdin line 2: ").contains("nothing was applied");
    assertThat(server.entries).isEmpty();

    entry("old", "x");
    Run good =
        kvReading(
            "{\"put\":{\"key\":\"a\",\"value\":1,\"if_absent\":true}}\n\n{\"delete\":{\"key\":\"old\"}}\n",
            "batch",
            "--per-shard",
            "-");
    assertThat(good.exitCode()).isZero();
    assertThat(good.out()).startsWith("OK 2 operations");
    assertThat(keys()).containsExactly("a");
  }

  private static String records(int count) {
    return IntStream.range(0, count)
        .mapToObj(i -> "{\"key\":\"k%05d\",\"value\":{\"n\":%d}}\n".formatted(i, i))
        .collect(Collectors.joining());
  }

  @Test
  void exportIsTheCanonicalFormOfWhatWasLoaded() throws IOException {
    Path file = directory.resolve("export.ndjson.gz");
    assertThat(kvReading(records(2_500), "load", "-").out()).startsWith("loaded 2,500 records in ");

    assertThat(kv("export", file.toString()).exitCode()).isZero();
    server.entries.clear();
    assertThat(kv("load", file.toString()).exitCode()).isZero();

    assertThat(kv("export").out()).isEqualTo(records(2_500));
    assertThat(directory).isDirectoryNotContaining(path -> path.toString().endsWith(".part"));
  }

  @ParameterizedTest
  @CsvSource({
    "--prefix k1, k10 k11",
    "--from k11, k11 k2",
    "--to k11, k0 k10",
    "--prefix k1 --from k11 --to k2, k11",
  })
  void exportTakesTheSameRangesAsScan(String range, String keys) {
    for (String key : List.of("k0", "k10", "k11", "k2")) {
      kv("put", key, "v");
    }
    String records =
        Stream.of(keys.split(" ", -1))
            .map("{\"key\":\"%s\",\"value\":\"v\"}\n"::formatted)
            .collect(Collectors.joining());
    var words = range.split(" ", -1);

    assertThat(kv(with("export", words)).out()).isEqualTo(records);
    assertThat(kv(with("scan", words)).out().lines().map(line -> line.split("\t", -1)[0]))
        .containsExactly(keys.split(" ", -1));
  }

  @Test
  void exportReplacesNeitherAPipeNorALinkNorADirectory() throws Exception {
    kvReading(records(3), "load", "-");
    Path pipe = directory.resolve("pipe");
    assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor()).isZero();
    Path link =
        Files.createSymbolicLink(
            directory.resolve("link"), Files.createFile(directory.resolve("file")));
    Path empty = Files.createDirectory(directory.resolve("empty"));

    try (var reader = new RandomAccessFile(pipe.toFile(), "rw")) {
      assertThat(kv("export", pipe.toString()).exitCode()).isZero();
      assertThat(Files.isRegularFile(pipe)).isFalse();
      assertThat(reader.readLine() + "\n").isEqualTo(records(1));
    }
    assertThat(kv("export", link.toString()).exitCode()).isZero();
    assertThat(link).isSymbolicLink().hasContent(records(3));
    assertThat(kv("export", empty.toString()).err()).contains("it is a directory");
    assertThat(empty).isDirectory();
  }

  private static String[] with(String command, String... options) {
    return Stream.concat(Stream.of(command), Stream.of(options)).toArray(String[]::new);
  }

  @Test
  void ofTwoRecordsWithTheSameKeyTheLaterOneCanWin() {
    String both = "{\"key\":\"k\",\"value\":\"%d\"}\n";
    String lines = IntStream.range(0, 500).mapToObj(both::formatted).collect(Collectors.joining());

    assertThat(kvReading(lines, "load", "-", "--last-wins").out())
        .contains("replaced by a later record: 499");

    assertThat(kv("get", "k").out()).isEqualTo("499");
  }

  @Test
  void aBrokenLineIsNamedAndWhatStandsBeforeItIsStored() {
    Run run = kvReading(records(1_000) + "{\"key\":\"broken\",\n" + records(1), "load", "-");

    assertThat(run.exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(run.err())
        .startsWith("kv: stdin line 1001: not JSON: ")
        .contains("the 1,000 records before it are stored", "safe");
    assertThat(server.entries).hasSize(1_000);
  }

  @Test
  void aRefusedRecordIsNamedAndTheOthersAreStored() {
    byte[] refused = Utf8.bytes("k00500");
    server.obstacle =
        key ->
            Arrays.equals(key, refused)
                ? FakeServer.error(Status.Code.INVALID_ARGUMENT, "LIMIT_EXCEEDED", "too long")
                : null;

    Run run = kvReading(records(800), "load", "-");

    assertThat(run.exitCode()).isEqualTo(ExitCode.REFUSED);
    // Lines of progress may come before it, on a slow machine.
    assertThat(run.err().lines().toList().getLast()).startsWith("kv: stdin line 501 was refused: ");
    assertThat(server.entries).hasSizeGreaterThanOrEqualTo(500).doesNotContainKey(refused);
  }

  @Test
  void loadRetriesForSoLongAndThenGivesUp() {
    server.obstacle = _ -> FakeServer.error(Status.Code.UNAVAILABLE, "NO_LEADER", "no leader");

    Run run = kvReading(records(10), "load", "-", "--retry-for", "200ms");

    assertThat(run.exitCode()).isIn(ExitCode.UNAVAILABLE, ExitCode.INDETERMINATE);
    assertThat(run.err())
        .startsWith("kv: gave up after 0.2 s: ")
        .contains("0 records are stored")
        .hasLineCount(1);
  }

  @Test
  void digestTellsEqualDifferentAndIncompleteApart() throws InterruptedException {
    assertThat(kv("digest").exitCode()).isZero();
    assertThat(kv("digest").out()).endsWith("equal: all replicas of all 2 shards, 14 entries\n");

    server.digest = node -> node;
    assertThat(kv("digest").exitCode()).isEqualTo(ExitCode.REFUSED);
    assertThat(kv("digest").out()).contains("DIFFERENT");

    server.digest = _ -> "same";
    server.stop("node-1");
    Run incomplete = kv("digest");
    assertThat(incomplete.exitCode()).isEqualTo(ExitCode.UNAVAILABLE);
    assertThat(incomplete.out()).contains("on node-1: cannot be asked");
  }

  @Test
  void statusCallsAnEstimateOne() {
    assertThat(kv("status").out()).contains("keys not counted", "node-1");
    var amount = Amount.newBuilder().setKeys(1_234).setBytes(2_048).setAgeMs(12_000);
    server.contents = amount.setAccuracy(Amount.Accuracy.EXACT).build();
    assertThat(kv("status").out()).contains("\n1,234 keys, 2.0 KiB of keys and values\n");
    server.contents = amount.setAccuracy(Amount.Accuracy.ESTIMATE).build();
    assertThat(kv("status").out()).contains("about 1,234 keys", "an estimate, counted 12 s ago");
    assertThat(kv("status", "--json").out()).contains("\"keys\":1234", "\"accuracy\":\"estimate\"");
    server.contents = amount.setAccuracy(Amount.Accuracy.PARTIAL).build();
    assertThat(kv("status").out()).contains("at least 1,234 keys");
  }

  @Test
  void statusShowsTheStorageOfTheNodesThatReportIt() {
    assertThat(kv("status").out()).doesNotContain("CACHE MISSES");
    var busy =
        StorageStatus.newBuilder()
            .setCacheHits(3_000)
            .setCacheMisses(1_000)
            .setDiskWaits(800)
            .setDiskWaitUs(1_200_000)
            .setFlushedBytes(2_048)
            .setCompactedBytes(5_120);
    server.storage = Map.of("node-1", busy.build());
    assertThat(kv("status").out())
        .endsWith(
            """

            SINCE ITS START  CACHE MISSES   DISK WAITS          WRITE AMPLIFICATION
            node-1           25 % of 4,000  800 of 1.5 ms each  3.5 times 2.0 KiB
            """);
    assertThat(kv("status", "--json").out())
        .contains(
            "\"storage\":null",
            "\"cache_hits\":3000,\"cache_misses\":1000,\"disk_waits\":800,\"disk_wait_millis\":1200,",
            "\"write_amplification\":3.50}");

    server.storage = Map.of("node-0", StorageStatus.getDefaultInstance());
    assertThat(kv("status").out()).containsPattern("node-0 +- +- +-\n");
    assertThat(kv("status", "--json").out()).contains("\"write_amplification\":null");
  }

  @Test
  void statusAndShardsShowWhatTheNodesSay() throws InterruptedException {
    assertThat(kv("status").out())
        .startsWith("cluster fake: 2 of 2 nodes ready, 2 of 2 shards have a leader\n");
    assertThat(kv("shards").out().lines().skip(1))
        .allMatch(line -> line.matches("\\d +node-0 +2 +node-0 node-1 +40 +3 .*"));
    assertThat(kv("where", "k").out())
        .matches("shard \\d, leader node-0 \\(127.0.0.1:\\d+\\), replicas node-0 node-1\n");

    server.stop("node-1");

    assertThat(kv("status").out()).contains("1 of 2 nodes ready", "no answer");
    assertThat(kv("shards").out()).contains("node-1?");
  }
}
