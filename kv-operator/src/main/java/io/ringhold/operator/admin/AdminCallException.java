package io.ringhold.operator.admin;

import com.google.common.base.Throwables;
import com.google.rpc.ErrorInfo;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.ringhold.api.status.StatusDetails;
import java.time.Duration;

/// Signals that the cluster refused an admin RPC of the operator, or that no member responded.
public final class AdminCallException extends Exception {
  private static final long serialVersionUID = 1L;

  private final String reason;

  private AdminCallException(String reason, String message, Throwable cause) {
    super(message, cause);
    this.reason = reason;
  }

  static AdminCallException of(String member, Duration timeout, StatusRuntimeException e) {
    return new AdminCallException(reason(e), member + said(timeout, e), e);
  }

  /// Returns the text after a member's name in an error, such as " did not answer within 8 s".
  private static String said(Duration timeout, StatusRuntimeException e) {
    if (e.getStatus().getCode() == Status.Code.DEADLINE_EXCEEDED) {
      return " did not answer within %d s".formatted(timeout.toSeconds());
    }
    String why = e.getStatus().getDescription();
    // Only what has come from a server has headers.
    Metadata headers = e.getTrailers();
    if (e.getStatus().getCode() == Status.Code.UNAVAILABLE
        && (headers == null || headers.keys().isEmpty())) {
      return " cannot be reached (%s)".formatted(root(e));
    }
    return ": " + (why == null ? e.getStatus().getCode() : why);
  }

  static AdminCallException nobody() {
    return new AdminCallException(
        "UNREACHABLE", "no member runs", new IllegalStateException("no pods"));
  }

  /// Returns the server's reason, such as `EPOCH_OLD`, or the gRPC status code if none was sent.
  public String reason() {
    return reason;
  }

  /// Returns the root cause's message after its last ": ", which omits addresses and call names.
  private static String root(StatusRuntimeException e) {
    return String.valueOf(Throwables.getRootCause(e).getMessage()).replaceFirst("^.*: ", "");
  }

  private static String reason(StatusRuntimeException e) {
    return StatusDetails.find(e, ErrorInfo.class)
        .map(ErrorInfo::getReason)
        .orElse(e.getStatus().getCode().name());
  }
}
