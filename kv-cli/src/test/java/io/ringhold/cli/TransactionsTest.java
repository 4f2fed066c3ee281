package io.ringhold.cli;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.TextFormat;
import io.grpc.Status;
import io.ringhold.api.v1.BatchRequest;
import io.ringhold.api.v1.Change;
import io.ringhold.api.v1.Entry;
import io.ringhold.api.v1.SqlResponse;
import io.ringhold.api.v1.TxnRequest;
import io.ringhold.cli.Consoles.Recording;
import io.ringhold.tooling.console.ExitCode;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// `txn`, and `--snapshot` of the commands that read ranges.
@Tag("slow")
class TransactionsTest {
  private static final String PUT = "{\"writes\":[\r\n{\"put\":{\"key\":\"a\",\"value\":\"é\"}}]}";

  @TempDir Path directory;
  private FakeServer server;

  private record Run(int exitCode, String out, String err) {}

  @BeforeEach
  void serve() throws IOException {
    server = new FakeServer();
  }

  @AfterEach
  void stop() {
    server.close();
  }

  private Run kv(String stdin, String... arguments) {
    return kv(stdin.getBytes(UTF_8), arguments);
  }

  private Run kv(byte[] stdin, String... arguments) {
    Recording recording =
        Consoles.recording(Map.of("RINGHOLD_ENDPOINTS", server.endpoint()), stdin);
    int exitCode = new Cli(recording.console()).run(arguments);
    return new Run(exitCode, recording.out(), recording.err());
  }

  @Test
  void everyItemReachesTheNode() throws TextFormat.ParseException {
    String txn =
        """
        {"checks":[{"key":"a","if_version":3}, {"key":"b","if_absent":true,"keyspace":"other"},
                   {"key":"c","if_value":{"y":1, "x":2}}, {"key":"d","if_value_base64":"AAE="},
                   {"key":"lock","if_held":9}],
         "reads":[{"key_base64":"/w=="}],
         "writes":[{"put":{"key":"a","value_base64":"","ttl_ms":5}},
                   {"delete":{"key":"b","keyspace":"other"}}]}
        """;
    String request =
        """
        checks {keyspace: "mine" key: "a" if_version: 3}
        checks {keyspace: "other" key: "b" if_absent: true}
        checks {keyspace: "mine" key: "c" if_value: '{"x":2,"y":1}'}
        checks {keyspace: "mine" key: "d" if_value: "\\000\\001"}
        checks {keyspace: "mine" key: "lock" if_held: 9}
        reads {keyspace: "mine" key: "\\377"}
        writes {keyspace: "mine" key: "a" put: "" ttl_ms: 5}
        writes {keyspace: "other" key: "b" delete: true}
        """;

    assertThat(kv(txn, "txn", "--keyspace", "mine").exitCode()).isZero();

    assertThat(server.lastTxn.toBuilder().clearIdentity().build())
        .isEqualTo(TextFormat.parse(request, TxnRequest.class));
  }

  @Test
  void editsAndRangesReachTheNode() throws TextFormat.ParseException {
    String txn =
        """
        {"checks":[{"key":"{t}a","end":"{t}z","if_count":0},
                   {"key":"{t}b","end_base64":"e3R9/w==","if_count":2,"keyspace":"other"}],
         "writes":[{"increment":{"key":"a","by":-9223372036854775808}},
                   {"increment":{"key":"b","by":0,"ttl_ms":5}},
                   {"expire":{"key":"c","ttl_ms":7}}, {"persist":{"key":"d","keyspace":"other"}}]}
        """;
    String request =
        """
        checks {keyspace: "mine" key: "{t}a" end: "{t}z" if_count: 0}
        checks {keyspace: "other" key: "{t}b" end: "{t}\\377" if_count: 2}
        writes {keyspace: "mine" key: "a" increment: -9223372036854775808}
        writes {keyspace: "mine" key: "b" increment: 0 ttl_ms: 5}
        writes {keyspace: "mine" key: "c" set_ttl: true ttl_ms: 7}
        writes {keyspace: "other" key: "d" set_ttl: true}
        """;

    assertThat(kv(txn, "txn", "--keyspace", "mine").out().lines())
        .startsWith(
            "increment\ta\tversion 1",
            "increment\tb\tversion 2",
            "expire\tc\tversion 3",
            "persist\td\tversion 4");

    assertThat(server.lastTxn.toBuilder().clearIdentity().build())
        .isEqualTo(TextFormat.parse(request, TxnRequest.class));
  }

  @Test
  void theAnswerHasReadsVersionsAndTheId() {
    kv("", "put", "a", "old");
    String txn =
        """
        {"reads":[{"key":"a"},{"key":"b"}],
         "writes":[{"put":{"key":"b","value":1}},{"delete":{"key":"a"}},{"delete":{"key":"c"}}]}
        """;
    String lines =
        """
        get\ta\tversion 1\told
        get\tb\tnot found
        put\tb\tversion 2
        del\ta\tversion 3
        del\tc\tnot found
        OK transaction t1, receipts 1:2:4
        """;
    assertThat(kv(txn, "txn")).isEqualTo(new Run(0, lines, ""));
    assertThat(kv(txn, "txn", "--json").out().replaceAll("\\{\"shard[^}]*}", "R"))
        .isEqualTo(
            """
            {"transaction":"t1","reads":[{"key":"a","found":false,"receipt":R},\
            {"key":"b","value":1,"version":2,"found":true,"receipt":R}],\
            "versions":[5,6,7],"existed":[false,false,false],"receipts":[R]}
            """);
  }

  @ParameterizedTest
  @CsvSource({
    "CONDITION_FAILED, 'the condition of operation 1 does not hold: why'",
    "FENCED, why",
  })
  void aFailedCheckIsNamedWithItsKey(String reason, String message) {
    server.obstacle =
        _ ->
            FakeServer.error(
                Status.Code.FAILED_PRECONDITION, reason, message, Map.of("operation", "1"));
    String txn =
        """
        {"checks":[{"key":"a","if_absent":true},{"key":"b","keyspace":"other","if_held":3}],
         "writes":[{"put":{"key":"a","value":1}}]}
        """;
    String said = "kv: checks[1], if_held of the key b in keyspace other, does not hold: why\n";

    assertThat(kv(txn, "txn")).isEqualTo(new Run(ExitCode.REFUSED, "", said));
    assertThat(kv(txn, "txn", "--json").err()).contains("\"reason\":\"" + reason + "\"");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ''                                                      | contains no transaction
          {"reads":[]}                                            | no checks, reads or writes
          {"reads":[{"key":"a"}                                   | line 1: not JSON
          {"reads":[{"key":"a"}]} {"reads":[]}                    | a file is one transaction
          {"put":{"key":"a","value":1}}                           | use kv batch
          {"increment":{"key":"a","by":1}}                        | use kv batch
          {"check":[]}                                            | unknown member "check"
          {"reads":{"key":"a"}}                                   | "reads" is not an array
          {"reads":[{"key":"a"},"b"]}                             | reads[1]: it is not a JSON object
          {"reads":[{"key":"a","value":1}]}                       | reads[0]: unknown member "value"
          {"reads":[{"key":"a","keyspace":""}]}                   | "keyspace" is not a name
          {"checks":[{"key":"a"}]}                                | exactly one of
          {"checks":[{"key":"a","if_absent":true,"if_held":1}]}   | exactly one of
          {"checks":[{"key":"a","if_absent":false}]}              | must be true
          {"checks":[{"key":"a","if_version":-1}]}                | not a whole number
          {"checks":[{"key":"a","if_value_base64":"?"}]}          | not base64
          {"writes":[{"delete":{"key":"a"},"keyspace":"b"}]}      | all other members inside
          {"writes":[{"delete":{"key":"a","if_version":1}}]}      | move it to "checks"
          {"writes":[{"put":{"key":"a","value":1,"ttl":5}}]}      | writes[0]: unknown member "ttl"
          {"checks":[{"key":"a","end":"b","if_count":-1}]}        | not a number of keys
          {"checks":[{"key":"a","if_count":1}]}                   | "end"
          {"writes":[{"increment":{"key":"a","by":1.5}}]}         | "by" is not a whole number
          {"writes":[{"expire":{"key":"a"}}]}                     | "ttl_ms" is not a whole number
          {"writes":[{"persist":{"key":"a","ttl_ms":5}}]}         | unknown member "ttl_ms"
          """)
  void aMalformedTransactionIsNotSent(String txn, String why) {
    Run run = kv(txn, "txn");

    assertThat(run.exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(run.err()).startsWith("kv: stdin").contains(why, "nothing was applied");
    assertThat(server.lastTxn).isEqualTo(TxnRequest.getDefaultInstance());
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void aFileOfWindowsIsRead(String charset) {
    kv(("\ufeff" + PUT).getBytes(Charset.forName(charset)), "txn");
    assertThat(server.value("a")).asString(UTF_8).isEqualTo("é");
  }

  @Test
  void anotherEncodingMustBeNamed() {
    assertThat(kv(PUT.getBytes(ISO_8859_1), "txn").err()).contains("line 2", "--encoding");
    kv(PUT.getBytes(ISO_8859_1), "txn", "--encoding", "ISO-8859-1");
    assertThat(server.value("a")).asString(UTF_8).isEqualTo("é");
  }

  @Test
  void theEditsOfABatchReachTheNode() throws TextFormat.ParseException {
    String batch =
        """
        {"increment":{"key":"a","by":-2,"ttl_ms":5,"if_absent":true}}
        {"expire":{"key":"b","ttl_ms":7,"if_version":3}}
        {"persist":{"key_base64":"Yw=="}}
        """;
    String request =
        """
        operations {edit {key: "a" increment {by: -2 ttl_ms: 5} condition {if_absent: true}}}
        operations {edit {key: "b" ttl_ms: 7 condition {if_version: 3}}}
        operations {edit {key: "c" ttl_ms: 0 condition {}}}
        """;

    assertThat(kv(batch, "batch", "-").out()).startsWith("OK 3 operations");

    assertThat(server.lastBatch.getOperationsList())
        .isEqualTo(TextFormat.parse(request, BatchRequest.class).getOperationsList());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {"increment":{"key":"a"}}                               | "by" is not a whole number
          {"expire":{"key":"a"}}                                  | "ttl_ms" is not a whole number
          {"expire":{"key":"a","ttl_ms":5,"if_absent":true}}      | unknown member "if_absent"
          {"persist":{"key":"a","ttl_ms":5}}                      | unknown member "ttl_ms"
          """)
  void aBatchWithAMalformedEditIsNotSent(String batch, String why) {
    Run run = kv(batch, "batch", "-");

    assertThat(run.exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(run.err()).contains(why, "nothing was applied");
    assertThat(server.lastBatch).isEqualTo(BatchRequest.getDefaultInstance());
  }

  @Test
  void batchPointsToTxn() {
    assertThat(kv(PUT, "batch", "-").err()).contains("use kv txn");
  }

  @Test
  void theShellRunsAFileInItsKeyspace() throws IOException {
    Path file = Files.writeString(directory.resolve("txn.json"), PUT);
    assertThat(kv("use mine\ntxn '" + file + "'\n", "shell").exitCode()).isZero();
    assertThat(server.lastTxn.getWrites(0).getKeyspace()).isEqualTo("mine");
    assertThat(kv("txn\n", "shell").err()).contains("cannot read stdin");
  }

  @Test
  void aWatchNamesTheTransactionOfAChange() {
    var change = Change.newBuilder().setKey(copyFromUtf8("a")).setVersion(1);
    server.changes = List.of(change.build(), change.setVersion(2).setTransaction("t1").build());

    assertThat(kv("", "watch", "--json").out().lines().filter(line -> line.contains("\"key\"")))
        .satisfiesExactly(
            plain -> assertThat(plain).doesNotContain("transaction"),
            inOne -> assertThat(inOne).contains("\"transaction\":\"t1\""));
  }

  @ParameterizedTest
  @ValueSource(strings = {"scan", "scan,--keys-only", "export", "count", "sql,SELECT key FROM t"})
  void aSnapshotIsGivenOrRefused(String command) {
    kv("", "put", "a", "1");
    server.sqlPages = List.of(SqlResponse.newBuilder().addColumns("key").build());
    String[] arguments = (command + ",--json,--snapshot").split(",", -1);

    Run given = kv("", arguments);
    Run usual = kv("", (command + ",--json").split(",", -1));
    server.ignoresSnapshots = true;
    Run ignored = kv("", arguments);

    assertThat(given.exitCode()).isZero();
    assertThat(given.out()).isEqualTo(usual.out());
    assertThat(ignored.exitCode()).isEqualTo(ExitCode.REFUSED);
    assertThat(ignored.err()).contains("SNAPSHOT_UNSUPPORTED");
  }

  @Test
  void onlyASelectTakesASnapshot() {
    Run run = kv("", "sql", "DELETE FROM t", "--snapshot");

    assertThat(run.exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(run.err()).contains("only a SELECT");
    assertThat(server.lastSql.getStatement()).isEmpty();
  }

  @Test
  void anExportWhoseSnapshotEndsLeavesItsFileAsItWas() throws IOException {
    endSnapshotsHalfway();
    Path file = Files.writeString(directory.resolve("all"), "old");

    Run run = kv("", "export", "--snapshot", file.toString());

    assertThat(run.exitCode()).isEqualTo(ExitCode.REFUSED);
    assertThat(run.err()).contains("the snapshot has ended");
    assertThat(file).hasContent("old");
    assertThat(directory.toFile().list()).containsExactly("all");
  }

  @ParameterizedTest
  @ValueSource(strings = {"export --snapshot", "export --snapshot --format csv"})
  void onStdoutItDoesNotPassForComplete(String command) {
    endSnapshotsHalfway();

    Run run = kv("", command.split(" ", -1));

    assertThat(run.exitCode()).isEqualTo(ExitCode.REFUSED);
    assertThat(run.out().lines().toList().getLast()).contains("INCOMPLETE");
    assertThat(kv(run.out(), "load", "-").exitCode()).isEqualTo(ExitCode.USAGE);
  }

  private void endSnapshotsHalfway() {
    server.endsSnapshots = true;
    for (int i = 0; i < 1_001; i++) {
      var key = copyFromUtf8("k" + i);
      server.entries.put(key.toByteArray(), Entry.newBuilder().setKey(key).setValue(key).build());
    }
  }
}
