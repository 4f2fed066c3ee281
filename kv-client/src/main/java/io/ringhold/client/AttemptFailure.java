package io.ringhold.client;

import io.grpc.Status;
import java.net.ConnectException;
import java.nio.channels.UnresolvedAddressException;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Describes why one RPC attempt failed, and whether its request may have been applied.
///
/// @param reason a code in capitals, from the server or from this client
/// @param message one sentence for a person
/// @param retryAfter the retry delay that the server asks for; zero if it names none
record AttemptFailure(
    Verdict verdict,
    String reason,
    String message,
    Map<String, String> metadata,
    Duration retryAfter,
    @Nullable Throwable cause) {

  /// The reason given when the shard has evaluated the condition, and did not apply the request.
  static final String CONDITION_FAILED = "CONDITION_FAILED";

  /// The reason given when the node no longer has the shard, because the client's map is stale.
  static final String SHARD_MOVED = "SHARD_MOVED";

  /// The reason given when an unfinished transaction holds a key. The node itself is healthy.
  static final String LOCKED = "LOCKED";

  /// The reason given when the request's address leads to a different cluster.
  static final String WRONG_CLUSTER = "WRONG_CLUSTER";

  /// The reason given when the caller has given up. It says nothing about the node.
  private static final String INTERRUPTED = "INTERRUPTED";

  static final AttemptFailure CLOSED = own(Verdict.UNABLE, "CLOSED", "the client is closed", null);

  static final AttemptFailure OF_OTHER_CLUSTER =
      own(
          Verdict.REFUSED,
          WRONG_CLUSTER,
          "the endpoints lead to another cluster than the one that this operation, or its version or fence, belongs to; nothing was changed there. If that cluster is meant, read again and begin anew",
          null);

  /// Whether the request may have been applied, and whether a retry can succeed.
  enum Verdict {
    /// The server rejected the request, and would reject a retry too.
    REFUSED,
    /// The server has certainly not applied the request, but a retry may succeed.
    NOT_NOW,
    /// The request was certainly not applied, and a retry is useless: the server needs an
    /// administrator's help, or the caller has given up.
    UNABLE,
    /// The request was never sent to the node.
    UNREACHABLE,
    /// The request was sent and no response came, so it may have been applied.
    LOST,
    /// The server reports that the request failed midway, so it may have been applied.
    IN_DOUBT,
    /// The program at the address is not a Ringhold node, or belongs to another cluster.
    STRANGER
  }

  static AttemptFailure own(
      Verdict verdict, String reason, String message, @Nullable Throwable cause) {
    return new AttemptFailure(verdict, reason, message, Map.of(), Duration.ZERO, cause);
  }

  static AttemptFailure interrupted(boolean sent, String message, @Nullable Throwable cause) {
    return own(sent ? Verdict.IN_DOUBT : Verdict.UNABLE, INTERRUPTED, message, cause);
  }

  boolean isInterruption() {
    return reason.equals(INTERRUPTED);
  }

  /// Whether the attempt's time ended before there was a connection or an answer.
  boolean isTimeout() {
    return reason.equals("TIMEOUT")
        || (reason.equals("UNREACHABLE")
            && cause != null
            && Status.fromThrowable(cause).getCode() == Status.Code.DEADLINE_EXCEEDED);
  }

  /// Whether the connection was refused, the host is unknown, or a non-Ringhold program answered.
  boolean isNobodyThere() {
    return (verdict == Verdict.STRANGER && !reason.equals(WRONG_CLUSTER))
        || (verdict == Verdict.UNREACHABLE
            && GrpcErrorClassifier.causes(cause)
                .anyMatch(
                    c -> c instanceof ConnectException || c instanceof UnresolvedAddressException));
  }

  /// Whether the connection failed or led to a wrong peer, so a new one may reach a different node.
  boolean mayBeAnotherNodeNext() {
    return verdict == Verdict.UNREACHABLE
        || verdict == Verdict.STRANGER
        || reason.equals("CONNECTION_LOST");
  }

  KvException as(KvException.Kind kind) {
    return as(kind, message);
  }

  KvException as(KvException.Kind kind, String message) {
    return KvException.of(kind, reason, message, metadata, cause);
  }
}
