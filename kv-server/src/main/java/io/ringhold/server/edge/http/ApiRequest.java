package io.ringhold.server.edge.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.netty.handler.timeout.IdleStateHandler;
import io.ringhold.bytes.Bytes;
import io.ringhold.json.JsonText;
import io.ringhold.server.edge.login.AuthInterceptor;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.request.Caller;
import io.ringhold.server.shard.Condition;
import io.ringhold.server.shard.ReadLevel;
import io.ringhold.server.shard.Receipt;
import io.ringhold.server.shard.RequestIdentity;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.impl.ConnectionBase;
import java.net.URLDecoder;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Parses the path, query parameters and headers of an HTTP request. `%XX` stands for one byte, so
/// keys need not be text.
final class ApiRequest {
  private static final Pattern DURATION =
      Pattern.compile("([1-9]\\d{0,8})(s|m|h|d)?|([1-9]\\d{0,14})ms");
  private static final Pattern LEVEL =
      Pattern.compile("linearizable|stale|bounded:\\d{1,9}|session:\\d{1,5}:\\d{1,18}:\\d{1,18}");
  private static final Pattern FENCE = Pattern.compile("(?s)(.+):(\\d{1,18})");
  private static final Pattern TAG = Pattern.compile("\"[1-9]\\d{0,17}\"");
  private static final Pattern NOT_ACCEPTABLE = Pattern.compile("(?i);\\s*q=0(\\.0*)?\\s*(;|$)");

  private final HttpServerRequest http;
  private final Map<String, Bytes> parameters = new HashMap<>();
  private final Bytes body;
  private final Caller caller;

  /// Refuses a request that contains anything which its route does not understand.
  ApiRequest(HttpServerRequest http, Route route, Bytes body, Caller caller) {
    this.caller = caller;
    this.http = http;
    this.body = body;
    for (String pair : requireNonNullElse(http.query(), "").split("&", -1)) {
      if (!pair.isEmpty()) {
        String[] parts = pair.split("=", 2);
        route.requireParameter(parts[0], parts.length < 2 ? "" : parts[1]);
        if (parts.length < 2 || parameters.put(parts[0], decode(parts[1])) != null) {
          throw HttpErrors.invalid(
              "the parameter '%s' is given twice, or has no '='; nothing was done"
                  .formatted(parts[0]));
        }
      }
    }
    route.requireBody(body.length());
    route.requireConditions(http.headers());
  }

  private static Bytes decode(String text) {
    try {
      return Bytes.wrap(URLDecoder.decode(text, ISO_8859_1).getBytes(ISO_8859_1));
    } catch (IllegalArgumentException _) {
      throw HttpErrors.invalid(
          "a % in the URL needs two hexadecimal digits; write %25 for the sign itself");
    }
  }

  Caller caller() {
    return caller;
  }

  Executor eventLoop() {
    return ((ConnectionBase) http.connection()).channel().eventLoop();
  }

  /// Prepares the next step of a request that takes long.
  ///
  /// @throws io.ringhold.server.failure.Failure if the client has gone, or its login has ended
  void keepAlive() {
    if (http.response().closed()) {
      throw Errors.clientHasGone();
    }
    AuthInterceptor.recheck();
    caller.call().memory().shrinksTo(0);
    // No bytes flow while the node works, so the connection would be closed as idle.
    var channel = ((ConnectionBase) http.connection()).channel();
    if (channel.pipeline().get(IdleStateHandler.class) instanceof IdleStateHandler idle) {
      channel.eventLoop().execute(idle::resetReadTimeout);
    }
  }

  Bytes body() {
    return body;
  }

  /// Returns the body as the value to store. A JSON body is validated and converted to UTF-8.
  Bytes value() {
    Bytes value = body;
    if (hasMediaType("Content-Type", ApiResponse.JSON)) {
      value = JsonBody.inUtf8(value);
      var _ = JsonText.parse(value);
    }
    refuse("Send the whole value as it shall be stored", "Content-Encoding", "Content-Range");
    return value;
  }

  JsonText json() {
    return JsonText.parse(JsonBody.inUtf8(body));
  }

  /// Returns the percent-decoded path after the endpoint's prefix: `a/b` for `/api/v1/kv/a/b`.
  Bytes name() {
    String path = requireNonNull(http.path());
    return decode(path.substring(path.indexOf('/', HttpApi.ROOT.length()) + 1).replace("+", "%2B"));
  }

  Bytes key() {
    if (!parameters.containsKey("key")) {
      return name();
    }
    if (name().length() > 0) {
      throw HttpErrors.invalid("give the key in the path or as a parameter, not both");
    }
    return bytes("key");
  }

  Bytes bytes(String parameter) {
    return parameters.getOrDefault(parameter, Bytes.EMPTY);
  }

  String text(String parameter) {
    return new String(bytes(parameter).array(), UTF_8);
  }

  String keyspace() {
    return text("keyspace");
  }

  boolean flag(String parameter) {
    return switch (text(parameter)) {
      case "true" -> true;
      case "false", "" -> false;
      default -> throw HttpErrors.invalid(parameter + " must be true or false");
    };
  }

  /// Returns the value of a flag, or null if the request leaves the choice to the node.
  @Nullable Boolean choice(String parameter) {
    return isGiven(parameter) ? flag(parameter) : null;
  }

  boolean isGiven(String parameter) {
    return parameters.containsKey(parameter);
  }

  boolean has(String header) {
    return http.headers().contains(header);
  }

  String header(String name) {
    return String.join(", ", http.headers().getAll(name));
  }

  /// Whether a header names exactly this media type, and does not rule it out with `q=0`.
  boolean hasMediaType(String header, String type) {
    return Arrays.stream(header(header).split(",", -1))
        .filter(one -> !NOT_ACCEPTABLE.matcher(one).find())
        .anyMatch(one -> one.split(";", 2)[0].strip().equalsIgnoreCase(type));
  }

  /// Returns a duration parameter in milliseconds, or 0 if it is not given.
  long millis(String parameter) {
    if (!isGiven(parameter)) {
      return 0;
    }
    Matcher duration = DURATION.matcher(text(parameter));
    if (!duration.matches()) {
      throw HttpErrors.invalid(
          parameter + " must be seconds above 0, or a duration such as 500ms, 10s, 2m, 3h or 4d");
    }
    if (duration.group(3) != null) {
      return Long.parseLong(duration.group(3));
    }
    TimeUnit unit =
        switch (duration.group(2)) {
          case "m" -> TimeUnit.MINUTES;
          case "h" -> TimeUnit.HOURS;
          case "d" -> TimeUnit.DAYS;
          case null, default -> TimeUnit.SECONDS;
        };
    return unit.toMillis(Long.parseLong(duration.group(1)));
  }

  long increment() {
    try {
      return Long.parseLong(text("increment").strip()); // in a URL, a plus stands for a space
    } catch (NumberFormatException _) {
      throw HttpErrors.invalid("increment must be a whole number of 64 bits, as in increment=1");
    }
  }

  /// Returns the read level that the request names, or null if it names none.
  @Nullable ReadLevel level() {
    String text = text("level");
    if (!text.isEmpty() && !LEVEL.matcher(text).matches()) {
      throw HttpErrors.invalid(
          "level must be linearizable, stale, bounded:MILLISECONDS or session:RECEIPT");
    }
    String[] parts = text.split(":", -1);
    return switch (parts[0]) {
      case "stale" -> new ReadLevel.Stale();
      case "bounded" -> new ReadLevel.Bounded(Duration.ofMillis(Long.parseLong(parts[1])));
      case "session" ->
          new ReadLevel.Session(
              new Receipt(
                  Integer.parseInt(parts[1]), Long.parseLong(parts[2]), Long.parseLong(parts[3])));
      case "linearizable" -> new ReadLevel.Linearizable();
      default -> null;
    };
  }

  Condition condition() {
    return fenced(versionCondition());
  }

  /// Returns the condition `also`. If the query has `fence=LEASE:TOKEN`, the result also requires
  /// that the lease is held with that token, and with `attach=true` it attaches the key to it.
  Condition fenced(Condition also) {
    if (!isGiven("fence") && !flag("attach")) {
      return also;
    }
    Matcher fence = FENCE.matcher(new String(bytes("fence").array(), ISO_8859_1));
    if (!fence.matches()) {
      throw HttpErrors.invalid("fence must be a lease and its token, such as jobs:17");
    }
    Bytes lease = Bytes.wrap(fence.group(1).getBytes(ISO_8859_1));
    return new Condition.IfHeld(lease, Long.parseLong(fence.group(2)), flag("attach"), also);
  }

  private Condition versionCondition() {
    if (!has("If-Match") && !has("If-None-Match")) {
      return new Condition.None();
    }
    if (!has("If-Match") && header("If-None-Match").equals("*")) {
      return new Condition.IfAbsent();
    }
    if (!has("If-None-Match") && TAG.matcher(header("If-Match")).matches()) {
      return new Condition.IfVersion(Long.parseLong(header("If-Match").replace("\"", "")));
    }
    throw HttpErrors.invalid(
        "a write takes either If-None-Match: * or If-Match with one version in double quotes");
  }

  @Nullable RequestIdentity identity(long nowMs) {
    return IdempotencyKey.identity(http, caller.who().name(), body, nowMs);
  }

  /// Refuses the request if it has one of these headers, which this form of it cannot obey.
  void refuse(String advice, String... headers) {
    for (String header : headers) {
      if (has(header)) {
        throw HttpErrors.unsupported(header, advice);
      }
    }
  }
}
