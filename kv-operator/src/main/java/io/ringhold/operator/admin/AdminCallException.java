package io.ringhold.operator.admin;

import com.google.common.base.Throwables;
import com.google.rpc.ErrorInfo;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.ringhold.api.status.StatusDetails;
import java.time.Duration;
import java.util.List;

/// Signals that the cluster refused an admin RPC of the operator, or that no member responded.
public final class AdminCallException extends Exception {
  private static final long serialVersionUID = 1L;

  private final String reason;
  private final boolean isUnanswered;

  private AdminCallException(String reason, String message, Throwable cause, boolean isUnanswered) {
    super(message, cause);
    this.reason = reason;
    this.isUnanswered = isUnanswered;
  }

  static AdminCallException of(String member, Duration timeout, StatusRuntimeException e) {
    return new AdminCallException(reason(e), member + said(timeout, e), e, false);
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

  /// Returns this failure with the mark that a member may have received the call without answering.
  AdminCallException asUnanswered() {
    return new AdminCallException(reason, String.valueOf(getMessage()), this, true);
  }

  static AdminCallException nobody() {
    return new AdminCallException(
        "UNREACHABLE", "no member runs", new IllegalStateException("no pods"), false);
  }

  /// @param members the silent members that may have decided a recovery before it was cancelled
  static AdminCallException inDoubt(List<String> members) {
    return new AdminCallException(
        "IN_DOUBT",
        "%s may have decided the recovery already, and must run again to tell"
            .formatted(String.join(", ", members)),
        new IllegalStateException("no answer"),
        false);
  }

  /// Returns the server's reason, such as `EPOCH_OLD`, or the gRPC status code if none was sent.
  public String reason() {
    return reason;
  }

  /// Whether a member may have stored the recovery plan without answering. If so, [#reason] may
  /// come from a different member, which was asked afterwards.
  public boolean isUnanswered() {
    return isUnanswered;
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
