package io.ringhold.server.wire;

import com.google.common.base.Enums;
import com.google.common.base.Strings;
import com.google.common.base.Throwables;
import com.google.protobuf.util.Durations;
import com.google.rpc.ErrorInfo;
import com.google.rpc.RetryInfo;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.ringhold.api.status.StatusDetails;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.failure.Failure;
import io.ringhold.server.shard.Outcome;
import io.ringhold.server.shard.Receipt;
import io.ringhold.server.shard.Refusal;
import io.ringhold.server.tracing.RequestSpan;
import java.net.ConnectException;
import java.time.Duration;
import java.util.Optional;

/// Decodes the gRPC errors that [GrpcErrors] has encoded on another node.
public final class ErrorReader {
  private ErrorReader() {}

  /// Returns the error's `ErrorInfo`, or empty if the error does not come from Ringhold.
  public static Optional<ErrorInfo> info(Throwable e) {
    return StatusDetails.find(e, ErrorInfo.class);
  }

  /// Returns the write outcome that an error stands for; empty if none does, as for invalid input.
  public static Optional<Outcome> outcome(StatusRuntimeException e) {
    ErrorInfo info = info(e).orElse(ErrorInfo.getDefaultInstance());
    return switch (info.getReason()) {
      case Errors.CONDITION_FAILED,
          Errors.FENCED,
          Errors.TOO_MANY_LEASES,
          Errors.NOT_A_NUMBER,
          Errors.OVERFLOW,
          Errors.NO_SUCH_KEY,
          Errors.LEASED ->
          Optional.of(
              new Outcome.ConditionFailed(
                  receipt(info), (int) number(info, "operation"), number(info, "current_version")));
      case Errors.SESSION_EXPIRED ->
          Optional.of(
              new Outcome.SessionExpired(
                  receipt(info), description(e), number(info, Errors.SHARD_TIME_MS)));
      case Errors.CLOCK_AHEAD ->
          Optional.of(
              new Outcome.ClockAhead(receipt(info), description(e), retryAfterMs(e).orElse(0L)));
      case Errors.INDETERMINATE ->
          Optional.of(new Outcome.Indeterminate(description(e).replace(Errors.FIND_OUT, "")));
      default -> refusal(e).map(Outcome.Refused::new);
    };
  }

  /// Returns the receipt in an error's metadata. Its term is 0, because errors do not carry one.
  private static Receipt receipt(ErrorInfo info) {
    return new Receipt((int) number(info, "shard"), 0, number(info, "index"));
  }

  private static long number(ErrorInfo info, String name) {
    return Long.parseLong(info.getMetadataOrDefault(name, "0"));
  }

  public static Optional<Refusal> refusal(StatusRuntimeException e) {
    ErrorInfo info = info(e).orElse(ErrorInfo.getDefaultInstance());
    String leader = Strings.emptyToNull(info.getMetadataOrDefault("leader", ""));
    return reason(info).map(reason -> new Refusal(reason, description(e), leader));
  }

  private static Optional<Refusal.Reason> reason(ErrorInfo info) {
    return info.getReason().equals(Errors.NOT_APPLIED)
        ? Optional.of(Refusal.Reason.DEADLINE)
        : Enums.getIfPresent(Refusal.Reason.class, info.getReason()).toJavaUtil();
  }

  /// Converts a gRPC error to a [Failure]. One without an `ErrorInfo` counts as indeterminate.
  public static Failure failure(StatusRuntimeException e) {
    ErrorInfo info =
        info(e).orElseGet(() -> ErrorInfo.newBuilder().setReason(Errors.INDETERMINATE).build());
    return new Failure(
        new Failure.Facts(
            Enums.getIfPresent(Failure.Kind.class, e.getStatus().getCode().name())
                .or(Failure.Kind.UNKNOWN),
            info.getReason(),
            description(e),
            info.getMetadataMap(),
            retryAfterMs(e).map(Duration::ofMillis).orElse(null),
            outcome(e).orElse(null)));
  }

  public static boolean isIndeterminate(Throwable e) {
    return info(e).map(ErrorInfo::getReason).filter(Errors.INDETERMINATE::equals).isPresent();
  }

  /// Whether the status code blames the request itself, so that no retry on any node would succeed.
  public static boolean isFinal(StatusRuntimeException e) {
    return switch (e.getStatus().getCode()) {
      case FAILED_PRECONDITION, NOT_FOUND, INVALID_ARGUMENT, ALREADY_EXISTS, OUT_OF_RANGE -> true;
      default -> false;
    };
  }

  /// Whether the request surely did not reach the other node, for want of a connection.
  public static boolean isNeverSent(StatusRuntimeException e) {
    return Throwables.getCausalChain(e).stream().anyMatch(ConnectException.class::isInstance);
  }

  /// Returns the status description without gRPC's code prefix, or the code if there is none.
  public static String description(StatusRuntimeException e) {
    String description = e.getStatus().getDescription();
    return description == null ? e.getStatus().getCode().toString() : description;
  }

  /// Returns `REASON: description`, the form in which a node reports why it does not start.
  public static String reasonAndDescription(StatusRuntimeException e) {
    return info(e).map(info -> info.getReason() + ": ").orElse("") + description(e);
  }

  /// Returns the error's retry delay, or empty if the error does not say that a retry is safe.
  private static Optional<Long> retryAfterMs(Throwable e) {
    return StatusDetails.find(e, RetryInfo.class)
        .map(retry -> Durations.toMillis(retry.getRetryDelay()));
  }

  /// Returns an error's reason, such as `NOT_LEADER`, or its gRPC code if it has no `ErrorInfo`.
  public static String reason(Throwable error) {
    if (error instanceof Failure failure) {
      return failure.facts().reason();
    }
    return info(error)
        .map(ErrorInfo::getReason)
        .orElseGet(() -> io.grpc.Status.fromThrowable(error).getCode().name());
  }

  /// Returns `ok` for a successful call, and otherwise its error's reason or gRPC code.
  public static String outcomeName(io.grpc.Status status, Metadata trailers) {
    return status.isOk() ? RequestSpan.OK : reason(status.asRuntimeException(trailers));
  }
}
