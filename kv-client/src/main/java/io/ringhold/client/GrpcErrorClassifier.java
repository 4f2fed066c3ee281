package io.ringhold.client;

import io.grpc.Status;
import io.ringhold.client.AttemptFailure.Verdict;
import java.nio.channels.UnresolvedAddressException;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Classifies a gRPC exception as an [AttemptFailure]. Unless it is certain that the request was
/// not applied, the verdict is `LOST` or `IN_DOUBT`.
final class GrpcErrorClassifier {
  /// The error reasons that guarantee that the server has not begun the request.
  private static final Set<String> NOT_BEGUN =
      Set.of(
          "NOT_LEADER",
          "NO_LEADER",
          "NOT_READY",
          "OVERLOADED",
          "SHARD_UNAVAILABLE",
          AttemptFailure.SHARD_MOVED,
          "SHARD_SPLIT",
          "META_UNAVAILABLE");

  // Netty's and gRPC's words for an answer that is not HTTP/2, or HTTP/2 without gRPC in it.
  private static final Set<String> FOREIGN_WORDS =
      Set.of("first received frame was not settings", "invalid content-type", "http/1.");

  private static final String OVERSIZED = "gRPC message exceeds maximum size ";

  // gRPC's words for a proxy's own answers.
  private static final String TOO_LARGE = "HTTP status code 413";
  private static final String BAD_GATEWAY = "HTTP status code 502";

  private GrpcErrorClassifier() {}

  /// @param sent whether any of the request may have left for the node
  static AttemptFailure of(Exception thrown, boolean sent, String address) {
    var status = Status.fromThrowable(thrown);
    var error = ServerError.of(thrown);
    // This is how an older node reports UNIMPLEMENTED for one request in a pipeline.
    if (error != null && error.info().getReason().equals("UNKNOWN_REQUEST")) {
      return byTransport(Status.UNIMPLEMENTED, thrown, sent, address);
    }
    if (error != null && error.info().getReason().equals(AttemptFailure.WRONG_CLUSTER)) {
      return otherCluster(address, error.info().getMetadataMap());
    }
    return error == null
        ? byTransport(status, thrown, sent, address)
        : byServer(status, error, thrown);
  }

  static AttemptFailure otherCluster(String address, Map<String, String> metadata) {
    String message =
        address
            + " leads to another cluster, so nothing was done there; check the endpoints, and behind a tunnel set RINGHOLD_CONNECT_TO";
    return new AttemptFailure(
        Verdict.STRANGER, AttemptFailure.WRONG_CLUSTER, message, metadata, Duration.ZERO, null);
  }

  private static AttemptFailure byServer(Status status, ServerError error, Exception thrown) {
    String reason = error.info().getReason();
    String description = status.getDescription();
    return new AttemptFailure(
        verdict(status.getCode(), reason, error),
        reason,
        description == null ? reason : description,
        error.info().getMetadataMap(),
        error.retryAfter(),
        thrown);
  }

  private static Verdict verdict(Status.Code code, String reason, ServerError error) {
    if (NOT_BEGUN.contains(reason) || !error.retryAfter().isZero()) {
      return Verdict.NOT_NOW;
    }
    if (reason.equals("DISK_FULL")) {
      return Verdict.UNABLE;
    }
    return isRefusal(code) ? Verdict.REFUSED : Verdict.IN_DOUBT;
  }

  private static AttemptFailure byTransport(
      Status status, Exception thrown, boolean sent, String address) {
    if (causes(thrown).anyMatch(InterruptedException.class::isInstance)) {
      return AttemptFailure.interrupted(sent, "interrupted before the answer came", thrown);
    }
    String words = String.valueOf(status.getDescription());
    // Each of our calls has one message, and a node begins nothing before it has all of that.
    if (words.contains(TOO_LARGE)) {
      return AttemptFailure.own(
          Verdict.REFUSED,
          "LIMIT_EXCEEDED",
          "the proxy at %s refused the request as too large. Send less, or let the proxy take 8 MiB: in nginx, set client_max_body_size 8m"
              .formatted(address),
          thrown);
    }
    if (words.contains(BAD_GATEWAY)) {
      return AttemptFailure.own(
          Verdict.LOST,
          "CONNECTION_LOST",
          "the proxy at %s got no answer from a node. If the nodes run, check that it speaks HTTP/2 to their gRPC port: grpc_pass in nginx, and mode tcp or proto h2 in haproxy"
              .formatted(address),
          thrown);
    }
    // A gateway says in HTML that a node did not answer it: that node may have got the request.
    // gRPC turns HTTP 502 to 504 into UNAVAILABLE, and 500 or 408 into UNKNOWN.
    boolean byGateway =
        sent
            && (status.getCode() == Status.Code.UNAVAILABLE
                || status.getCode() == Status.Code.UNKNOWN);
    if (status.getCode() == Status.Code.UNIMPLEMENTED || (isForeign(thrown) && !byGateway)) {
      return AttemptFailure.own(
          Verdict.STRANGER,
          "NOT_RINGHOLD",
          address
              + " answers, but is not a Ringhold node's gRPC port. By default gRPC uses 7400, and HTTP and the console use 7600"
              + (isForeign(thrown)
                  ? ". A proxy must accept HTTP/2: in nginx, add http2 to listen"
                  : ". Or the node is too old for this call: then upgrade it"),
          thrown);
    }
    if (!sent) {
      return AttemptFailure.own(
          Verdict.UNREACHABLE,
          "UNREACHABLE",
          "no node can be reached at %s (%s)".formatted(address, whyNot(status, thrown)),
          thrown);
    }
    if (isRefusalByTransport(status)) {
      return AttemptFailure.own(
          Verdict.REFUSED,
          status.getCode().name(),
          "%s refused the request: %s".formatted(address, rootMessage(thrown)),
          thrown);
    }
    return switch (status.getCode()) {
      case DEADLINE_EXCEEDED ->
          AttemptFailure.own(Verdict.LOST, "TIMEOUT", address + " did not answer in time", thrown);
      case UNAVAILABLE ->
          AttemptFailure.own(
              Verdict.LOST,
              "CONNECTION_LOST",
              "the connection to %s was lost before it answered (%s)"
                  .formatted(address, rootMessage(thrown)),
              thrown);
      default ->
          AttemptFailure.own(
              Verdict.IN_DOUBT,
              "SERVER_FAILED",
              "%s failed: %s".formatted(address, rootMessage(thrown)),
              thrown);
    };
  }

  /// Whether the transport rejected the request unprocessed. RESOURCE_EXHAUSTED does not prove
  /// that: it also reports a proxy's reset (ENHANCE_YOUR_CALM) and an oversized response.
  private static boolean isRefusalByTransport(Status status) {
    if (status.getCode() != Status.Code.RESOURCE_EXHAUSTED) {
      return isRefusal(status.getCode());
    }
    String words = String.valueOf(status.getDescription());
    return words.contains(OVERSIZED) && !words.contains(OVERSIZED + KvClient.MESSAGE_BYTES_MAX);
  }

  // The codes with which a server turns down what it was asked, before doing any of it.
  private static boolean isRefusal(Status.Code code) {
    return switch (code) {
      case INVALID_ARGUMENT,
          NOT_FOUND,
          ALREADY_EXISTS,
          PERMISSION_DENIED,
          RESOURCE_EXHAUSTED,
          FAILED_PRECONDITION,
          OUT_OF_RANGE,
          UNIMPLEMENTED,
          UNAUTHENTICATED ->
          true;
      case OK, CANCELLED, UNKNOWN, DEADLINE_EXCEEDED, ABORTED, INTERNAL, UNAVAILABLE, DATA_LOSS ->
          false;
    };
  }

  private static boolean isForeign(Throwable thrown) {
    return causes(thrown)
        .map(cause -> String.valueOf(cause.getMessage()).toLowerCase(Locale.ROOT))
        .anyMatch(message -> FOREIGN_WORDS.stream().anyMatch(message::contains));
  }

  static Stream<Throwable> causes(@Nullable Throwable thrown) {
    return Stream.iterate(thrown, cause -> cause != null, Throwable::getCause);
  }

  private static String rootMessage(Throwable thrown) {
    Throwable root = causes(thrown).reduce(thrown, (outer, cause) -> cause);
    if (root instanceof UnresolvedAddressException) {
      return "the host name is not known";
    }
    String message = root.getMessage();
    return message == null ? root.getClass().getSimpleName() : message;
  }

  private static String whyNot(Status status, Throwable thrown) {
    if (status.getCode() == Status.Code.DEADLINE_EXCEEDED) {
      return "no connection in time";
    }
    // Netty's "finishConnect(..) failed: Connection refused" is too obscure for users.
    String message = rootMessage(thrown);
    if (message.contains("Network closed for unknown reason")) {
      return "it closed the connection at once; if the nodes speak TLS, give their authority: --cacert, or KvClientOptions.withTls";
    }
    return message.substring(message.lastIndexOf(": ") + 1).strip();
  }
}
