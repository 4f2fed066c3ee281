package io.ringhold.server.request;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Lists;
import io.ringhold.bytes.Bytes;
import io.ringhold.server.cluster.Feature;
import io.ringhold.server.cluster.Keyspace;
import io.ringhold.server.failure.BlockingTask;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.failure.Failure;
import io.ringhold.server.shard.Outcome;
import io.ringhold.server.shard.Receipt;
import io.ringhold.server.shard.RequestIdentity;
import io.ringhold.server.shard.ShardTransactions;
import io.ringhold.server.transaction.TxnCoordinators;
import io.ringhold.txn.Txn;
import io.ringhold.txn.TxnAnswer;
import io.ringhold.txn.TxnCondition;
import io.ringhold.txn.TxnId;
import io.ringhold.txn.TxnWrite.Edit;
import io.ringhold.txn.TxnWrite.SetTtl;
import io.ringhold.txn.TxnWriteResult;
import io.ringhold.txn.Value;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Commits an authorized transaction, and converts its outcome to the client's result or error.
///
/// @param txn the transaction, with storage keys
/// @param ofCheck maps the position of a condition to the one that an error names
/// @param ofWrite maps the position of a write in the same way
record TxnCommit(
    Requests requests,
    Caller caller,
    Txn txn,
    @Nullable RequestIdentity identity,
    IntUnaryOperator ofCheck,
    IntUnaryOperator ofWrite) {
  /// How far in the future a request's timestamp may be. A transaction dated later would be last in
  /// every wait queue, and its result would be kept for too long.
  private static final long CLOCK_AHEAD_MS_MAX = 60_000;

  CompletableFuture<Transaction.Done> start() {
    if (!txn.ranges().isEmpty()
        || (txn.writes().size() > 1 && txn.writes().stream().anyMatch(Edit.class::isInstance))) {
      requests.keyspaces().requireRangesAndManyEdits();
    }
    // A read-only transaction may run again, so its retry does not look for the first answer.
    if (identity != null && !txn.writes().isEmpty()) {
      return idOf(identity).thenCompose(this::runAs);
    }
    return withNewId(this::runAs);
  }

  /// Runs a step with an id that is dated now, for a request that brings no date of its own.
  private <T> CompletableFuture<T> withNewId(Function<TxnId, CompletableFuture<T>> step) {
    Function<Long, CompletableFuture<T>> runAt =
        atMs -> step.apply(coordinators().newId(txn, atMs));
    var first = runAt.apply(requests.nowMs().getAsLong());
    // A shard may be further ahead than this node knew. No other call had that id, so nothing was
    // applied then.
    return first.exceptionallyCompose(thrown ->
        thrown.getCause() instanceof Failure why && why.is(Errors.SESSION_EXPIRED)
            ? shardTimeMs().thenCompose(runAt)
            : first);
  }

  private TxnCoordinators coordinators() {
    return requests.strong().coordinators();
  }

  private CompletableFuture<Long> shardTimeMs() {
    return BlockingTask.fork(() -> coordinators().shardTimeMs(txn, caller.dispatchContext()));
  }

  private CompletableFuture<Transaction.Done> runAs(TxnId id) {
    boolean anchorMayCommitLast = requests.keyspaces().allows(Feature.ANCHOR_COMMITS_LAST);
    return coordinators()
        .commit(id, txn, anchorMayCommitLast, caller.dispatchContext(), caller.call().memory())
        .thenApply(answered -> done(id, answered));
  }

  private Transaction.Done done(TxnId id, TxnCoordinators.Answered answered) {
    return switch (answered.answer()) {
      case TxnAnswer.Failed failed -> throw failure(failed, receipt(answered, failed.key()));
      case TxnAnswer.Committed(var _, var found) -> {
        List<TxnWriteResult> written =
            txn.writes().stream()
                .map(write -> requireNonNull(answered.written().get(write.key())))
                .toList();
        yield new Transaction.Done(
            ShardTransactions.id(id),
            txn.reads().stream()
                .map(key -> found(key, requireNonNull(found).get(key), receipt(answered, key)))
                .toList(),
            new StrongWrite.Done(
                written.stream().map(TxnWriteResult::version).toList(),
                answered.receipts(),
                written.stream().map(TxnWriteResult::existed).toList(),
                number(written)));
      }
    };
  }

  /// With one write, returns its number, such as a counter's new value. With several, returns the
  /// total size in bytes of the values whose TTL was set.
  private long number(List<TxnWriteResult> written) {
    return IntStream.range(0, written.size())
        .filter(at -> written.size() == 1 || txn.writes().get(at) instanceof SetTtl)
        .mapToLong(at -> written.get(at).number())
        .sum();
  }

  private CompletableFuture<TxnId> idOf(RequestIdentity identity) {
    if (!(identity.key() instanceof RequestIdentity.Key key
        && requests.keyspaces().allows(Feature.IDEMPOTENCY_KEYS))) {
      return datedByClient(identity);
    }
    Function<TxnId, CompletableFuture<TxnId>> register =
        id -> coordinators().register(id, key.hash(), txn, caller.dispatchContext());
    return key.isTimed()
        ? datedByClient(identity).thenCompose(register)
        : withNewId(now ->
            register.apply(new TxnId(now.issuedAtMs(), identity.clientId(), identity.requestId())));
  }

  private CompletableFuture<TxnId> datedByClient(RequestIdentity identity) {
    // The time is part of a transaction's name, so with another one a retry would be applied again.
    if (!identity.isTimed()) {
      throw Errors.invalid(
          "INVALID_IDENTITY",
          "this write is a transaction, which takes only a UUID of version 7 as its idempotency key until all nodes have reported feature level %d; nothing was changed. A new cluster needs a few seconds for that. Otherwise upgrade all nodes"
              .formatted(Feature.IDEMPOTENCY_KEYS.level()));
    }
    long nowMs = requests.nowMs().getAsLong();
    if (identity.issuedAtMs() > nowMs + CLOCK_AHEAD_MS_MAX) {
      // The client may have dated it by a shard whose time is ahead of the clocks.
      return shardTimeMs().thenApply(shardMs -> idAt(identity, Math.max(nowMs, shardMs)));
    }
    return CompletableFuture.completedFuture(idAt(identity, nowMs));
  }

  private TxnId idAt(RequestIdentity identity, long nowMs) {
    if (identity.issuedAtMs() > nowMs + CLOCK_AHEAD_MS_MAX) {
      long aheadMs = identity.issuedAtMs() - nowMs;
      long waitMs = aheadMs - CLOCK_AHEAD_MS_MAX;
      throw Errors.clockAhead(
          new Outcome.ClockAhead(
              new Receipt(shardOf(txn.anchor()), 0, 0),
              "the client's clock was at least %d ms ahead of the cluster's; not applied. Set that clock; the same request can be sent again in %d ms"
                  .formatted(aheadMs, waitMs),
              waitMs));
    }
    return new TxnId(identity.issuedAtMs(), identity.clientId(), identity.requestId());
  }

  private int shardOf(Bytes key) {
    return requests.strong().shards().shardOfStored(key);
  }

  /// Returns the receipt of the key's shard, or else the first: a retry may get only one receipt.
  private Receipt receipt(TxnCoordinators.Answered answered, Bytes key) {
    int shard = shardOf(key);
    return answered.receipts().stream()
        .filter(receipt -> receipt.shard() == shard)
        .findFirst()
        .orElse(answered.receipts().getFirst());
  }

  private static UserEntry.Found found(Bytes key, @Nullable Value value, Receipt receipt) {
    return new UserEntry.Found(
        value instanceof Value(var bytes, var version, var expiresAtMs)
            ? new UserEntry(Keyspace.userKey(key), bytes, List.of(), version, expiresAtMs, false)
            : null,
        receipt);
  }

  private Failure failure(TxnAnswer.Failed failed, Receipt receipt) {
    boolean isWrite = failed.place() < 0;
    List<Bytes> keys =
        isWrite
            ? Lists.transform(txn.writes(), write -> write.key())
            : Lists.transform(txn.conditions(), TxnCondition::key);
    int place =
        IntStream.range(0, keys.size())
            .filter(at -> keys.get(at).equals(failed.key()))
            .skip(isWrite ? 0 : failed.place())
            .findFirst()
            .orElseThrow(() ->
                Errors.invalid(
                    "INVALID_IDENTITY",
                    "another transaction had this identity; nothing was changed. Give each request its own"));
    if (failed.place() == TxnAnswer.Failed.CANNOT_EDIT) {
      return Errors.conditionFailed(
          new Outcome.ConditionFailed(receipt, ofWrite.applyAsInt(place), failed.version()));
    }
    if (isWrite) {
      return Errors.endsLease(receipt, ofWrite.applyAsInt(place));
    }
    TxnCondition check = txn.conditions().get(place);
    int position = ofCheck.applyAsInt(place);
    if (check instanceof TxnCondition.IfHeld) {
      return Errors.conditionFailed(
          new Outcome.ConditionFailed(receipt, position, Outcome.ConditionFailed.LEASE_ENDED));
    }
    // The start of an empty range may be a key that the caller must not read.
    long version = check instanceof TxnCondition.IfCount ? 0 : failed.version();
    return Errors.checkFailed(
        new Outcome.ConditionFailed(receipt, position, version),
        finding(check, version),
        requests.keyspaces().allows(Feature.ANCHOR_COMMITS_LAST)
            ? Map.of("ticket", Long.toString(requests.newTicket()))
            : Map.of());
  }

  /// Describes a failed check. It truncates a long key, because gRPC limits the size of an error.
  private static String finding(TxnCondition check, long version) {
    String key = "'%.100s'".formatted(Keyspace.userKey(check.key()));
    if (check instanceof TxnCondition.IfCount range) {
      return "the number of keys in the range from %s is not %d".formatted(key, range.count());
    }
    return "the key " + key + (version == 0 ? " does not exist" : " is at version " + version);
  }
}
