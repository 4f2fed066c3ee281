package io.ringhold.server.protocols;

import static io.ringhold.server.protocols.Node.INSIDE;
import static io.ringhold.server.protocols.Node.await;
import static io.ringhold.server.protocols.Node.sql;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quarkus.test.junit.QuarkusTest;
import io.ringhold.client.KvException;
import io.ringhold.client.SqlResult;
import io.vertx.core.json.JsonObject;
import java.math.BigDecimal;
import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.StringJoiner;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The HTTP API, and SQL over it.
@QuarkusTest
class HttpTest extends OnSecureNode {
  private static final String LARGEST_VALUE =
      IntStream.range(0, 1 << 20)
          .mapToObj(i -> Character.toString(i % 256))
          .collect(Collectors.joining());
  private static final String HOST = "Host: localhost";
  private static final List<String> PREFIXES = List.of(INSIDE, "stock:");

  @AfterEach
  void theNodeHoldsNoMemoryAndHasLoggedNoValue() {
    await()
        .untilAsserted(() ->
            assertThat(node.management("/q/metrics").body())
                .containsPattern("(?m)^ringhold_calls_memory_bytes\\S* 0\\.0$"));
    assertThat(log.lines()).noneMatch(line -> line.contains("\tat ") || line.contains("CANARY"));
  }

  private String expect(int status, String line, String... headers) throws Exception {
    var reply = node.send("boss", line, headers);
    assertThat(reply.statusCode()).as("%.80s: %.300s", line, reply.body()).isEqualTo(status);
    return reply.body();
  }

  @Test
  void keysAndValuesAreBytes() throws Exception {
    expect(200, "PUT kv/a//../+%ff " + LARGEST_VALUE);

    // A failure shall not print two MiB.
    assertThat(expect(200, "GET kv/?key=a//../%2b%ff").equals(LARGEST_VALUE)).isTrue();
  }

  @Test
  void aValueAboveTheLimitIsRefused() throws Exception {
    assertRefused("large", 413, "PUT kv/large 1" + LARGEST_VALUE);
    assertRefused("large", 413, "PUT kv/large " + LARGEST_VALUE.repeat(6));
  }

  @Test
  void aValueThatTheCallerHasIsNotSentAgain() throws Exception {
    expect(200, "PUT kv/cached one");

    expect(304, "GET kv/cached", "If-None-Match", tag("cached"));
  }

  @Test
  void aReadObeysItsConditions() throws Exception {
    expect(200, "PUT kv/conditional one");
    String tag = tag("conditional");

    expect(200, "GET kv/conditional", "If-Match", "\"0\", " + tag);
    expect(412, "GET kv/conditional", "If-Match", "\"0\"");
    expect(304, "GET kv/conditional", "If-None-Match", "*");
    expect(304, "GET kv/conditional", "If-None-Match", "W/" + tag);
    expect(200, "GET kv/conditional", "If-None-Match", "\"0\"");
    expect(400, "GET kv/conditional", "If-None-Match", "7");
  }

  @Test
  void onlyTheTypeOfJsonMakesABodyJson() throws Exception {
    expect(200, "PUT kv/lines {}\n{}\n", "Content-Type", "application/jsonl");

    assertThat(expect(200, "GET kv/lines")).isEqualTo("{}\n{}\n");
  }

  @Test
  void ifNoneMatchRefusesAKeyThatExists() throws Exception {
    assertRefused("taken", 412, "PUT kv/taken no", "If-None-Match", "*");
  }

  @Test
  void ifMatchLetsOnlyTheCurrentVersionWrite() throws Exception {
    expect(200, "PUT kv/tagged one");
    String tag = tag("tagged");

    expect(200, "PUT kv/tagged two", "If-Match", tag);
    expect(412, "DELETE kv/tagged", "If-Match", tag);

    assertThat(expect(200, "GET kv/tagged")).isEqualTo("two");
  }

  private String tag(String key) throws Exception {
    return node.send("boss", "GET kv/" + key).headers().firstValue("ETag").orElseThrow();
  }

  @Test
  void aRetryGetsTheFirstAnswerAndIsNotAppliedAgain() throws Exception {
    String first = expect(200, "PUT kv/retried one", "Idempotency-Key", "once");
    expect(200, "PUT kv/retried two");

    assertThat(expect(200, "PUT kv/retried one", "Idempotency-Key", "once")).isEqualTo(first);
    assertThat(expect(200, "GET kv/retried")).isEqualTo("two");
  }

  @Test
  void aRangeComesAsAStream() throws Exception {
    fill("streamed");

    assertThat(
            expect(
                200, "GET kv/range?keyspace=streamed&prefix=r", "Accept", "application/x-ndjson"))
        .hasLineCount(1_002)
        .startsWith("{\"key\":\"r000\",\"value\":[1.50]");
  }

  @Test
  void aCursorLeadsFromTheLongestKeyToTheLastPage() throws Exception {
    fill("paged");

    assertThat(secondPage("GET kv/range?keyspace=paged&from=rr&limit=1"))
        .contains("\"rs\"")
        .doesNotContain("cursor");
  }

  @Test
  void aCursorContinuesAReverseRange() throws Exception {
    fill("reversed");

    assertThat(secondPage("GET kv/range?keyspace=reversed&prefix=r0&to=r050&reverse=true&limit=1"))
        .contains("r048");
  }

  /// Creates a keyspace with `r000` to `r999`, the longest key that there can be, and `rs`.
  private void fill(String keyspace) throws Exception {
    node.keyspace(keyspace);
    expect(
        200,
        "POST kv/batch?keyspace=%s {\"scope\":\"PER_SHARD\",\"operations\":[%s]}"
            .formatted(
                keyspace,
                IntStream.range(0, 1_000)
                    .mapToObj("{\"put\":{\"key\":\"r%03d\",\"value\":[1.50]}}"::formatted)
                    .collect(Collectors.joining(","))));
    expect(200, "PUT kv/" + "r".repeat(4_096) + "?keyspace=" + keyspace);
    expect(200, "PUT kv/rs?keyspace=" + keyspace);
  }

  private String secondPage(String line) throws Exception {
    return expect(200, line + "&cursor=" + expect(200, line).split("\"", 5)[3]);
  }

  @Test
  void aBodyThatIsNotTheJsonItClaimsToBeIsRefused() throws Exception {
    assertRefused("k", 400, "PUT kv/k {CANARY", "Content-Type", "application/json");
  }

  @Test
  void aMisspelledParameterIsRefused() throws Exception {
    assertRefused("k", 400, "PUT kv/k?keyspac=other x");
  }

  @Test
  void anEmptyConditionIsRefused() throws Exception {
    assertRefused("k", 400, "PUT kv/k x", "If-Match", "");
  }

  @Test
  void aPageOfAnotherSiteIsRefused() throws Exception {
    assertRefused("k", 403, "PUT kv/k x", "Origin", "https://other.example");
  }

  @Test
  void aPageBehindAProxyThatReplacesTheHostIsToldWhatToSet() throws Exception {
    assertThat(expect(403, "PUT kv/k x", "Origin", "http://store.example:8080"))
        .contains("http://store.example:8080", "proxy_set_header Host $http_host");
  }

  @Test
  void anUnknownKeyspaceIsRefused() throws Exception {
    assertRefused("k", 404, "PUT kv/k?keyspace=none x");
  }

  @Test
  void aMethodThatThePathLacksIsRefused() throws Exception {
    assertRefused("k", 405, "GET sql");
  }

  @Test
  void aPatchOfAValueThatIsNoJsonIsRefused() throws Exception {
    assertRefused("k", 409, "PATCH kv/k {}");
  }

  @Test
  void aSecondStatementInOneRequestIsRefused() throws Exception {
    assertRefused(
        "k", 400, sql("SELECT * FROM default WHERE key = ''; DELETE FROM default WHERE TRUE"));
  }

  private void assertRefused(String key, int status, String line, String... headers)
      throws Exception {
    expect(200, "PUT kv/" + key + " before");
    expect(status, line, headers);
    assertThat(expect(200, "GET kv/" + key)).isEqualTo("before");
  }

  @Test
  void aStatementThatStopsHalfwaySaysSoAndIsNotRetried() throws Exception {
    expect(200, "PUT kv/k before");
    String tooManyToBeAtomic = "INSERT INTO default VALUES ('k', 1)" + rows(1_000);

    assertThatThrownBy(() -> node.admin.sql(tooManyToBeAtomic, ""))
        .as("not retried, which would give KEY_EXISTS")
        .isInstanceOfSatisfying(
            KvException.class, e -> assertThat(e.metadata()).containsEntry("changed", "99"));

    assertThat(expect(200, "GET kv/k")).isEqualTo("before");
  }

  private static String rows(int count) {
    return IntStream.range(0, count)
        .mapToObj(", ('halfway/%d', 1)"::formatted)
        .collect(Collectors.joining());
  }

  @Test
  void theSchemeOfALoginIgnoresCase() throws Exception {
    assertThat(
            node.send("", "GET health", "Authorization", "basic  " + Node.basic("boss"))
                .statusCode())
        .isEqualTo(200);
    assertThat(node.send("", "GET health", "Authorization", "bearer a.b.c").body())
        .contains("the token was refused");
  }

  @Test
  void concurrentChangesOfOneValueAllCountAndKeepItsExpiry() throws Exception {
    expect(200, "PUT kv/shared?ttl=1h {\"n\": 0}");
    List<Callable<String>> changes = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      String patch = "PATCH kv/shared {\"m%d\": 1}".formatted(i);
      changes.add(() -> expect(200, patch));
      changes.add(() -> expect(200, sql("UPDATE default SET n = n + 1 WHERE key = 'shared'")));
    }

    try (var threads = Executors.newFixedThreadPool(4)) {
      for (var change : threads.invokeAll(changes)) {
        change.get();
      }
    }

    assertThat(expect(200, "GET kv/shared?pointer=/n")).isEqualTo("20");
    var whole = node.send("boss", "GET kv/shared");
    assertThat(whole.body().split(",", -1)).hasSize(21);
    assertThat(whole.headers().firstValue("Ringhold-Expires-At-Ms")).isPresent();
  }

  @Test
  void aPutNeedsThePermissionToWriteItsKey() throws Exception {
    for (String key : PREFIXES) {
      assertOpenTo(
          key.equals(INSIDE) ? "writer editor boss" : "boss",
          "PUT kv/" + key + " {}",
          "POST kv/batch {\"operations\":[{\"put\":{\"key\":\"%s\",\"value\":{}}}]}"
              .formatted(key));
    }
  }

  @Test
  void aReadNeedsThePermissionToReadItsKeys() throws Exception {
    for (String key : PREFIXES) {
      expect(200, "PUT kv/" + key + " {}");
      assertOpenTo(
          key.equals(INSIDE) ? "reader editor boss" : "boss",
          "GET kv/" + key,
          "GET kv/range?prefix=" + key,
          "GET tree?prefix=" + key,
          "GET tree/size?prefix=" + key,
          sql("SELECT * FROM default WHERE key = '%s'".formatted(key)));
    }
    assertOpenTo("boss", "GET kv/range");
  }

  @Test
  void aChangeThatTellsWhatIsThereNeedsBothPermissions() throws Exception {
    for (String key : PREFIXES) {
      expect(200, "PUT kv/" + key + " {}");
      assertOpenTo(
          key.equals(INSIDE) ? "editor boss" : "boss",
          "PATCH kv/" + key + " {}",
          sql("UPDATE default SET n = 1 WHERE key = '%s'".formatted(key)),
          "DELETE kv/" + key);
    }
  }

  @Test
  void onlyObserversAndAdministratorsSeeTheCluster() throws Exception {
    assertOpenTo("observer boss", "GET stats", "GET health", "GET cluster", "GET keyspaces");
    assertOpenTo("observer boss", "GET contents", "GET stats?timeline=true&events=true");
    assertOpenTo("boss", "GET locks", "GET access");
  }

  @Test
  void onlyAdministratorsChangeTheClusterAndThatIsLogged() throws Exception {
    assertOpenTo(
        "boss", "PUT keyspaces/k", "DELETE keyspaces/k", "PUT drains/none", "DELETE drains/none");

    assertThat(log.lines())
        .anyMatch(line -> line.contains("Admin/DrainNode") && line.contains("boss"));
  }

  private void assertOpenTo(String users, String... lines) throws Exception {
    for (String line : lines) {
      var letIn = new StringJoiner(" ");
      for (String user :
          List.of("", "nobody", "idle", "reader", "writer", "editor", "observer", "boss")) {
        int status = node.send(user, line).statusCode();
        assertThat(status).as(line).isLessThan(500);
        if (status != 401 && status != 403) {
          letIn.add(user);
        }
      }
      assertThat(letIn).as(line).hasToString(users);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"{till}a", "x|y", "q[1]^`<>", "Ärger€à"})
  void aKeyNeedsNoEscapesInPathOrQuery(String key) throws Exception {
    assertThat(node.sendAsTyped("PUT /api/v1/kv/" + key, HOST)).contains("200 OK");
    assertThat(node.sendAsTyped("GET /api/v1/kv/range?prefix=" + key, HOST))
        .contains("\"key\":\"" + key + "\"");
  }

  @ParameterizedTest
  @CsvSource({
    "PUT /api/v1/kv/50%, 400, %25",
    "PUT /api/v1/kv/50%-0, 400, %25",
    "GET /api/v1/kv/range?prefix=50%off, 400, %25",
    "PUT /api/v1/kv/two words, 400, %20",
    "GET /api/v1/{none}, 404, /api.html",
    "PUT /kv/a, 404, /api/v1/",
    "GET /api/v2/kv/a, 404, /api/v1/",
    "GET /50%, 404, /api/v1/"
  })
  void aWrongUrlGetsAProblem(String line, int status, String advice) throws Exception {
    assertProblem(node.sendAsTyped(line, HOST), status, advice);
  }

  @Test
  void aWrongHeadGetsAProblemBeforeAnyBodyIsSent() throws Exception {
    String put = "PUT /api/v1/kv/k";
    assertProblem(node.sendAsTyped(put, "Accept: */*"), 400, "Host");
    assertProblem(node.sendAsTyped(put + "k".repeat(40_000), HOST), 414, "40000 bytes");
    assertProblem(node.sendAsTyped(put, HOST, "Cookie: " + "c".repeat(21_000)), 431, "20480 bytes");
    assertProblem(node.sendAsTyped(put, HOST, "Content-Length: many"), 400, "header");
    assertProblem(
        node.sendAsTyped(put, HOST, "Content-Length: 9000000000", "Expect: 100-continue"),
        413,
        "5242880");
  }

  private static void assertProblem(String answer, int status, String advice) {
    assertThat(answer)
        .contains(" " + status + " ", "application/problem+json", "\"status\":" + status, advice);
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE"})
  void jsonMayBeSavedWithAMarkAndOtherValuesStayAsTheyAre(String charset) throws Exception {
    String value = saved("{\"a\": \"é\"}", charset);
    expect(200, "PUT kv/saved " + value);
    assertThat(expect(200, "GET kv/saved")).isEqualTo(value);

    expect(
        200,
        "POST kv/batch " + saved("{\"operations\":[{\"delete\":{\"key\":\"saved\"}}]}", charset));
    expect(200, "PUT kv/saved " + value, "Content-Type", "application/json", "If-None-Match", "*");
    expect(200, "PATCH kv/saved " + saved("{\"b\": 2}", charset));
    String select = "{\"statement\": \"SELECT a = x'c3a9', b FROM default WHERE key = 'saved'\"}";
    assertThat(expect(200, "POST sql " + saved(select, charset))).contains("[[true,2]]");
  }

  private static String saved(String json, String charset) {
    return new String(("\ufeff" + json + "\r\n").getBytes(Charset.forName(charset)), ISO_8859_1);
  }

  @Test
  void aRefusedBodyGetsItsCause() throws Exception {
    assertThat(expect(400, sql("SELECT 'René' FROM default"))).contains("not UTF-8");
    assertThat(expect(400, "POST sql " + "[".repeat(100_000))).contains("more than 100 deep");
    assertThat(expect(400, "POST sql {\"query\": 1}")).contains("has 'query'");
    assertThat(expect(400, "POST kv/batch {}\n{}")).contains("not one on each line");
    assertThat(expect(400, "POST kv/batch [1,]")).contains("line 1", "no comma before");
    assertThat(expect(400, "POST kv/batch []")).contains("is a JSON array");
    assertThat(expect(400, "POST sql {\"parameters\": [\"\\ud800\"]}")).contains("Unicode");
    assertThat(expect(413, "POST sql {\"parameters\": [1e9999999999]}")).contains("exponent");
  }

  @Test
  void aStatementSaysWhetherItIsCompleteAndEndsWithItsNotices() throws Exception {
    fill("unfinished");
    var body =
        JsonObject.of("statement", "SELECT ?, nme FROM unfinished", "parameters", List.of("it's"));

    String first = expect(200, "POST sql " + body);
    String last =
        expect(200, "POST sql " + body.put("cursor", new JsonObject(first).getString("cursor")));

    assertThat(first).contains("\"complete\":false", "\"notices\":[]");
    assertThat(last).contains("\"complete\":true", "[\"it's\",null]", "member \\\"nme");
  }

  @Test
  void theJavaClientSendsEveryKindOfParameter() throws Exception {
    expect(200, "PUT kv/kinds {}");
    List<?> sent =
        Arrays.asList(
            "'",
            7L,
            new BigDecimal("1.10"),
            true,
            null,
            new byte[] {-1},
            new SqlResult.Json("[1]"));
    String select = "SELECT ?, ?, ?, ?, ?, ?, ? FROM default WHERE key = 'kinds' AND nme IS NULL";
    List<SqlResult> pages = new ArrayList<>();

    assertThat(node.admin.execute(select, sent, pages::add).notices()).hasSize(1);

    assertThat(pages.getFirst().rows().getFirst().toArray()).isEqualTo(sent.toArray());
    assertThatThrownBy(
            () -> node.admin.execute("SELECT ? FROM default", List.of(Double.NaN), _ -> {}))
        .hasMessageContaining("finite number");
  }

  @Test
  void aLeaseHasOneHolderAndFencesTheOneBefore() throws Exception {
    String acquire = "POST leases/turn?ttl=1h ada";
    String acquired = expect(200, acquire, "Idempotency-Key", "mine");
    long token = new JsonObject(acquired).getLong("token");
    List<String> ofTheHolder =
        List.of(
            "PUT leases/turn?token=" + token,
            "PUT kv/%7Bturn%7Da?attach=true&fence=turn:" + token,
            "POST kv/batch?fence=turn:%d {\"operations\":[{\"delete\":{\"key\":\"{turn}b\"}}]}"
                .formatted(token),
            "DELETE leases/turn?token=" + token);

    assertThat(expect(200, acquire, "Idempotency-Key", "mine")).isEqualTo(acquired);
    assertThat(expect(412, "POST leases/turn?ttl=1h&wait=10ms alan")).contains("somebody holds");
    for (String line : ofTheHolder) {
      expect(200, line);
    }
    expect(404, "GET kv/%7Bturn%7Da");
    expect(200, "POST leases/turn?ttl=1h alan");
    for (String line : ofTheHolder) {
      assertThat(expect(412, line)).contains("FENCED");
    }
    assertThat(expect(200, "GET kv/turn")).isEqualTo("alan");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "DELETE kv/range",
        "DELETE kv/range?prefix=",
        "DELETE kv/range?keyspace=&all=true",
        "POST keys/delete?keyspace= {\"keys\": [\"k\"]}",
        "DELETE kv/range?from=a&to=",
        "DELETE kv/range?cursor=YQ",
        "POST keys/delete {\"keys\": [\"k\", 1]}",
        "POST counters/k",
        "PATCH kv/k?ttl=0",
        "POST leases/k",
        "DELETE leases/k",
        "PUT kv/k?attach=true x",
        "DELETE kv/k?keyspace=",
        "DELETE kv/k {\"if_version\": 999999}",
        "DELETE kv/range?prefix=k keyspace=staging",
        "POST keys/delete {\"keys\": [\"a\"], \"keys\": [\"k\"]}",
        "POST kv/batch {\"operations\": [{\"delete\": {\"key\": \"a\"}, \"delete\": {\"key\": \"k\"}}]}",
        "POST txn {\"writes\": [{\"delete\": {\"key\": \"a\"}, \"delete\": {\"key\": \"k\"}}]}",
        "GET watch?key=",
        "GET watch?key=k&prefix=k"
      })
  void aRequestThatLeavesOpenWhatItMeansIsRefused(String line) throws Exception {
    assertRefused("k", 400, line);
  }

  @Test
  void aPrefixIsCountedAndDeletedLiterally() throws Exception {
    fill("pruned");
    expect(200, "PUT kv/r_1?keyspace=pruned");
    expect(200, "PUT kv/s?keyspace=pruned");

    assertThat(total("deleted", "DELETE kv/range?keyspace=pruned&prefix=r_")).isEqualTo(1);
    assertThat(total("count", "GET count?keyspace=pruned&prefix=r")).isEqualTo(1_002);
    assertThat(total("deleted", "DELETE kv/range?keyspace=pruned&to=s")).isEqualTo(1_002);
    assertThat(total("deleted", "DELETE kv/range?keyspace=pruned&all=true")).isEqualTo(1);
  }

  private long total(String member, String line) throws Exception {
    long total = 0;
    var page = new JsonObject();
    do {
      page = new JsonObject(expect(200, line + "&cursor=" + page.getString("cursor", "")));
      total += page.getLong(member);
    } while (!page.getBoolean("complete"));
    return total;
  }

  @Test
  void manyKeysAreAnsweredInTheirOrder() throws Exception {
    expect(200, "PUT kv/many 1");
    assertThat(expect(200, "POST keys/get {\"keys\": [\"none\", \"many\"]}"))
        .startsWith("{\"complete\":true,\"entries\":[null,{\"key\":\"many\",\"value\":\"1\"");

    assertThat(expect(200, "POST keys/delete {\"keys_base64\": [\"/w==\", \"bWFueQ==\"]}"))
        .contains("\"existed\":[false,true]");
  }

  @Test
  void anIncrementIsRepeatedOnlyWithoutItsIdempotencyKey() throws Exception {
    String line = "POST counters/visits?increment=5";
    assertThat(expect(200, line, "Idempotency-Key", "once")).contains("\"number\":5,");
    assertThat(expect(200, line, "Idempotency-Key", "once")).contains("\"number\":5,");
    assertThat(expect(200, line)).contains("\"number\":10,");
    assertRefused("visits", 409, line);
  }

  @Test
  void aTimeToLiveIsSetKeptReadAndCleared() throws Exception {
    expect(404, "PATCH kv/brief?ttl=1h");
    expect(200, "PUT kv/brief plain");
    expect(200, "PATCH kv/brief?ttl=1h");
    long expiry = header("brief", "Ringhold-Expires-At-Ms");

    expect(200, "PUT kv/brief?ttl=keep {}");
    assertThat(header("brief", "Ringhold-Expires-At-Ms")).isPositive().isEqualTo(expiry);
    for (int patches = 0; patches < 10; patches++) {
      expect(200, "PATCH kv/brief {\"a\":0}");
    }
    assertThat(header("brief", "Ringhold-Expires-At-Ms")).isEqualTo(expiry);
    expect(200, "PATCH kv/brief?ttl=3h {\"a\":1}");
    assertThat(header("brief", "Ringhold-Ttl-Ms") / 3_600_000).isBetween(2L, 3L);
    expect(200, "PATCH kv/brief?ttl=none");
    assertThat(header("brief", "Ringhold-Ttl-Ms")).isZero();
    assertThat(expect(200, "GET kv/brief")).isEqualTo("{\"a\":1}");
  }

  private long header(String key, String name) throws Exception {
    return node.send("boss", "HEAD kv/" + key).headers().firstValueAsLong(name).orElse(0);
  }
}
