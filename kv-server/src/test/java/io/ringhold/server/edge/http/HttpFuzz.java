package io.ringhold.server.edge.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.ringhold.bytes.Bytes;
import io.ringhold.server.access.Identity;
import io.ringhold.server.request.Caller;
import io.ringhold.server.request.CursorTag;
import io.ringhold.server.request.LongDeadlineContext;
import io.ringhold.server.request.StrongWrite;
import io.vertx.core.MultiMap;
import io.vertx.core.http.HttpServerRequest;
import java.lang.reflect.Proxy;
import java.util.Arrays;

/// The part of `FuzzTest` that needs this package.
public final class HttpFuzz {
  private static final Route ROUTE =
      Route.of("PUT kv/*?key&ttl&level&fence&prefix=&from=&to=&reverse&cursor=")
          .withBody()
          .obeying(Route.IF_MATCH);

  private HttpFuzz() {}

  /// Reads everything that an endpoint can ask of a request.
  ///
  /// @param text four lines: the key in the path, the query, `If-Match`, and the body of a batch
  public static StrongWrite read(String text) {
    String[] lines = text.split("\n", 4);
    String[] parts = Arrays.copyOf(lines, 4);
    Arrays.fill(parts, lines.length, 4, "");
    MultiMap headers = MultiMap.caseInsensitiveMultiMap();
    if (parts[2].matches("[!-~]+")) { // Netty refuses most others
      headers.add("If-Match", parts[2]);
    }
    var http =
        (HttpServerRequest)
            Proxy.newProxyInstance(
                HttpServerRequest.class.getClassLoader(),
                new Class<?>[] {HttpServerRequest.class},
                (_, method, _) ->
                    switch (method.getName()) {
                      case "path" -> HttpApi.ROOT + "kv/" + parts[0];
                      case "query" -> parts[1];
                      default -> headers;
                    });
    var request =
        new ApiRequest(
            http,
            ROUTE,
            Bytes.wrap(parts[3].getBytes(ISO_8859_1)),
            new Caller(Identity.NODE, false, new LongDeadlineContext()));
    var _ = request.key();
    var _ = request.millis("ttl");
    var _ = request.level();
    var _ = request.condition();
    var _ =
        RangeEndpoint.options(request, RangeEndpoint.cursor(request, new CursorTag("id", true)), 0);
    return BatchEndpoint.batch(request, 0);
  }
}
