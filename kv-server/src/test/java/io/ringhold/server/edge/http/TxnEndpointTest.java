package io.ringhold.server.edge.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringhold.bytes.Bytes;
import io.ringhold.server.access.Identity;
import io.ringhold.server.failure.Failure;
import io.ringhold.server.request.Caller;
import io.ringhold.server.request.LongDeadlineContext;
import io.ringhold.server.request.Transaction;
import io.ringhold.server.request.Transaction.In;
import io.ringhold.txn.TxnCondition;
import io.ringhold.txn.TxnWrite;
import io.vertx.core.MultiMap;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import java.lang.reflect.Proxy;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TxnEndpointTest {
  private static final Bytes A = Bytes.utf8("a");

  @Test
  void itemsHaveTheKeyspaceOfTheRequestUnlessTheyNameOne() {
    Transaction asked =
        read(
            """
            {"checks": [{"key": "a", "if_version": 3}, {"key": "a", "if_absent": true},
                        {"key": "a", "if_value": [1.50]}, {"key": "a", "if_value_base64": ""},
                        {"key": "a", "if_held": 7, "keyspace": "locks"}],
             "reads": [{"key_base64": "YQ=="}],
             "writes": [{"put": {"key": "a", "value": "1", "ttl_ms": 5}},
                        {"delete": {"key": "a", "keyspace": "old"}}]}
            """,
            "",
            0);

    assertThat(asked.checks())
        .containsExactly(
            new In<>("shop", new TxnCondition.IfVersion(A, 3)),
            new In<>("shop", new TxnCondition.IfAbsent(A)),
            new In<>("shop", new TxnCondition.IfValue(A, Bytes.utf8("[1.50]"))),
            new In<>("shop", new TxnCondition.IfValue(A, Bytes.EMPTY)),
            new In<>("locks", new TxnCondition.IfHeld(A, 7)));
    assertThat(asked.reads()).containsExactly(new In<>("shop", A));
    assertThat(asked.writes())
        .containsExactly(
            new In<>("shop", new TxnWrite.Put(A, Bytes.utf8("1"), 5)),
            new In<>("old", new TxnWrite.Delete(A)));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {"check": []} | checks, reads, writes
          {"checks": {}} | JSON array
          {"checks": [{"key": "a"}]} | exactly one
          {"checks": [{"key": "a", "if_absent": false}]} | exactly one
          {"checks": [{"key": "a", "if_version": 1, "if_value": ""}]} | exactly one
          {"checks": [{"key": "a", "if_version": 0}]} | above 0
          {"reads": [{"key": "a", "keyspace": ""}]} | is empty
          {"reads": ["a"]} | is a JSON string
          {"writes": [{"put": {"key": "a"}}]} | value_base64
          {"writes": [{"put": {"key": "a", "value": "", "if_absent": true}}]} | has 'if_absent'
          {"writes": [{"delete": {"key": "a"}, "keyspace": "old"}]} | one member
          """)
  void aBodyThatLeavesOpenWhatItMeansIsRefused(String body, String advice) {
    assertThatThrownBy(() -> read(body, "", 0))
        .isInstanceOf(Failure.class)
        .hasMessageContaining(advice);
  }

  @Test
  void onlyAKeyWithATimeGivesARetryTheSameIdentity() {
    String timed = "01990000-0000-7000-8000-000000000000";

    assertThat(read("{}", timed, 1).identity())
        .isEqualTo(read("{}", timed, 2).identity())
        .hasFieldOrPropertyWithValue("isTimed", true);
    assertThat(read("{}", timed.replace("-7", "-4"), 1).identity())
        .hasFieldOrPropertyWithValue("isTimed", false);
  }

  private static Transaction read(String body, String idempotencyKey, long nowMs) {
    MultiMap headers = MultiMap.caseInsensitiveMultiMap();
    if (!idempotencyKey.isEmpty()) {
      headers.add("Idempotency-Key", idempotencyKey);
    }
    var http =
        (HttpServerRequest)
            Proxy.newProxyInstance(
                HttpServerRequest.class.getClassLoader(),
                new Class<?>[] {HttpServerRequest.class},
                (_, method, _) ->
                    switch (method.getName()) {
                      case "method" -> HttpMethod.POST;
                      case "uri" -> HttpApi.ROOT + "txn?keyspace=shop";
                      case "query" -> "keyspace=shop";
                      default -> headers;
                    });
    var caller = new Caller(Identity.NODE, false, new LongDeadlineContext());
    return TxnEndpoint.transaction(
        new ApiRequest(
            http,
            Route.of("POST txn?keyspace").withBody().obeying(Route.IDEMPOTENCY_KEY),
            Bytes.utf8(body),
            caller),
        nowMs);
  }
}
