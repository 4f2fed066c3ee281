package io.ringhold.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import java.io.IOException;
import java.nio.charset.Charset;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Commands as people type them, as arguments and in the shell.
@Tag("slow")
class TypingTest {
  @AutoClose private final FakeServer server;

  private record Run(int exitCode, String out, String err) {}

  TypingTest() throws IOException {
    server = new FakeServer();
  }

  private Run kv(byte[] stdin, String... arguments) {
    var recording = Consoles.recording(Map.of("RINGHOLD_ENDPOINTS", server.endpoint()), stdin);
    int exitCode = new Cli(recording.console()).run(arguments);
    assertThat(recording.err()).doesNotContain("Exception");
    return new Run(exitCode, recording.out(), recording.err());
  }

  private Run kv(String line) {
    return kv(new byte[0], line.replace("NODE", server.endpoint()).split(" ", -1));
  }

  private Run shell(String script) {
    return kv(script.getBytes(UTF_8));
  }

  @ParameterizedTest
  @CsvSource({
    "put greeting again --if-absent, 7, 'exists, at version 7'",
    "put greeting again --if-version 3, 7, 'is at version 7, not 3'",
    "put greeting again --if-version 3, 0, does not exist"
  })
  void aFailedConditionNamesItsKey(String line, String version, String state) {
    var facts = Map.of("operation", "0", "current_version", version);
    server.obstacle =
        _ -> FakeServer.error(Status.Code.FAILED_PRECONDITION, "CONDITION_FAILED", "no", facts);
    assertThat(kv(line))
        .isEqualTo(new Run(1, "", "kv: greeting " + state + "; nothing was changed\n"));
    assertThat(kv(line + " --json").err()).contains("\"reason\":\"CONDITION_FAILED\"");
  }

  @Test
  void theHelpGroupsTheCommands() {
    assertThat(kv("--help").out())
        .containsSubsequence("keys:\n  put ", "Look at the cluster", "\n  status ")
        .contains("\nOther commands:\n  completion ");
  }

  @Test
  void optionsMayComeBeforeTheCommand() {
    assertThat(kv("--endpoints http://NODE/ --timeout=1min put -- a --json").out())
        .startsWith("OK");
    assertThat(kv("--keyspace put get a --bounded 2s")).isEqualTo(new Run(0, "--json", ""));
    assertThat(kv("--json scan --limit 1,000").out()).startsWith("{\"key\":\"a\"");
    assertThat(kv("--json keyspace --endpoints NODE list")).isEqualTo(kv("keyspace list --json"));
    assertThat(kv("--help get")).isEqualTo(kv("get --help"));
    assertThat(kv("get a".getBytes(UTF_8), "--json", "--keyspace", "default").out())
        .startsWith("{");
  }

  @ParameterizedTest
  @CsvSource({
    "--timeout 1s nope, there is no command 'nope'",
    "keyspace nope, there is no command 'nope'",
    "--if-absent put a 1, --if-absent needs a command before it",
    "--endpoints, Missing required parameter",
    "put a 1 --endpoints https://NODE, needs --cacert",
    "put a 1 --ttl 1M, two ways",
    "get a --r 3000M, too large",
    "user limit ada --bytes 1x, not a size",
    "put a 1 --ttl 1s --keep-ttl, either --ttl or --keep-ttl",
    "ttl a 1s --clear, either a TIME or --clear",
    "ttl a 0, not a duration above 0",
    "backup create target/unused --keep-for 30, 1h or more",
    "ttl a --if-version 1, needs a TIME",
    "count a --prefix a, either keys or a range",
    "completion fish, bash and zsh"
  })
  void aMistakeIsNamedAndChangesNothing(String line, String message) {
    Run run = kv(line);
    assertThat(run.err()).contains(message);
    assertThat(run.exitCode()).isEqualTo(2);
    assertThat(server.entries).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "del",
        "del --prefix ",
        "del --prefix=",
        "del --from a --to ",
        "del --prefix --dry-run",
        "del a --prefix b",
        "del a --all",
        "del --all --prefix b",
        "del a --dry-run",
        "del a b --if-version 9",
        "del --prefix a --if-absent"
      })
  void aDoubtfulDeletionDeletesNothing(String line) {
    kv("put a 1");
    assertThat(kv(line).exitCode()).isEqualTo(2);
    assertThat(server.entries).hasSize(1);
  }

  @Test
  void aPrefixIsLiteral() {
    shell("put s_1 a\nput s_2 b\nput sX c\nput s` d");
    assertThat(kv("del --prefix s*").err()).contains("taken literally");
    assertThat(kv("del --prefix s_ --dry-run").out()).isEqualTo("s_1\ns_2\nwould delete 2 keys\n");
    assertThat(kv("del --prefix s_ --json").out()).startsWith("{\"deleted\":2,");
    assertThat(kv("scan --keys-only").out()).isEqualTo("sX\ns`\n");
    assertThat(shell("del --all\nDBSIZE").out()).startsWith("deleted 2 keys").endsWith("\n0\n");
  }

  @Test
  void aDeletionThatStopsSaysHowFarItCame() {
    String rows = IntStream.rangeClosed(1000, 2000).mapToObj(n -> n + ",x\n").collect(joining());
    kv(("key,value\n" + rows).getBytes(UTF_8), "load", "-");
    server.obstacle =
        key ->
            key[0] == '2'
                ? FakeServer.error(Status.Code.PERMISSION_DENIED, "PERMISSION_DENIED", "not yours")
                : null;
    Run run = kv("del --all");
    assertThat(run.err()).contains("1000 keys", "again", "not yours");
    assertThat(run.exitCode()).isEqualTo(4);
  }

  @Test
  void aMissingKeyDoesNotKeepTheOthersFromTheirTurn() {
    shell("put a 1\nput b 2");
    assertThat(shell("MGET b a\nEXISTS a x b").out()).isEqualTo("b\t2\na\t1\n2\n");
    assertThat(kv("get b x a")).isEqualTo(new Run(1, "b\t2\na\t1\n", "kv: not found: x\n"));
    assertThat(kv("del a a x b")).isEqualTo(new Run(1, "deleted 2 keys\n", "kv: not found: x\n"));
  }

  @Test
  void theVersionIsAnOptionAndACommand() {
    assertThat(kv("--version").out()).startsWith("kv ").isEqualTo(kv("version").out());
    assertThat(kv("--json --version").out()).startsWith("{\"version\":");
  }

  @ParameterizedTest
  @CsvSource({
    "keys, keyspace",
    "--timeout 1s keyspace cr, create",
    "put a --tt, --ttl",
    "--cacert ge, ''"
  })
  void bashCompletes(String typed, String offered) throws IOException {
    String tab =
        "COMP_WORDS=(kv %s); COMP_CWORD=$((${#COMP_WORDS[@]} - 1)); _kv; echo \"${COMPREPLY[*]}\""
            .formatted(typed);
    var bash = new ProcessBuilder("bash", "-c", kv("completion bash").out() + tab);
    assertThat(bash.start().getInputStream()).asString(UTF_8).isEqualTo(offered + "\n");
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void aScriptMayHaveAByteOrderMark(String charset) {
    for (String mark : List.of("\ufeff", "")) {
      assertThat(kv((mark + "put é 🐀\r\nget é\r\n").getBytes(Charset.forName(charset))).out())
          .endsWith("\n🐀\n");
    }
  }

  @Test
  void aScriptRunsUpToItsFirstWrongByte() {
    assertThat(kv("put a 1\nput b é\n".getBytes(Charset.forName("windows-1252"))).err())
        .contains("line 2 is not UTF-8");
    assertThat(server.entries).hasSize(1);
  }

  @Test
  void backslashesStayUnlessAQuoteIsEscaped() {
    shell(
        """
        put said "say \\"hi\\"\\n"
        put "C:\\temp\\" "C:\\new"
        SET redis "a\\nb"
        """);
    assertThat(server.value("said")).asString(UTF_8).isEqualTo("say \"hi\"\n");
    assertThat(server.value("C:\\temp\\")).asString(UTF_8).isEqualTo("C:\\new");
    assertThat(server.value("redis")).asString(UTF_8).isEqualTo("a\nb");
    assertThat(shell("SET a \"\\xff\"").err()).contains("not a JSON string");
  }

  @Test
  void aSemicolonEndsACommandUnlessItCanBeData() {
    assertThat(
            shell(
                    "use default;\nput a '1';\nput b 2 ;\nput c '3;'\nscan --limit 5;\nkeyspace list;\nquit;")
                .err())
        .isEmpty();
    assertThat(shell("put d 4;").err()).contains("part of the last word");
    assertThat(kv("scan").out()).isEqualTo("a\t1\nb\t2\nc\t3;\nd\t4;\n");
  }

  @Test
  void theShellKnowsTheWordsOfRedis() {
    assertThat(shell("SET a_1 -x EX 60\nset ab 2\nGET a_1\nKEYS a_*\nKEYS *;").out())
        .endsWith("\n-x\na_1\na_1\nab\n");
    assertThat(shell("MSET a 1 b 2").err()).contains("use batch");
    assertThat(shell("SCAN 0 MATCH a*").err()).contains("--prefix");
    assertThat(shell("help TTL").out()).containsIgnoringCase("ttl");
  }

  @Test
  void aScriptMayUseAKeyspaceBeforeItCreatesIt() {
    assertThat(shell("use later\nkeyspace create later").exitCode()).isZero();
  }

  @Test
  void theNetworkThreadsCanBeFoundAtExit() {
    kv("get a");
    assertThat(NetworkThreads.find()).isPresent();
  }

  @Test
  void getFindsTheKeyThatSetWrote() {
    assertThat(shell("SET \"a\\\\b\" found\nGET \"a\\\\b\"").out()).endsWith("found\n");
  }

  @Test
  void aSemicolonIsNotOneMoreKey() {
    assertThat(shell("put ';' 1\nput a 2\ndel a ;\ncount ;\nget ;").out()).endsWith("\n1\n1\n");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"del a; get b", "del a # keep b", "del a -- keep b", "UNLINK a --keyspace b"})
  void theRestOfALineIsNotDeletedAsKeys(String line) {
    kv("put b kept");
    assertThat(shell(line).err()).contains("nothing was deleted");
    assertThat(kv("get b").out()).contains("kept");
  }
}
