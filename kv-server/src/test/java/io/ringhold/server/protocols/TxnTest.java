package io.ringhold.server.protocols;

import static io.ringhold.server.protocols.BatchScopeTest.keyIn;
import static io.ringhold.server.protocols.Node.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.TextFormat;
import io.quarkus.test.junit.QuarkusTest;
import io.ringhold.api.v1.CountRequest;
import io.ringhold.api.v1.KvGrpc;
import io.ringhold.api.v1.ScanPage;
import io.ringhold.api.v1.ScanRequest;
import io.ringhold.api.v1.TxnRequest;
import io.ringhold.api.v1.TxnResponse;
import io.vertx.core.json.JsonObject;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Transactions and snapshots over gRPC and HTTP, on keys of two shards.
@QuarkusTest
class TxnTest extends OnSecureNode {
  private static final String KEY = "Idempotency-Key";
  private static final String PUT_BOTH =
      "[{'put': {'key': '$A', 'value': 1}}, {'put': {'key': '$B', 'value': 1}}]";

  /// In requests, `$A` and `$B` stand for its keys, and `$P` for their prefix.
  private record Pair(String prefix) {
    String fill(String request) {
      return request
          .replace("$A", keyIn(0, prefix + "a"))
          .replace("$B", keyIn(1, prefix + "b"))
          .replace("$P", prefix);
    }
  }

  @Test
  void overGrpcATransactionReadsTheStateBeforeItsWrites() throws Exception {
    var keys = new Pair("grpc-txn/");
    TxnResponse first = txn(keys, "writes {key: '$A' put: '1'} writes {key: '$B' put: '2'}");
    String move =
        "checks {key: '$B' if_value: '2'} checks {key: '$A' if_version: %d} reads {key: '$B'} writes {key: '$A' put: '3'} writes {key: '$B' delete: true}"
            .formatted(first.getVersions(0));

    TxnResponse second = txn(keys, move);

    assertThat(second.getReads(0).getEntry().getValue().toStringUtf8()).isEqualTo("2");
    assertThat(second.getExisted(1)).isTrue();
    assertThat(Requests.call(node, "boss", "Txn", keys.fill(move))).isEqualTo("CONDITION_FAILED");
    assertThat(expect(200, keys, "GET kv/$A")).isEqualTo("3");
    expect(404, keys, "GET kv/$B");
  }

  @Test
  void overHttpAFailedCheckIsNamedAndNothingIsWritten() throws Exception {
    var keys = new Pair("http-txn/");
    String line =
        "POST txn {'checks': [{'key': '$A', 'if_absent': true}, {'key': '$B', 'if_value': 'old'}], 'reads': [{'key': '$A'}, {'key': '$B'}], 'writes': %s}"
            .formatted(PUT_BOTH);

    assertThat(expect(412, keys, line)).contains("CONDITION_FAILED", "\"operation\":\"1\"");
    expect(404, keys, "GET kv/$A");
    expect(200, keys, "PUT kv/$B old");

    assertThat(expect(200, keys, line)).contains("\"reads\":[null,{", "\"value\":\"old\"");
    assertThat(expect(200, keys, "GET kv/$A")).isEqualTo("1");
  }

  @Test
  void incrementsAndTimesToLiveAreAppliedTogetherOrNotAtAll() throws Exception {
    for (String form : List.of("POST txn {'writes': [%s]}", "POST kv/batch {'operations': [%s]}")) {
      var keys = new Pair("edits-" + form.length() + "/");
      String add = "{'increment': {'key': '$A', 'by': -2}}, ";
      String expire = form.formatted(add + "{'expire': {'key': '$B', 'ttl_ms': 3600000}}");
      assertThat(expect(404, keys, expire)).contains("NO_SUCH_KEY");
      expect(200, keys, "PUT kv/$B text");
      assertThat(expect(409, keys, form.formatted(add + "{'increment': {'key': '$B', 'by': 1}}")))
          .contains("NOT_A_NUMBER");
      assertThat(expect(400, keys, form.formatted(add + "{'delete': {'key': '$A'}}")))
          .contains("DUPLICATE_KEY");
      expect(400, keys, form.formatted("{'expire': {'key': '$B'}}"));

      expect(200, keys, expire);
      assertThat(txn(keys, "reads {key: '$B'}").getReads(0).getTtlMs()).isPositive();
      expect(200, keys, form.formatted(add + "{'persist': {'key': '$B'}}"));
      assertThat(txn(keys, "reads {key: '$B'}").getReads(0).getTtlMs()).isZero();
      assertThat(expect(200, keys, "GET kv/$A")).isEqualTo("-4");
      assertThat(expect(200, keys, "GET kv/$B")).isEqualTo("text");
    }
  }

  @Test
  void aRangeIsCheckedWithinOneTagAndRefusedElsewhere() throws Exception {
    var keys = new Pair("range-txn/");
    String isEmpty = "{'key': '$P{t}', 'end': '$P{t~', 'if_count': 0}";
    String form = "POST txn {'checks': [$CHECKS], 'writes': " + PUT_BOTH + "}";
    expect(200, keys, form.replace("$CHECKS", isEmpty));
    txn(keys, "writes {key: '$P{t}phantom' put: ''}");

    assertThat(expect(412, keys, form.replace("$CHECKS", isEmpty))).contains("range-txn/{t}");
    expect(200, keys, form.replace("$CHECKS", isEmpty.replace('0', '1')));
    assertThat(expect(400, keys, form.replace("$CHECKS", isEmpty.replace("{t", "t"))))
        .contains("INVALID_RANGE", "within one {tag}");
    assertThat(
            expect(400, keys, form.replace("$CHECKS", isEmpty + "," + isEmpty.replace("{t", "{u"))))
        .contains("INVALID_RANGE", "the same {tag}");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aRetryIsAppliedOnceAndAnotherRequestWithItsKeyIsRefused(boolean isTimed) throws Exception {
    var keys = new Pair("retried-txn-" + isTimed + "/");
    long token = lease(keys);
    String key = isTimed ? timedKey() : "once";

    for (String line :
        List.of(
            "POST txn {'writes': " + PUT_BOTH + "}",
            "POST kv/batch {'operations': " + PUT_BOTH + "}",
            "PUT kv/$B?fence=$P-lock:" + token + " 1")) {
      var first = new JsonObject(expect(200, keys, line, KEY, key));
      expect(200, keys, "PUT kv/$B later");

      var again = new JsonObject(expect(200, keys, line, KEY, key));
      assertThat(expect(400, keys, line + " ", KEY, key)).contains("INVALID_IDENTITY", "different");

      String member = first.containsKey("version") ? "version" : "versions";
      assertThat(again.getValue(member)).as(line).isEqualTo(first.getValue(member));
      assertThat(expect(200, keys, "GET kv/$B")).as(line).isEqualTo("later");
    }
  }

  @Test
  void aFenceProtectsAPutOfAnyKeyButAttachesNone() throws Exception {
    var keys = new Pair("fenced-txn/");
    long token = lease(keys);
    String fence = "?fence=$P-lock:" + token;

    expect(200, keys, "PUT kv/$A" + fence + " 1");
    assertThat(expect(400, keys, "PUT kv/$A" + fence + "&attach=true 2")).contains("INVALID_LEASE");
    expect(200, keys, "DELETE leases/$P-lock?token=" + token);

    assertThat(expect(412, keys, "DELETE kv/$A" + fence)).contains("FENCED");
    assertThat(expect(200, keys, "GET kv/$A")).isEqualTo("1");
  }

  /// One of the two keys is in the shard of the lease.
  @ParameterizedTest
  @ValueSource(strings = {"$A", "$B"})
  void aFencedIncrementOfAnyKeyCountsOnceAndOnlyWhileTheLeaseIsHeld(String key) throws Exception {
    var keys = new Pair("fenced-counter-" + key.substring(1) + "/");
    long token = lease(keys);
    String increment = "POST counters/%s?fence=$P-lock:%d&increment=5".formatted(key, token);
    String timed = timedKey();

    var first = new JsonObject(expect(200, keys, increment, KEY, timed));
    assertThat(first.getLong("number")).isEqualTo(5);
    assertThat(new JsonObject(expect(200, keys, increment)).getLong("number")).isEqualTo(10);
    expect(200, keys, "DELETE leases/$P-lock?token=" + token);

    var again = new JsonObject(expect(200, keys, increment, KEY, timed));
    assertThat(again.getLong("number")).isEqualTo(5);
    assertThat(again.getValue("version")).isEqualTo(first.getValue("version"));
    assertThat(expect(412, keys, increment)).contains("FENCED");
    assertThat(expect(200, keys, "GET kv/" + key)).isEqualTo("10");
  }

  @ParameterizedTest
  @ValueSource(strings = {"$A", "$B"})
  void aFencedEditOfAnyKeyHasTheRulesOfAPlainOne(String key) throws Exception {
    var keys = new Pair("fenced-edit-" + key.substring(1) + "/");
    String fenced =
        "key: '%s' condition {fence {lease: '$P-lock' token: %d}} ".formatted(key, lease(keys));

    assertThat(edit(keys, fenced + "ttl_ms: 3600000")).isEqualTo("NO_SUCH_KEY");
    expect(200, keys, "PUT kv/" + key + " old");
    assertThat(edit(keys, fenced + "increment {by: 1}")).isEqualTo("NOT_A_NUMBER");
    assertThat(edit(keys, fenced + "ttl_ms: 3600000")).isEqualTo(Requests.OK);
    assertThat(edit(keys, fenced + "value: 'new'")).isEqualTo(Requests.OK);

    var entry = txn(keys, "reads {key: '" + key + "'}").getReads(0).getEntry();
    assertThat(entry.getValue().toStringUtf8()).isEqualTo("new");
    assertThat(entry.getExpiresAtMs()).isPositive();
  }

  @Test
  void aWatcherSeesTheIdOfATransaction() throws Exception {
    var keys = new Pair("watched-txn/");
    String watch = keys.fill("GET watch?key=$B");
    try (var lines = node.send("boss", watch, BodyHandlers.ofLines()).body()) {
      String id =
          txn(keys, "writes {key: '$A' put: ''} writes {key: '$B' put: ''}").getTransaction();

      assertThat(
              lines.limit(100).filter(line -> line.contains("\"key\"")).findFirst().orElseThrow())
          .contains("\"transaction\":\"" + id + "\"");
    }
  }

  @Test
  void overGrpcAScanAndACountContinueInTheirSnapshot() throws Exception {
    var keys = new Pair("grpc-snapshot/");
    txn(keys, "writes {key: '$A' put: '1'} writes {key: '$B' put: '1'}");
    String range = keys.fill("start: '$P' end: '$Pz' ");
    ScanPage first =
        kv().scan(TextFormat.parse(range + "limit: 1 snapshot: ''", ScanRequest.class)).next();
    txn(keys, "writes {key: '$A' delete: true} writes {key: '$B' delete: true}");
    String same = range + "snapshot: '" + first.getSnapshot() + "'";

    assertThat(kv().count(TextFormat.parse(same, CountRequest.class)).getKeys()).isEqualTo(2);

    await().until(() -> Requests.call(node, "boss", "Scan", same).equals("SNAPSHOT_ENDED"));
  }

  @Test
  void overHttpTheCursorKeepsTheSnapshotUntilTheLastPage() throws Exception {
    var keys = new Pair("http-snapshot/");
    expect(200, keys, "POST txn {'writes': " + PUT_BOTH + "}");
    String range = "GET kv/range?prefix=$P&snapshot=true";
    String cursor = new JsonObject(expect(200, keys, range + "&limit=1")).getString("cursor");
    expect(200, keys, "DELETE kv/$B");
    String rest = range + "&cursor=" + cursor;

    assertThat(expect(200, keys, "GET count?prefix=$P&snapshot=true")).contains("\"count\":1");
    assertThat(expect(200, keys, range, "Accept", "application/x-ndjson")).hasLineCount(1);
    expect(400, keys, "DELETE kv/range?prefix=$P&cursor=" + cursor);
    assertThat(expect(200, keys, rest)).contains(keys.fill("$B")).doesNotContain("cursor");

    await().untilAsserted(() -> assertThat(expect(410, keys, rest)).contains("SNAPSHOT_ENDED"));
  }

  @Test
  void aSnapshotEndsWhenItsKeyspaceIsMadeAnew() throws Exception {
    var keys = new Pair("anew/");
    node.keyspace("anew");
    expect(200, keys, "POST kv/batch?keyspace=anew {'operations': " + PUT_BOTH + "}");
    String range = "GET kv/range?keyspace=anew&snapshot=true&limit=1";
    String cursor = new JsonObject(expect(200, keys, range)).getString("cursor");

    node.change(epoch -> node.admin.admin().dropKeyspace("anew", epoch));
    node.keyspace("anew");

    assertThat(expect(410, keys, range + "&cursor=" + cursor)).contains("SNAPSHOT_ENDED");
  }

  @Test
  void theStatusHasIntentsAndConflictsOnlyOnRequest() throws Exception {
    assertThat(node.send("observer", "GET stats?transactions=true").body())
        .contains("\"intents\":", "\"oldest_intent_ms\":", "\"conflicts\":");
    assertThat(node.send("observer", "GET stats").body()).doesNotContain("\"intents\":");
  }

  private static String timedKey() {
    String time = HexFormat.of().toHexDigits(System.currentTimeMillis());
    return "%s-%s-7000-8000-000000000000".formatted(time.substring(4, 12), time.substring(12));
  }

  private String edit(Pair keys, String request) throws Exception {
    return Requests.call(node, "boss", "Edit", keys.fill(request));
  }

  private long lease(Pair keys) throws Exception {
    return new JsonObject(expect(200, keys, "POST leases/$P-lock?ttl=1h")).getLong("token");
  }

  private TxnResponse txn(Pair keys, String request) throws Exception {
    return kv().txn(TextFormat.parse(keys.fill(request), TxnRequest.class));
  }

  private KvGrpc.KvBlockingStub kv() {
    return KvGrpc.newBlockingStub(node.as("boss")).withDeadlineAfter(Node.PATIENCE);
  }

  /// @param line with single quotes for the double ones of JSON
  private String expect(int status, Pair keys, String line, String... headers) throws Exception {
    var reply = node.send("boss", keys.fill(line).replace('\'', '"'), headers);
    assertThat(reply.statusCode()).as("%s: %s", line, reply.body()).isEqualTo(status);
    return reply.body();
  }
}
