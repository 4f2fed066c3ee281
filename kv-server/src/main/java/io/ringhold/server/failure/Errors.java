package io.ringhold.server.failure;

import io.ringhold.server.failure.Failure.Kind;
import io.ringhold.server.shard.Leases;
import io.ringhold.server.shard.Outcome;
import io.ringhold.server.shard.QueryResult;
import io.ringhold.server.shard.Receipt;
import io.ringhold.server.shard.Refusal;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Creates every [Failure] that a node can report, also from the failed outcomes of shards.
public final class Errors {
  public static final String CONDITION_FAILED = "CONDITION_FAILED";
  public static final String FENCED = "FENCED";
  public static final String TOO_MANY_LEASES = "TOO_MANY_LEASES";
  public static final String NOT_A_NUMBER = "NOT_A_NUMBER";
  public static final String OVERFLOW = "OVERFLOW";
  public static final String NO_SUCH_KEY = "NO_SUCH_KEY";
  public static final String LEASED = "LEASED";
  public static final String SESSION_EXPIRED = "SESSION_EXPIRED";
  public static final String SHARD_TIME_MS = "shard_time_ms";
  public static final String CLOCK_AHEAD = "CLOCK_AHEAD";
  public static final String INDETERMINATE = "INDETERMINATE";
  public static final String NOT_APPLIED = "NOT_APPLIED";
  public static final String QUOTA_EXCEEDED = "QUOTA_EXCEEDED";
  public static final String HISTORY_GONE = "HISTORY_GONE";
  public static final String SNAPSHOT_ENDED = "SNAPSHOT_ENDED";

  /// The advice that [#indeterminate] appends to its message: how to learn the request's outcome.
  public static final String FIND_OUT =
      ". Retry with the same client_id and request_id, or read the key";

  private static final Logger LOG = System.getLogger(Errors.class.getName());
  private static final Set<String> INVALID = Set.of("LIMIT_EXCEEDED", "INVALID_NAME");
  private static final Duration SOON = Duration.ofMillis(50);
  private static final Duration LATER = Duration.ofMillis(250);

  private Errors() {}

  public static Failure limit(String what, long is, long max, String unit) {
    String message = "%s has %d %s, the limit is %d".formatted(what, is, unit, max);
    var metadata = Map.of("limit", Long.toString(max), "actual", Long.toString(is), "what", what);
    return error(Kind.INVALID_ARGUMENT, "LIMIT_EXCEEDED", message, metadata, null);
  }

  public static Failure invalid(String reason, String message) {
    return error(Kind.INVALID_ARGUMENT, reason, message);
  }

  public static Failure unknownKeyspace(String name) {
    String message = "there is no keyspace '%s'; an empty name means 'default'".formatted(name);
    return error(Kind.NOT_FOUND, "UNKNOWN_KEYSPACE", message, Map.of("keyspace", name), null);
  }

  public static Failure denied(String message) {
    return error(Kind.PERMISSION_DENIED, "PERMISSION_DENIED", message);
  }

  public static Failure overQuota(String message, Duration retryAfter) {
    return error(Kind.RESOURCE_EXHAUSTED, QUOTA_EXCEEDED, message, Map.of(), retryAfter);
  }

  public static Failure historyGone(int shard, long version) {
    return error(
        Kind.OUT_OF_RANGE,
        HISTORY_GONE,
        "shard %d does not have the changes after version %d. The data itself is intact. Start again from now, and then read the keys. The settings ringhold.history-minutes and ringhold.history-mib limit the history"
            .formatted(shard, version),
        Map.of("shard", Integer.toString(shard)),
        null);
  }

  public static Failure snapshotEnded(String node) {
    return error(
        Kind.OUT_OF_RANGE,
        SNAPSHOT_ENDED,
        "the snapshot has ended on node %s: it was read to its end, or not read for 5 minutes, or the node has restarted, moved the shard or needed the memory, or two clocks differed on whether one of its values had expired. The data itself is intact. Discard what you have read, and start again"
            .formatted(node));
  }

  public static Failure snapshotOutOfReach(Failure why) {
    String message = "the snapshot is lost; nothing was changed. Start again. The cause: ";
    return error(Kind.OUT_OF_RANGE, SNAPSHOT_ENDED, message + asCause(why));
  }

  public static Failure newerThanSnapshot(String keyspace) {
    return error(
        Kind.OUT_OF_RANGE,
        SNAPSHOT_ENDED,
        "keyspace %s is newer than the keyspaces that the snapshot knows; it may have been dropped and created again. Discard what you have read, and start again"
            .formatted(keyspace));
  }

  public static Failure keyspaceFull(String message) {
    return error(Kind.RESOURCE_EXHAUSTED, "KEYSPACE_FULL", message);
  }

  /// Returns the error for a request that the keyspace's mode or conflict policy does not allow.
  public static Failure wrongMode(String message) {
    return error(Kind.FAILED_PRECONDITION, "WRONG_MODE", message);
  }

  public static Failure tooFewReplicas(String message) {
    return error(Kind.UNAVAILABLE, "TOO_FEW_REPLICAS", message, Map.of(), LATER);
  }

  /// The error for a write to an AVAILABLE keyspace with unknown outcome. A retry is a new write.
  public static Failure unconfirmed(String message) {
    String advice =
        ". The write may still spread. A retry is another write: an increment may count twice";
    return error(Kind.UNKNOWN, INDETERMINATE, message + advice);
  }

  public static Failure unauthenticated(String message) {
    return error(Kind.UNAUTHENTICATED, "UNAUTHENTICATED", message);
  }

  /// The credentials with which a stream was opened are no longer accepted.
  public static Failure loginEnded(Failure refusal) {
    String message =
        "the stream was ended before it was complete, because its login is no longer valid: "
            + refusal.getMessage();
    return new Failure(
        new Failure.Facts(
            Kind.UNAUTHENTICATED,
            "UNAUTHENTICATED",
            message,
            Map.of(),
            Duration.ofMillis(10),
            null));
  }

  public static Failure wrongCluster(String ownId) {
    String message =
        "the request is for another cluster, and this node belongs to the cluster with the id %s; nothing was done. Check where the address leads"
            .formatted(ownId);
    return error(
        Kind.FAILED_PRECONDITION, "WRONG_CLUSTER", message, Map.of("cluster_id", ownId), null);
  }

  /// The error for another cluster's cursor. On `WRONG_CLUSTER`, clients would try other addresses.
  public static Failure cursorOfOtherCluster(String ownId) {
    return invalid(
        "INVALID_POSITION",
        "the cursor is from another cluster, and this node belongs to the cluster with the id %s; nothing was done. Check where the address leads, and begin again without the cursor"
            .formatted(ownId));
  }

  public static Failure notReady(String message) {
    return error(Kind.UNAVAILABLE, "NOT_READY", message, Map.of(), LATER);
  }

  public static Failure conditionFailed(Outcome.ConditionFailed failed) {
    long version = failed.currentVersion();
    if (version == Outcome.ConditionFailed.LEASE_ENDED) {
      return judged(
          failed,
          FENCED,
          "the lease has ended, and somebody else may hold it now; nothing was changed. Acquire it again, and read your data again");
    }
    if (version == Outcome.ConditionFailed.TOO_MANY_LEASES) {
      return judged(
          failed,
          TOO_MANY_LEASES,
          "the names of the leases and attached keys of shard %d have reached the limit of %d bytes; nothing was changed. Release some, or split the shard"
              .formatted(failed.receipt().shard(), Leases.BYTES_MAX));
    }
    if (version == Outcome.ConditionFailed.NOT_A_NUMBER) {
      return judged(
          failed,
          NOT_A_NUMBER,
          "the value of the key is not a whole number like 42 or -7, without quotes or leading zeros; nothing was changed. Put a number there, or delete the key to count from 0");
    }
    if (version == Outcome.ConditionFailed.OVERFLOW) {
      return judged(
          failed,
          OVERFLOW,
          "the number or the sum is outside of 64 bits, -9223372036854775808 to 9223372036854775807; nothing was changed. Put a number that is nearer to 0, or use another key");
    }
    if (version == Outcome.ConditionFailed.NO_SUCH_KEY) {
      return judged(
          failed,
          NO_SUCH_KEY,
          "the key does not exist, or has expired, so it has no time to live; nothing was changed. Put the key again");
    }
    if (version == Outcome.ConditionFailed.LEASED) {
      return judged(
          failed,
          LEASED,
          "the key is a lease, or is attached to one, and lives as long as that; nothing was changed. Renew the lease, write an attached key with a fence that attaches, or replace the key with a plain put");
    }
    if (version == Outcome.ConditionFailed.KEY_REUSED) {
      return idempotencyKeyReused();
    }
    String now = version == 0 ? "the key does not exist" : "the key is at version " + version;
    return checkFailed(failed, now, Map.of());
  }

  public static Failure idempotencyKeyReused() {
    return invalid(
        "INVALID_IDENTITY",
        "a different request has used this idempotency key within the last hour; nothing was changed now. Send a retry exactly as the first attempt, and give a new request a new key");
  }

  /// @param now what was found instead of what the condition requires, as text for the message
  /// @param more additional entries for the error's metadata
  public static Failure checkFailed(
      Outcome.ConditionFailed failed, String now, Map<String, String> more) {
    return judged(
        failed,
        CONDITION_FAILED,
        "the condition of operation %d does not hold: %s; nothing was changed"
            .formatted(failed.operation(), now),
        more);
  }

  /// The error for a transaction whose write number `write` would end a lease with attached keys.
  public static Failure endsLease(Receipt receipt, int write) {
    return judged(
        new Outcome.ConditionFailed(receipt, write, Outcome.ConditionFailed.LEASED),
        LEASED,
        "write %d would end a lease that has attached keys, which a transaction cannot do; nothing was changed. Release the lease with a delete of its own"
            .formatted(write));
  }

  private static Failure judged(Outcome.ConditionFailed failed, String reason, String message) {
    return judged(failed, reason, message, Map.of());
  }

  private static Failure judged(
      Outcome.ConditionFailed failed, String reason, String message, Map<String, String> more) {
    Map<String, String> metadata = new HashMap<>(more);
    metadata.put("operation", Integer.toString(failed.operation()));
    metadata.put("current_version", Long.toString(failed.currentVersion()));
    metadata.put("shard", Integer.toString(failed.receipt().shard()));
    metadata.put("index", Long.toString(failed.receipt().index()));
    return new Failure(
        new Failure.Facts(Kind.FAILED_PRECONDITION, reason, message, metadata, null, failed));
  }

  public static Failure sessionExpired(Outcome.SessionExpired expired) {
    var metadata =
        Map.of(
            "shard",
            Integer.toString(expired.receipt().shard()),
            SHARD_TIME_MS,
            Long.toString(expired.shardTimeMs()));
    return error(Kind.FAILED_PRECONDITION, SESSION_EXPIRED, expired.message(), metadata, null);
  }

  public static Failure transactionForgotten(int shard, long keepMs, long shardTimeMs) {
    return sessionExpired(
        new Outcome.SessionExpired(
            new Receipt(shard, 0, 0),
            "this attempt was not applied, but an earlier one may have been: the transaction is dated more than %d minutes before the time of its shards. Read the keys to find out. If it is new, check the client's clock, or send it with a new identity that is dated by shard_time_ms"
                .formatted(keepMs / 60_000),
            shardTimeMs));
  }

  public static Failure notFlushed(String node, List<Integer> shards, boolean isDiskFull) {
    String what =
        "node %s could not flush shards %s; nothing is lost, their writes stay in the log. "
            .formatted(node, shards);
    return isDiskFull
        ? refused(
            Refusal.of(
                Refusal.Reason.DISK_FULL, what + "Its disk is full: free space or enlarge it"))
        : shardUnavailable(what + "Try again. If this lasts, see kv health and the node's log");
  }

  public static Failure shardUnavailable(String message) {
    return refused(Refusal.of(Refusal.Reason.SHARD_UNAVAILABLE, message));
  }

  public static Failure readsTooMuch(long limit) {
    String what = "what the transaction reads";
    return error(
        Kind.INVALID_ARGUMENT,
        "LIMIT_EXCEEDED",
        "%s has more than %d bytes, the limit; nothing was changed. Read fewer keys"
            .formatted(what, limit),
        Map.of("limit", Long.toString(limit), "what", what),
        null);
  }

  public static Failure clockAhead(Outcome.ClockAhead ahead) {
    var metadata = Map.of("shard", Integer.toString(ahead.receipt().shard()));
    Duration wait = Duration.ofMillis(Math.max(ahead.waitMs(), LATER.toMillis()));
    return error(Kind.FAILED_PRECONDITION, CLOCK_AHEAD, ahead.message(), metadata, wait);
  }

  public static Failure indeterminate(String message) {
    return error(Kind.UNKNOWN, INDETERMINATE, message + FIND_OUT);
  }

  /// The error for a batch over `parts` shards, of which `applied` succeeded and the others failed.
  public static Failure unfinishedBatch(int applied, int parts, Failure worst) {
    return error(
        Kind.UNKNOWN,
        INDETERMINATE,
        "%d of the batch's %d parts, one for each shard, are applied; of the others: %s: %s%s"
            .formatted(applied, parts, worst.facts().kind(), asCause(worst), FIND_OUT),
        Map.of(
            "parts",
            Integer.toString(parts),
            "parts_applied",
            Integer.toString(applied),
            "part_reason",
            worst.facts().reason()),
        null);
  }

  /// Returns a failure's message without [#FIND_OUT], for quoting in a message with its own advice.
  public static String asCause(Failure why) {
    return why.facts().message().replace(FIND_OUT, "");
  }

  /// An SQL statement failed after it had changed rows, or may have.
  public static Failure unfinishedStatement(long changed, Failure why) {
    boolean inDoubt = why.isIndeterminate();
    return error(
        inDoubt ? Kind.UNKNOWN : Kind.ABORTED,
        inDoubt ? INDETERMINATE : "PARTIALLY_APPLIED",
        "the statement stopped after this call had changed %d%s rows, which stay changed; read them before you run it again. The cause: %s"
            .formatted(changed, inDoubt ? " or more" : "", asCause(why)),
        Map.of("changed", Long.toString(changed)),
        null);
  }

  public static Failure refused(Refusal refusal) {
    Refusal.Reason why = refusal.reason();
    Kind kind =
        switch (why) {
          case OVERLOADED, DISK_FULL -> Kind.RESOURCE_EXHAUSTED;
          case DEADLINE -> Kind.DEADLINE_EXCEEDED;
          default -> Kind.UNAVAILABLE;
        };
    Duration retryAfter =
        switch (why) {
          case NOT_LEADER, SHARD_MOVED, SHARD_SPLIT, LOCKED, DEADLINE -> SOON;
          case NO_LEADER, NOT_READY, SHARD_UNAVAILABLE, CLOCKS_DIFFER, OVERLOADED -> LATER;
          case DISK_FULL -> null;
        };
    return new Failure(
        new Failure.Facts(
            kind,
            why == Refusal.Reason.DEADLINE ? NOT_APPLIED : why.name(),
            refusal.message(),
            refusal.leader() == null ? Map.of() : Map.of("leader", refusal.leader()),
            retryAfter,
            new Outcome.Refused(refusal)));
  }

  /// The client has cancelled the call or disconnected, so it never receives this error.
  public static Failure clientHasGone() {
    return error(Kind.CANCELLED, Kind.CANCELLED.name(), "the client has gone");
  }

  public static Failure overloaded(String message) {
    return overloaded(message, Map.of());
  }

  private static Failure overloaded(String message, Map<String, String> metadata) {
    return error(Kind.RESOURCE_EXHAUSTED, "OVERLOADED", message, metadata, LATER);
  }

  public static Failure tooManyAtOnce(int limit) {
    return overloaded(
        "this node gets more requests than it can work on, and takes %d at once for now; nothing was done, try again later"
            .formatted(limit),
        Map.of("limit", Integer.toString(limit)));
  }

  /// The node's memory budget for requests and responses in flight is used up.
  public static Failure noMemory(long limit) {
    return overloaded(
        "this node has no memory left for the call: all requests and answers under way share %d MiB; nothing was done. Read answers sooner, or ask for less at once"
            .formatted(limit >> 20),
        Map.of("limit", Long.toString(limit)));
  }

  public static Failure tooManyWatches(String who, long limit) {
    return overloaded(
        "too many watches on this node: the limit for %s is %d. Watch one prefix instead of many keys, or give the node more memory"
            .formatted(who, limit),
        Map.of("limit", Long.toString(limit)));
  }

  /// The meta group could not be reached. The cluster's state is unknown, and nothing was changed.
  public static Failure metaUnavailable(String message) {
    return error(Kind.UNAVAILABLE, "META_UNAVAILABLE", message, Map.of(), LATER);
  }

  /// An admin command was refused, and nothing was changed.
  public static Failure verbRefused(String reason, String message) {
    Kind kind =
        reason.startsWith("UNKNOWN_")
            ? Kind.NOT_FOUND
            : INVALID.contains(reason) ? Kind.INVALID_ARGUMENT : Kind.FAILED_PRECONDITION;
    return error(kind, reason, message);
  }

  /// Returns a [Failure] unchanged, and converts any other exception to an `INDETERMINATE` failure.
  public static Failure of(Throwable thrown) {
    return switch (thrown) {
      case Failure failure -> failure;
      case InterruptedException _ ->
          indeterminate("the node stopped while it worked on the request");
      default -> {
        LOG.log(Level.ERROR, "a call failed for a reason that nobody foresaw", thrown);
        yield indeterminate("internal error, see the node's log: " + Causes.withContext(thrown));
      }
    };
  }

  /// Picks the failure to report for a multi-part request: an unknown outcome first, then an
  /// expired session (an earlier attempt may be applied), then others, and a failed condition last.
  public static Failure worst(List<Failure> failures) {
    return Collections.min(failures, Comparator.comparingInt(Errors::certainty));
  }

  private static int certainty(Failure failure) {
    if (failure.failedCondition() != null) {
      // Only this says that no earlier attempt was applied either, and clients rely on it.
      return 3;
    }
    return failure.isIndeterminate() ? 0 : failure.is(SESSION_EXPIRED) ? 1 : 2;
  }

  /// Returns the outcome of a write that was applied, and throws a [Failure] for any other.
  public static Outcome.Written written(Outcome outcome) {
    return switch (outcome) {
      case Outcome.Written written -> written;
      case Outcome.ConditionFailed failed -> throw conditionFailed(failed);
      case Outcome.SessionExpired expired -> throw sessionExpired(expired);
      case Outcome.ClockAhead ahead -> throw clockAhead(ahead);
      case Outcome.Refused(var refusal) -> throw refused(refusal);
      case Outcome.Indeterminate(var message) -> throw indeterminate(message);
      case Outcome.Replied _, Outcome.Marked _, Outcome.Fenced _ ->
          throw new IllegalStateException("the shard's answer does not fit the request");
    };
  }

  /// Returns a shard's reply to a transaction step. Throws a [Failure] if refused or indeterminate.
  public static Outcome.Replied replied(Outcome outcome) {
    return switch (outcome) {
      case Outcome.Replied replied -> replied;
      case Outcome.Refused(var refusal) -> throw refused(refusal);
      case Outcome.Indeterminate(var message) -> throw indeterminate(message);
      default -> throw new IllegalStateException("the shard's answer does not fit the request");
    };
  }

  /// Casts a query's result to the expected type, or throws a [Failure] if it is a refusal.
  public static <A extends QueryResult> A answered(QueryResult answer, Class<A> expected) {
    if (answer instanceof QueryResult.Refused(var refusal)) {
      throw refused(refusal);
    }
    return expected.cast(answer);
  }

  private static Failure error(Kind kind, String reason, String message) {
    return error(kind, reason, message, Map.of(), null);
  }

  private static Failure error(
      Kind kind,
      String reason,
      String message,
      Map<String, String> metadata,
      @Nullable Duration retryAfter) {
    return new Failure(new Failure.Facts(kind, reason, message, metadata, retryAfter, null));
  }
}
