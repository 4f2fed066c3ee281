package io.ringhold.server.wire;

import com.google.protobuf.Any;
import com.google.protobuf.util.Durations;
import com.google.rpc.Code;
import com.google.rpc.ErrorInfo;
import com.google.rpc.RetryInfo;
import com.google.rpc.Status;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import io.ringhold.server.shard.Leases;
import io.ringhold.server.shard.Outcome;
import io.ringhold.server.shard.Refusal;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Every error that leaves this node: a gRPC status, an `ErrorInfo` of domain `ringhold.io`, and a
/// `RetryInfo` where a retry is safe.
public final class Errors {
  static final String CONDITION_FAILED = "CONDITION_FAILED";
  static final String FENCED = "FENCED";
  static final String TOO_MANY_LEASES = "TOO_MANY_LEASES";
  static final String SESSION_EXPIRED = "SESSION_EXPIRED";
  static final String CLOCK_AHEAD = "CLOCK_AHEAD";
  static final String INDETERMINATE = "INDETERMINATE";
  static final String NOT_APPLIED = "NOT_APPLIED";

  /// Ends the message of everything that is indeterminate.
  public static final String FIND_OUT =
      ". Retry with the same client_id and request_id, or read the key";

  private static final String DOMAIN = "ringhold.io";
  private static final Set<String> INVALID = Set.of("LIMIT_EXCEEDED", "INVALID_NAME");
  private static final Duration SOON = Duration.ofMillis(50);
  private static final Duration LATER = Duration.ofMillis(250);

  private Errors() {}

  public static StatusRuntimeException limit(String what, long is, long max, String unit) {
    return error(
        Code.INVALID_ARGUMENT,
        "LIMIT_EXCEEDED",
        "%s has %d %s, the limit is %d".formatted(what, is, unit, max),
        Map.of("limit", Long.toString(max), "actual", Long.toString(is), "what", what),
        null);
  }

  public static StatusRuntimeException invalid(String reason, String message) {
    return error(Code.INVALID_ARGUMENT, reason, message, Map.of(), null);
  }

  public static StatusRuntimeException unknownKeyspace(String name) {
    return error(
        Code.NOT_FOUND,
        "UNKNOWN_KEYSPACE",
        "there is no keyspace '%s'; an empty name means 'default'".formatted(name),
        Map.of("keyspace", name),
        null);
  }

  public static StatusRuntimeException denied(String message) {
    return error(Code.PERMISSION_DENIED, "PERMISSION_DENIED", message, Map.of(), null);
  }

  public static StatusRuntimeException overQuota(String message, Duration retryAfter) {
    return error(Code.RESOURCE_EXHAUSTED, "QUOTA_EXCEEDED", message, Map.of(), retryAfter);
  }

  public static StatusRuntimeException historyGone(int shard, long version) {
    return error(
        Code.OUT_OF_RANGE,
        "HISTORY_GONE",
        "shard %d does not have the changes after version %d. The data itself is intact. Start again from now, and then read the keys. The settings ringhold.history-minutes and ringhold.history-mib limit the history"
            .formatted(shard, version),
        Map.of("shard", Integer.toString(shard)),
        null);
  }

  public static StatusRuntimeException keyspaceFull(String message) {
    return error(Code.RESOURCE_EXHAUSTED, "KEYSPACE_FULL", message, Map.of(), null);
  }

  /// The mode or the policy of the keyspace does not allow the request.
  public static StatusRuntimeException wrongMode(String message) {
    return error(Code.FAILED_PRECONDITION, "WRONG_MODE", message, Map.of(), null);
  }

  public static StatusRuntimeException tooFewReplicas(String message) {
    return error(Code.UNAVAILABLE, "TOO_FEW_REPLICAS", message, Map.of(), LATER);
  }

  /// For a write to an AVAILABLE keyspace, which has no identity.
  public static StatusRuntimeException unconfirmed(String message) {
    return error(
        Code.UNKNOWN,
        INDETERMINATE,
        message
            + ". The write may still spread. A retry is another write: an increment may count twice",
        Map.of(),
        null);
  }

  public static StatusRuntimeException unauthenticated(String message) {
    return error(Code.UNAUTHENTICATED, "UNAUTHENTICATED", message, Map.of(), null);
  }

  public static StatusRuntimeException notReady(String message) {
    return error(Code.UNAVAILABLE, "NOT_READY", message, Map.of(), LATER);
  }

  public static StatusRuntimeException conditionFailed(Outcome.ConditionFailed failed) {
    Map<String, String> metadata =
        Map.of(
            "operation", Integer.toString(failed.operation()),
            "current_version", Long.toString(failed.currentVersion()),
            "shard", Integer.toString(failed.receipt().shard()),
            "index", Long.toString(failed.receipt().index()));
    if (failed.currentVersion() == Outcome.ConditionFailed.LEASE_ENDED) {
      return error(
          Code.FAILED_PRECONDITION,
          FENCED,
          "the lease has ended, and somebody else may hold it now; nothing was changed. Acquire it again, and read your data again",
          metadata,
          null);
    }
    if (failed.currentVersion() == Outcome.ConditionFailed.TOO_MANY_LEASES) {
      return error(
          Code.FAILED_PRECONDITION,
          TOO_MANY_LEASES,
          "the names of the leases and attached keys of shard %d have reached the limit of %d bytes; nothing was changed. Release some, or split the shard"
              .formatted(failed.receipt().shard(), Leases.BYTES_MAX),
          metadata,
          null);
    }
    String now =
        failed.currentVersion() == 0
            ? "the key does not exist"
            : "the key is at version " + failed.currentVersion();
    return error(
        Code.FAILED_PRECONDITION,
        CONDITION_FAILED,
        "the condition of operation %d does not hold: %s; nothing was changed"
            .formatted(failed.operation(), now),
        metadata,
        null);
  }

  public static StatusRuntimeException sessionExpired(Outcome.SessionExpired expired) {
    return error(
        Code.FAILED_PRECONDITION,
        SESSION_EXPIRED,
        expired.message(),
        Map.of("shard", Integer.toString(expired.receipt().shard())),
        null);
  }

  public static StatusRuntimeException clockAhead(Outcome.ClockAhead ahead) {
    return error(
        Code.FAILED_PRECONDITION,
        CLOCK_AHEAD,
        ahead.message(),
        Map.of("shard", Integer.toString(ahead.receipt().shard())),
        Duration.ofMillis(Math.max(ahead.waitMs(), LATER.toMillis())));
  }

  public static StatusRuntimeException indeterminate(String message) {
    return error(Code.UNKNOWN, INDETERMINATE, message + FIND_OUT, Map.of(), null);
  }

  /// An SQL statement failed after it had changed rows, or may have.
  public static StatusRuntimeException unfinishedStatement(
      long changed, StatusRuntimeException why) {
    boolean inDoubt = ErrorReader.isIndeterminate(why);
    return error(
        inDoubt ? Code.UNKNOWN : Code.ABORTED,
        inDoubt ? INDETERMINATE : "PARTIALLY_APPLIED",
        "the statement stopped after this call had changed %d%s rows, which stay changed; read them before you run it again. The cause: %s"
            .formatted(
                changed,
                inDoubt ? " or more" : "",
                ErrorReader.description(why).replace(FIND_OUT, "")),
        Map.of("changed", Long.toString(changed)),
        null);
  }

  public static StatusRuntimeException refused(Refusal refusal) {
    Map<String, String> metadata =
        refusal.leader() == null ? Map.of() : Map.of("leader", refusal.leader());
    return switch (refusal.reason()) {
      case NOT_LEADER -> error(Code.UNAVAILABLE, "NOT_LEADER", refusal.message(), metadata, SOON);
      case NO_LEADER -> error(Code.UNAVAILABLE, "NO_LEADER", refusal.message(), metadata, LATER);
      case NOT_READY -> error(Code.UNAVAILABLE, "NOT_READY", refusal.message(), metadata, LATER);
      case SHARD_MOVED -> error(Code.UNAVAILABLE, "SHARD_MOVED", refusal.message(), metadata, SOON);
      case SHARD_SPLIT -> error(Code.UNAVAILABLE, "SHARD_SPLIT", refusal.message(), metadata, SOON);
      case SHARD_UNAVAILABLE ->
          error(Code.UNAVAILABLE, "SHARD_UNAVAILABLE", refusal.message(), metadata, LATER);
      case CLOCKS_DIFFER ->
          error(Code.UNAVAILABLE, "CLOCKS_DIFFER", refusal.message(), metadata, LATER);
      case OVERLOADED -> overloaded(refusal.message(), metadata);
      case DISK_FULL ->
          error(Code.RESOURCE_EXHAUSTED, "DISK_FULL", refusal.message(), metadata, null);
      case DEADLINE ->
          error(Code.DEADLINE_EXCEEDED, NOT_APPLIED, refusal.message(), metadata, SOON);
    };
  }

  public static StatusRuntimeException overloaded(String message) {
    return overloaded(message, Map.of());
  }

  private static StatusRuntimeException overloaded(String message, Map<String, String> metadata) {
    return error(Code.RESOURCE_EXHAUSTED, "OVERLOADED", message, metadata, LATER);
  }

  public static StatusRuntimeException tooManyAtOnce(int limit) {
    return overloaded(
        "this node gets more requests than it can work on, and takes %d at once for now; nothing was done, try again later"
            .formatted(limit),
        Map.of("limit", Integer.toString(limit)));
  }

  /// The requests and answers under way take all that they may.
  public static StatusRuntimeException noMemory(long limit) {
    return overloaded(
        "this node has no memory left for the call: all requests and answers under way share %d MiB; nothing was done. Read answers sooner, or ask for less at once"
            .formatted(limit >> 20),
        Map.of("limit", Long.toString(limit)));
  }

  public static StatusRuntimeException tooManyWatches(String who, long limit) {
    return overloaded(
        "too many watches on this node: the limit for %s is %d. Watch one prefix instead of many keys, or give the node more memory"
            .formatted(who, limit),
        Map.of("limit", Long.toString(limit)));
  }

  /// Nobody could be asked who knows the cluster: says nothing about it, and nothing was changed.
  public static StatusRuntimeException metaUnavailable(String message) {
    return error(Code.UNAVAILABLE, "META_UNAVAILABLE", message, Map.of(), LATER);
  }

  /// A verb that cannot be carried out; nothing was changed.
  public static StatusRuntimeException verbRefused(String reason, String message) {
    Code code =
        reason.startsWith("UNKNOWN_")
            ? Code.NOT_FOUND
            : INVALID.contains(reason) ? Code.INVALID_ARGUMENT : Code.FAILED_PRECONDITION;
    return error(code, reason, message, Map.of(), null);
  }

  private static StatusRuntimeException error(
      Code code,
      String reason,
      String message,
      Map<String, String> metadata,
      @Nullable Duration retryAfter) {
    ErrorInfo info =
        ErrorInfo.newBuilder().setDomain(DOMAIN).setReason(reason).putAllMetadata(metadata).build();
    Status.Builder status =
        Status.newBuilder()
            .setCode(code.getNumber())
            .setMessage(message)
            .addDetails(Any.pack(info));
    if (retryAfter != null) {
      status.addDetails(
          Any.pack(
              RetryInfo.newBuilder()
                  .setRetryDelay(Durations.fromMillis(retryAfter.toMillis()))
                  .build()));
    }
    return StatusProto.toStatusRuntimeException(status.build());
  }

  public static void close(ServerCall<?, ?> call, StatusRuntimeException why) {
    Metadata trailers = why.getTrailers();
    call.close(why.getStatus(), trailers == null ? new Metadata() : trailers);
  }
}
