package io.ringhold.server.failure;

import io.ringhold.server.shard.Outcome;
import io.ringhold.server.shard.Refusal;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The protocol-independent error of a request: why it failed, and whether it may have been
/// applied. The gRPC and HTTP adapters each convert it to their own form.
public final class Failure extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /// The kinds of failure, named like the status codes of gRPC.
  public enum Kind {
    CANCELLED,
    UNKNOWN,
    INVALID_ARGUMENT,
    DEADLINE_EXCEEDED,
    NOT_FOUND,
    PERMISSION_DENIED,
    RESOURCE_EXHAUSTED,
    FAILED_PRECONDITION,
    ABORTED,
    OUT_OF_RANGE,
    UNAVAILABLE,
    UNAUTHENTICATED
  }

  /// @param reason a row of docs/reference/errors.md
  /// @param retryAfter null unless the same request can safely be sent again
  /// @param outcome what a shard has answered, if that is the cause
  public record Facts(
      Kind kind,
      String reason,
      String message,
      Map<String, String> metadata,
      @Nullable Duration retryAfter,
      @Nullable Outcome outcome) {}

  private final transient Facts facts;

  public Failure(Facts facts) {
    super(facts.message(), null, false, false);
    this.facts = facts;
  }

  public Facts facts() {
    return facts;
  }

  public boolean is(String reason) {
    return facts.reason().equals(reason);
  }

  public boolean isIndeterminate() {
    return is(Errors.INDETERMINATE);
  }

  /// Whether the failure's kind blames the request, so that a retry on any node is pointless.
  public boolean isFinal() {
    return switch (facts.kind()) {
      case FAILED_PRECONDITION, NOT_FOUND, INVALID_ARGUMENT, OUT_OF_RANGE, PERMISSION_DENIED ->
          true;
      default -> false;
    };
  }

  /// Returns the condition that did not hold, or null if the failure has another cause.
  public Outcome.@Nullable ConditionFailed failedCondition() {
    return facts.outcome() instanceof Outcome.ConditionFailed failed ? failed : null;
  }

  public boolean isRefusal(Refusal.Reason reason) {
    return facts.outcome() instanceof Outcome.Refused(var refusal) && refusal.reason() == reason;
  }
}
