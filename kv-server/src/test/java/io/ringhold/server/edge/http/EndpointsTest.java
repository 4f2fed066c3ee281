package io.ringhold.server.edge.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringhold.bytes.Bytes;
import io.ringhold.server.access.Identity;
import io.ringhold.server.node.NodeHolder;
import io.ringhold.server.request.Caller;
import io.ringhold.server.request.LongDeadlineContext;
import io.vertx.core.MultiMap;
import io.vertx.core.http.HttpServerRequest;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/// Walks all routes: each refuses what `openapi.yaml` does not describe for it, and takes the rest.
class EndpointsTest {
  private static final Path OPENAPI = Path.of("src/main/resources/META-INF/resources/openapi.yaml");
  private static final Caller CALLER = new Caller(Identity.NODE, false, new LongDeadlineContext());
  private static final Pattern PARAMETER =
      Pattern.compile("(?:components/parameters/|\\{name: )([\\w-]+)");

  static Stream<Named<Route>> routes() {
    return Endpoints.of(new NodeHolder()).stream()
        .map(Endpoint::route)
        .map(route -> Named.of(route.method() + " " + route.path(), route));
  }

  @ParameterizedTest
  @MethodSource("routes")
  void aBodyIsRefusedUnlessItIsDescribed(Route route) throws IOException {
    if (description(route).contains("requestBody")) {
      assertThat(request(route, "", "{}").body()).isEqualTo(Bytes.utf8("{}"));
    } else {
      assertThatThrownBy(() -> request(route, "", "{}")).hasMessageContaining("takes no body");
    }
  }

  @ParameterizedTest
  @MethodSource("routes")
  void aParameterIsDescribedAndGivenOnceWithAValue(Route route) throws IOException {
    assertThatThrownBy(() -> request(route, "other=1", "")).hasMessageContaining("is unknown");
    assertThat(described(route)).containsAll(route.parameters());
    Set<String> meaningful =
        isRead(route)
            ? Set.of("cursor", "position", "pointer", "prefix", "from", "to")
            : Set.of("cursor", "add", "remove");
    for (String name : route.parameters()) {
      assertThat(request(route, name + "=1", "").text(name)).isEqualTo("1");
      assertThatThrownBy(() -> request(route, name + "=1&" + name + "=1", ""))
          .hasMessageContaining("'%s' is given twice", name);
      assertThatThrownBy(() -> request(route, name, "")).hasMessageContaining(name);
      if (meaningful.contains(name)) {
        assertThat(request(route, name + "=", "").isGiven(name)).isTrue();
      } else {
        assertThatThrownBy(() -> request(route, name + "=", ""))
            .hasMessageContaining("'%s' is empty", name);
      }
    }
  }

  @ParameterizedTest
  @MethodSource("routes")
  void aConditionIsDescribedAndGivenOnceWithAValue(Route route) throws IOException {
    List<String> described = described(route);
    for (String name : Route.CONDITIONS) {
      if (described.contains(name)
          || name.equals(Route.CLUSTER_ID)
          || (name.equals(Route.IDEMPOTENCY_KEY) && isRead(route))) {
        assertThat(request(route, "", "", name, "1").header(name)).isEqualTo("1");
        assertThatThrownBy(() -> request(route, "", "", name, "1", name, "2"))
            .hasMessageContaining("given twice");
        if (!name.equals(Route.CONTEXT)) {
          assertThatThrownBy(() -> request(route, "", "", name, ""))
              .hasMessageContaining("is empty");
        }
      } else {
        assertThatThrownBy(() -> request(route, "", "", name.toLowerCase(Locale.ROOT), "1"))
            .hasMessageContaining("does not support " + name);
      }
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          application/json                       | true
          Application/JSON ; charset=utf-8       | true
          text/plain, application/json;q=0.5     | true
          application/json; q=0.0                | false
          application/jsonl                      | false
          application/json-seq                   | false
          text/plain; was=application/json       | false
          """)
  void aMediaTypeIsMatchedExactly(String header, boolean isJson) {
    ApiRequest request = request(Route.of("GET a"), "", "", "Accept", header);

    assertThat(request.hasMediaType("Accept", ApiResponse.JSON)).isEqualTo(isJson);
  }

  private static boolean isRead(Route route) {
    return route.method().equals("GET") || route.path().equals("keys/get");
  }

  /// Returns the names of the parameters and headers that `openapi.yaml` lists for the route.
  private static List<String> described(Route route) throws IOException {
    return PARAMETER.matcher(description(route)).results().map(one -> one.group(1)).toList();
  }

  private static String description(Route route) throws IOException {
    String path = route.path().replace("*", "\\{\\w+}");
    String method = route.method().toLowerCase(Locale.ROOT);
    Matcher operation =
        Pattern.compile("(?s)\n  /%s:.*?\n    %s:(.*?)responses:".formatted(path, method))
            .matcher(Files.readString(OPENAPI));
    assertThat(operation.find()).isTrue();
    return operation.group(1);
  }

  private static ApiRequest request(Route route, String query, String body, String... headers) {
    MultiMap all = MultiMap.caseInsensitiveMultiMap();
    for (int i = 0; i < headers.length; i += 2) {
      all.add(headers[i], headers[i + 1]);
    }
    var http =
        (HttpServerRequest)
            Proxy.newProxyInstance(
                HttpServerRequest.class.getClassLoader(),
                new Class<?>[] {HttpServerRequest.class},
                (_, method, _) -> method.getName().equals("query") ? query : all);
    return new ApiRequest(http, route, Bytes.utf8(body), CALLER);
  }
}
