package io.ringhold.server.edge.http;

import io.ringhold.server.failure.Errors;
import io.ringhold.server.failure.Failure;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerResponse;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Renders errors as `application/problem+json` (RFC 9457), with the same reasons as in gRPC.
final class HttpErrors {
  static final String UNKNOWN_PATH = "UNKNOWN_PATH";
  static final String WRONG_METHOD = "WRONG_METHOD";
  static final String NOT_FOUND = "NOT_FOUND";
  static final String NOT_JSON = "NOT_JSON";
  static final String NOT_MERGE_PATCH = "NOT_MERGE_PATCH";

  /// The metadata of a failure, and the member of its problem, with the cursor of unfinished work.
  static final String CURSOR = "cursor";

  private HttpErrors() {}

  static Failure invalid(String message) {
    return Errors.invalid("INVALID_REQUEST", message);
  }

  static Failure unsupported(String header, String advice) {
    return invalid(
        "this request does not support %s; nothing was done. %s".formatted(header, advice));
  }

  static Failure invalidJson(@Nullable String why) {
    return Errors.invalid("INVALID_JSON", why + "; nothing was changed");
  }

  static Failure unknownPath() {
    return Errors.invalid(
        UNKNOWN_PATH,
        "there is no such path. Those of the API begin with /api/v1/, and /api.html lists them");
  }

  static Future<Void> send(HttpServerResponse response, int status, Failure failure) {
    ApiResponse reply = of(status, failure.facts());
    reply.headers().forEach(response::putHeader);
    return response.setStatusCode(status).end(Buffer.buffer(reply.body().array()));
  }

  static ApiResponse of(Failure failure) {
    return of(status(failure.facts().reason(), failure.facts().kind()), failure.facts());
  }

  private static ApiResponse of(int status, Failure.Facts facts) {
    Map<String, Object> problem = new LinkedHashMap<>();
    problem.put("status", status);
    problem.put("reason", facts.reason());
    String findOut = ". Retry with the same Idempotency-Key if it had one, or read the key";
    problem.put("detail", facts.message().replace(Errors.FIND_OUT, findOut));
    Map<String, String> metadata = new LinkedHashMap<>(facts.metadata());
    if (metadata.remove(CURSOR) instanceof String cursor) {
      problem.put(CURSOR, cursor);
    }
    problem.put("metadata", metadata);
    ApiResponse reply =
        ApiResponse.of(status, "application/problem+json", ApiResponse.line(problem));
    if (status == 415) {
      return reply.with("Accept-Patch", "application/merge-patch+json");
    }
    return status == 401
        // Basic works too, but would make a browser open its own dialog, and remember the password.
        ? reply.with("WWW-Authenticate", "Bearer realm=\"ringhold\"")
        : facts.retryAfter() instanceof Duration wait
            ? reply.with("Retry-After", Math.ceilDiv(wait.toMillis(), 1_000))
            : reply;
  }

  private static int status(String reason, Failure.Kind kind) {
    return switch (reason) {
      case UNKNOWN_PATH, NOT_FOUND, Errors.NO_SUCH_KEY -> 404;
      case WRONG_METHOD -> 405;
      case NOT_JSON -> 409;
      case "HISTORY_GONE", Errors.SNAPSHOT_ENDED -> 410;
      case "CONDITION_FAILED", "FENCED" -> 412;
      case "LIMIT_EXCEEDED" -> 413;
      case NOT_MERGE_PATCH -> 415;
      case "QUOTA_EXCEEDED" -> 429;
      // Not 502 to 504, which proxies retry.
      case "INDETERMINATE" -> 500;
      case "KEYSPACE_FULL", "DISK_FULL" -> 507;
      default ->
          switch (kind) {
            case INVALID_ARGUMENT -> 400;
            case UNAUTHENTICATED -> 401;
            case PERMISSION_DENIED -> 403;
            case NOT_FOUND -> 404;
            case FAILED_PRECONDITION, ABORTED -> 409;
            default -> 503;
          };
    };
  }
}
