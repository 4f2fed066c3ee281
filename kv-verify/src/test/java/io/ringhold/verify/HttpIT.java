package io.ringhold.verify;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringhold.client.KvException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.StringJoiner;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The HTTP API and SQL, on a node with two shards, TLS and users.
@SuppressWarnings("NullAway.Init")
@Tag("main")
class HttpIT extends WithUsers {
  private HttpClient http;

  @BeforeEach
  void connect() throws Exception {
    useSharedNode();
    users();
    http = HttpClient.newBuilder().sslContext(AUTHORITY.trusting(null, "TLSv1.3")).build();
  }

  @AfterEach
  void theNodeHoldsNoMemoryAndHasLoggedNoValue() {
    try {
      Awaitility.await()
          .atMost(Duration.ofSeconds(30))
          .pollDelay(Duration.ZERO)
          .untilAsserted(() ->
              assertThat(management("/q/metrics"))
                  .containsPattern("(?m)^ringhold_calls_memory_bytes\\S* 0\\.0$"));
      assertThat(log()).noneMatch(line -> line.contains("\tat ") || line.contains("CANARY"));
    } finally {
      http.shutdownNow();
    }
  }

  /// @param line the method, the path and perhaps a body; each character is one byte
  private HttpResponse<String> send(String user, String line, String... headers) throws Exception {
    String[] parts = line.split(" ", 3);
    var request =
        HttpRequest.newBuilder(
                URI.create(
                    "https://127.0.0.1:%d/api/v1/%s"
                        .formatted(TlsIT.port(cluster.node(0), "HTTP"), parts[1])))
            .timeout(Duration.ofMinutes(1))
            .method(
                parts[0],
                HttpRequest.BodyPublishers.ofString(parts.length > 2 ? parts[2] : "", ISO_8859_1));
    if (!user.isEmpty()) {
      request.header(
          "Authorization",
          "Basic "
              + Base64.getEncoder()
                  .encodeToString((user + ":" + passwords.get(user)).getBytes(UTF_8)));
    }
    if (headers.length > 0) {
      request.headers(headers);
    }
    return http.send(request.build(), HttpResponse.BodyHandlers.ofString(ISO_8859_1));
  }

  private String expect(int status, String line, String... headers) throws Exception {
    var reply = send("boss", line, headers);
    assertThat(reply.statusCode()).as("%.80s: %.300s", line, reply.body()).isEqualTo(status);
    return reply.body();
  }

  private static String sql(String statement) {
    return "POST sql {\"statement\": \"" + statement + "\"}";
  }

  @Test
  void valuesAreBytesAndWritesHaveConditions() throws Exception {
    String value =
        IntStream.range(0, 1 << 20)
            .mapToObj(i -> Character.toString(i % 256))
            .collect(Collectors.joining());
    expect(200, "PUT kv/a//../+%ff " + value);
    expect(413, "PUT kv/a//../+%ff 1" + value);
    expect(413, "PUT kv/a " + value.repeat(6));
    assertThat(expect(200, "GET kv/?key=a//../%2b%ff").equals(value)).isTrue();

    String first = expect(200, "PUT kv/k one", "Idempotency-Key", "once");
    String tag = send("boss", "GET kv/k").headers().firstValue("ETag").orElseThrow();
    expect(304, "GET kv/k", "If-None-Match", tag);
    expect(412, "PUT kv/k no", "If-None-Match", "*");
    expect(200, "PUT kv/k two", "If-Match", tag);
    expect(412, "DELETE kv/k", "If-Match", tag);
    assertThat(expect(200, "PUT kv/k one", "Idempotency-Key", "once")).isEqualTo(first);
    assertThat(expect(200, "GET kv/k")).isEqualTo("two");
  }

  @Test
  void rangesComeAsAStreamOrInPages() throws Exception {
    expect(
        200,
        "POST kv/batch {\"scope\":\"PER_SHARD\",\"operations\":["
            + IntStream.range(0, 1_000)
                .mapToObj("{\"put\":{\"key\":\"r%03d\",\"value\":[1.50]}}"::formatted)
                .collect(Collectors.joining(","))
            + "]}");
    expect(200, "PUT kv/" + "r".repeat(4_096));
    expect(200, "PUT kv/rs");
    assertThat(expect(200, "GET kv/range?prefix=r", "Accept", "application/x-ndjson"))
        .hasLineCount(1_002)
        .startsWith("{\"key\":\"r000\",\"value\":[1.50]");
    assertThat(secondPage("GET kv/range?from=rr&limit=1"))
        .contains("\"rs\"")
        .doesNotContain("cursor");
    assertThat(secondPage("GET kv/range?prefix=r0&to=r050&reverse=true&limit=1")).contains("r048");
  }

  private String secondPage(String line) throws Exception {
    return expect(200, line + "&cursor=" + expect(200, line).split("\"", 5)[3]);
  }

  @Test
  void badInputIsRefusedAndChangesNothing() throws Exception {
    expect(200, "PUT kv/k two");
    expect(400, "PUT kv/k {CANARY", "Content-Type", "application/json");
    expect(400, "PUT kv/k?keyspac=other x");
    expect(400, "PUT kv/k x", "If-Match", "");
    expect(403, "PUT kv/k x", "Origin", "https://other.example");
    expect(404, "PUT kv/k?keyspace=none x");
    expect(405, "GET sql");
    expect(409, "PATCH kv/k {}");
    expect(400, sql("SELECT * FROM default WHERE key = ''; DELETE FROM default WHERE TRUE"));
    try (var client = admin()) {
      assertThatThrownBy(() -> client.sql("INSERT INTO default VALUES ('new', 1), ('k', 1)", ""))
          .as("not retried, which would give KEY_EXISTS")
          .isInstanceOfSatisfying(
              KvException.class, e -> assertThat(e.metadata()).containsEntry("changed", "1"));
    }
    assertThat(expect(200, "GET kv/k")).isEqualTo("two");
  }

  @Test
  void theSchemeOfALoginIgnoresCase() throws Exception {
    String login =
        Base64.getEncoder().encodeToString(("boss:" + passwords.get("boss")).getBytes(UTF_8));
    assertThat(send("", "GET health", "Authorization", "basic  " + login).statusCode())
        .isEqualTo(200);
    assertThat(send("", "GET health", "Authorization", "bearer a.b.c").body())
        .contains("the token was refused");
  }

  @Test
  void concurrentChangesOfOneValueAllCount() throws Exception {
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
    var whole = send("boss", "GET kv/shared");
    assertThat(whole.body().split(",", -1)).hasSize(21);
    assertThat(whole.headers().firstValue("Ringhold-Expires-At-Ms")).isPresent();
  }

  @Test
  void rolesApplyToEveryPath() throws Exception {
    for (String prefix : List.of(INSIDE, "stock:")) {
      boolean inside = prefix.equals(INSIDE);
      openTo(
          inside ? "writer editor boss" : "boss",
          "PUT kv/" + prefix + " {}",
          "POST kv/batch {\"operations\":[{\"put\":{\"key\":\"%s\",\"value\":{}}}]}"
              .formatted(prefix));
      openTo(
          inside ? "reader editor boss" : "boss",
          "GET kv/" + prefix,
          "GET kv/range?prefix=" + prefix,
          sql("SELECT * FROM default WHERE key = '%s'".formatted(prefix)));
      openTo(
          inside ? "editor boss" : "boss",
          "PATCH kv/" + prefix + " {}",
          sql("UPDATE default SET n = 1 WHERE key = '%s'".formatted(prefix)),
          "DELETE kv/" + prefix);
    }
    openTo("observer boss", "GET stats", "GET health", "GET cluster", "GET keyspaces");
    openTo(
        "boss",
        "GET kv/range",
        "PUT keyspaces/k",
        "DELETE keyspaces/k",
        "PUT drains/none",
        "DELETE drains/none");
    assertThat(log()).anyMatch(line -> line.contains("Admin/DrainNode") && line.contains("boss"));
  }

  private void openTo(String users, String... lines) throws Exception {
    for (String line : lines) {
      var letIn = new StringJoiner(" ");
      for (String user :
          List.of("", "nobody", "idle", "reader", "writer", "editor", "observer", "boss")) {
        int status = send(user, line).statusCode();
        assertThat(status).as(line).isLessThan(500);
        if (status != 401 && status != 403) {
          letIn.add(user);
        }
      }
      assertThat(letIn).as(line).hasToString(users);
    }
  }
}
