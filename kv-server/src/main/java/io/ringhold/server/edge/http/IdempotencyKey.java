package io.ringhold.server.edge.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import com.google.common.hash.Hashing;
import io.ringhold.bytes.Bytes;
import io.ringhold.server.shard.RequestIdentity;
import io.vertx.core.http.HttpServerRequest;
import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Derives a request's identity from its header `Idempotency-Key`.
final class IdempotencyKey {
  private static final Pattern UUID_7 =
      Pattern.compile(
          "\"?(\\p{XDigit}{8})-(\\p{XDigit}{4})-7\\p{XDigit}{3}-[89abAB]\\p{XDigit}{3}-\\p{XDigit}{12}\"?");

  private IdempotencyKey() {}

  /// Returns null if the request has no key. A key counts for one user, method and resource. The
  /// client id is a hash of the whole request, so only an exact retry gets the first answer.
  static @Nullable RequestIdentity identity(
      HttpServerRequest http, String user, Bytes body, long nowMs) {
    if (!http.headers().contains("Idempotency-Key")) {
      return null;
    }
    String key = header(http, "Idempotency-Key");
    if (key.isEmpty()) {
      throw HttpErrors.invalid(
          "the header Idempotency-Key is empty, so a retry would be applied again; nothing was changed. Give a key, such as a UUID, or leave the header out");
    }
    String scope = String.join("\n", key, user, http.method().name());
    String head =
        String.join(
            "\n", scope, http.uri(), header(http, "If-Match"), header(http, "If-None-Match"), "");
    // With the time of the first attempt, a shard can refuse a retry that it has forgotten.
    Matcher timed = UUID_7.matcher(key);
    boolean isTimed = timed.matches();
    return new RequestIdentity(
        hash(head, body),
        1,
        1,
        isTimed ? Long.parseLong(timed.group(1) + timed.group(2), 16) : nowMs,
        new RequestIdentity.Key(hash(scope + "\n" + resource(http.uri()), Bytes.EMPTY), isTimed));
  }

  /// Returns the path, and the parameter that can name the key in its place. The shard adds the
  /// keyspace.
  private static String resource(String uri) {
    String[] pathAndQuery = uri.split("\\?", 2);
    return pathAndQuery.length == 1
        ? uri
        : Arrays.stream(pathAndQuery[1].split("&", -1))
            .filter(parameter -> parameter.startsWith("key="))
            .collect(joining("", pathAndQuery[0], ""));
  }

  private static String header(HttpServerRequest http, String name) {
    return String.join(", ", http.headers().getAll(name));
  }

  private static Bytes hash(String head, Bytes body) {
    byte[] hash =
        Hashing.sha256().newHasher().putString(head, UTF_8).putBytes(body.array()).hash().asBytes();
    return Bytes.wrap(Arrays.copyOf(hash, RequestIdentity.Key.BYTES));
  }
}
