package io.ringhold.server.edge.http;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringhold.bytes.Bytes;
import io.ringhold.server.shard.RequestIdentity;
import io.vertx.core.MultiMap;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import java.lang.reflect.Proxy;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class IdempotencyKeyTest {
  private static final RequestIdentity FIRST = identity("once ada PUT /kv/?key=a&ttl=1 body");

  /// Release 0.3.0 has this hash, and a retry during an upgrade must find the session under it.
  @Test
  void theClientIdStays() {
    assertThat(HexFormat.of().formatHex(FIRST.clientId().array()))
        .isEqualTo("27a4c62206ecd0410165fd68e1a4c845");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "twice ada PUT /kv/?key=a&ttl=1 body",
        "once alan PUT /kv/?key=a&ttl=1 body",
        "once ada PATCH /kv/?key=a&ttl=1 body",
        "once ada PUT /leases/?key=a&ttl=1 body",
        "once ada PUT /kv/?key=b&ttl=1 body"
      })
  void aKeyCountsForOneUserMethodAndResource(String other) {
    assertThat(identity(other).key()).isNotEqualTo(FIRST.key());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"once ada PUT /kv/?key=a&ttl=2 body", "once ada PUT /kv/?key=a&ttl=1 other"})
  void aDifferentRequestWithTheKeyCanBeToldFromARetry(String other) {
    assertThat(identity(other).key()).isEqualTo(FIRST.key());
    assertThat(identity(other).clientId()).isNotEqualTo(FIRST.clientId());
  }

  @Test
  void anEmptyKeyIsRefused() {
    assertThatThrownBy(() -> identity(" ada PUT /kv/a body")).hasMessageContaining("is empty");
  }

  /// @param line the key, user, method, URI and body, separated by spaces
  private static RequestIdentity identity(String line) {
    String[] words = line.split(" ", -1);
    var http =
        (HttpServerRequest)
            Proxy.newProxyInstance(
                HttpServerRequest.class.getClassLoader(),
                new Class<?>[] {HttpServerRequest.class},
                (_, method, _) ->
                    switch (method.getName()) {
                      case "method" -> HttpMethod.valueOf(words[2]);
                      case "uri" -> words[3];
                      default ->
                          MultiMap.caseInsensitiveMultiMap().add("Idempotency-Key", words[0]);
                    });
    return requireNonNull(IdempotencyKey.identity(http, words[1], Bytes.utf8(words[4]), 1));
  }
}
