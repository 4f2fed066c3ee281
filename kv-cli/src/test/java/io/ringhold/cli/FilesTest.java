package io.ringhold.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.api.v1.SqlResponse;
import io.ringhold.api.v1.SqlValue;
import io.ringhold.cli.Consoles.Recording;
import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.json.Json;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tables out of a cluster and into it, and the files of `batch` and `put`.
@Tag("slow")
class FilesTest {
  private static final List<String> AWKWARD =
      List.of(
          "'", "\"", ",", ";", "\t", "\n", "\r", " ", "=", "-", "+", "@", "#", "1", "0", ".",
          "true", "null", "[]", "{}", "x'ff'", "ü", "😀", "\ufeff", "\0", "＝", "\\n", ",\n,",
          "\t\n\t", "1,5", "1e5");

  private FakeServer server;

  @BeforeEach
  void serve() throws IOException {
    server = new FakeServer();
  }

  @AfterEach
  void stop() {
    server.close();
  }

  private Recording kv(String stdin, String arguments) {
    Recording recording =
        Consoles.recording(Map.of("RINGHOLD_ENDPOINTS", server.endpoint()), stdin.getBytes(UTF_8));
    new Cli(recording.console()).run(arguments.split(" ", -1));
    return recording;
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "export --format csv",
        "export --format tsv",
        "export --format csv --columns a,n",
        "export --format tsv --columns a,n",
        "scan --json"
      })
  void whatIsWrittenLoadsBackToTheSameBytes(String command) {
    var random = new Random(1);
    var records = new StringBuilder("{\"key_base64\":\"/w==\",\"value\":{\"a\":[1],\"n\":null}}");
    for (int i = 0; i < 2_000; i++) {
      Json text = new Json.Text(awkward(random, 0));
      Json value =
          command.contains("--columns") ? Json.object().with("a", text).with("n", -i) : text;
      String key = awkward(random, 1);
      // Beside columns, a key of several lines can look like several rows, which load refuses.
      key = command.contains("--columns") ? key.replaceAll("[\r\n]", "-") : key;
      records.append(Json.object().with("key", key).with("value", value));
    }
    assertThat(kv(records.toString(), "load - --last-wins").out()).startsWith("loaded 2,001 ");
    String before = kv("", "export").out();
    String written = kv("", command).out();
    server.entries.clear();

    kv(written, "load -");

    assertThat(kv("", "export").out()).isEqualTo(before);
  }

  private static String awkward(Random random, int partsMin) {
    return random
        .ints(random.nextInt(partsMin, 4), 0, AWKWARD.size())
        .mapToObj(AWKWARD::get)
        .collect(Collectors.joining());
  }

  @Test
  void aTableGuardsFormulasAndKeepsTimes() {
    kv("key,value,ttl\n=a,@b,\nc,-5,\nd,-5+1,3600\n", "load -");
    assertThat(kv("", "export --format csv").out())
        .isEqualTo(
            "key,value,expires_at_ms\n'=a,'@b,\nc,-5,\nd,'-5+1,%d\n",
            server.entries.lastEntry().getValue().getExpiresAtMs());
  }

  @ParameterizedTest
  @ValueSource(strings = {"＝", "＋", "－", "＠"})
  void everyTableGuardsFullWidthSigns(String sign) {
    kv("", "put %sk %<sv".formatted(sign));
    assertThat(kv("", "export --format csv").out()).endsWith("'%sk,'%<sv,\n".formatted(sign));

    server.sqlPages = List.of(page("a", sign + "1"));
    String table = kv("", "sql SELECT --format csv").out();
    assertThat(table).contains(",'" + sign + "1,");
    kv(table, "load -");
    assertThat(server.value("a")).asString(UTF_8).contains("\"" + sign + "1\"");
  }

  @Test
  void columnsLoseNothingInSilence() {
    kv("", "put a {\"x\":1,\"y\":2} --ttl 1h");
    assertThat(kv("", "export --format csv --columns x").err())
        .contains("not in the table: expires_at_ms, y");
    kv("", "put b text");
    assertThat(kv("", "export --format csv --columns x").err()).contains("b is not a JSON object");
  }

  private static SqlResponse page(String key, String note) {
    var page = SqlResponse.newBuilder().addAllColumns(List.of("key", "note", "n", "none"));
    page.addRowsBuilder()
        .addValues(SqlValue.newBuilder().setText(key))
        .addValues(SqlValue.newBuilder().setText(note))
        .addValues(SqlValue.newBuilder().setInteger(-1))
        .addValues(SqlValue.getDefaultInstance());
    return page.build();
  }

  @Test
  void thePagesOfAQueryAreOneTableThatLoads() {
    server.sqlPages = List.of(page("1", "=1+1"), page("2", "12"));
    String table = kv("", "sql SELECT --format csv").out();
    assertThat(table).isEqualTo("key,note,n,none\n1,'=1+1,-1,\n2,'12,-1,\n");
    kv(table, "load -");
    assertThat(server.value("1")).asString(UTF_8).isEqualTo("{\"n\":-1,\"note\":\"=1+1\"}");
    assertThat(server.value("2")).asString(UTF_8).isEqualTo("{\"n\":-1,\"note\":\"12\"}");
  }

  @Test
  void parametersKeepTheirOrderAndNoticesStayOutOfTheTable() {
    server.sqlPages = List.of(page("a", "b").toBuilder().addNotices("no row has x").build());
    Recording run =
        kv("", "sql --text 007 SELECT --number -1.50 --text=-a,'b --text= --format csv");
    assertThat(server.lastSql.getParametersList())
        .extracting(one -> one.getText() + "|" + one.getDecimal())
        .containsExactly("007|", "|-1.50", "-a,'b|", "|");
    assertThat(run.out()).hasLineCount(2);
    assertThat(run.err()).contains("no row has x");
    assertThat(kv("", "sql SELECT --number 1,5").err()).contains("such as 1000");
  }

  @Test
  void rowsAreCutOnlyForATerminal() {
    String note = "x".repeat(600);
    server.sqlPages = List.of(page("a", note));
    assertThat(kv("", "sql SELECT").out()).contains(note);
    assertThat(onTerminal("sql", "SELECT", "--wide")).contains(note);
    String cut = onTerminal("sql", "SELECT");
    assertThat(cut).contains("x…  -1  NULL", "--wide");
    assertThat(cut.lines()).allMatch(line -> line.length() <= 80);
  }

  private String onTerminal(String... arguments) {
    Recording recording = Consoles.recording();
    Console plain = recording.console();
    var environment = Map.of("RINGHOLD_ENDPOINTS", server.endpoint(), "COLUMNS", "80");
    new Cli(
            new Console(
                plain.in(), plain.out(), plain.err(), true, false, "kv", plain.home(), environment))
        .run(arguments);
    return recording.out();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"\ufeff%s\r\n", "[\n%s\n]", "{\"operations\":[%s],\"scope\":\"PER_SHARD\"}"})
  void aBatchComesInSeveralForms(String form) {
    kv(form.formatted("{\"put\":\n{\"key\":\"a\",\"value\":\"x\"}}"), "batch -");
    assertThat(server.value("a")).asString(UTF_8).isEqualTo("x");
  }

  @Test
  void aBatchThatIsCutOffOrUnclearAppliesNothing() {
    String begin = "{\"operations\":[{\"put\":{\"key\":\"a\",\"value\":1}}";
    assertThat(kv(begin, "batch -").err()).contains("ends in the middle", "nothing was applied");
    assertThat(kv(begin + "],\"scope\":\"ATOMIC\"}", "batch - --per-shard").err())
        .contains("contradicts");
    assertThat(server.entries).isEmpty();
  }

  @Test
  void putKeepsAByteOrderMarkAndSaysSo() {
    assertThat(kv("\ufeff{}", "put a --file -").err()).contains("byte order mark of UTF-8");
    assertThat(server.value("a")).hasSize(5);
  }

  @Test
  void columnsThatWouldLoadAsWholeValuesAreRefused() {
    assertThat(kv("", "export --format csv --columns value,ttl").err()).contains("not for members");
  }
}
