package io.ringhold.server.request;

import static io.ringhold.server.failure.BlockingTask.await;

import io.ringhold.available.Mode;
import io.ringhold.available.OperationContract;
import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import io.ringhold.server.cluster.Feature;
import io.ringhold.server.cluster.Keyspace;
import io.ringhold.server.failure.BlockingTask;
import io.ringhold.server.failure.Failure;
import io.ringhold.server.routing.Route;
import io.ringhold.server.shard.Command;
import io.ringhold.server.shard.Condition;
import io.ringhold.server.shard.ContentionRequest;
import io.ringhold.server.shard.Operation;
import io.ringhold.server.shard.ReadLevel;
import io.ringhold.server.shard.RequestIdentity;
import io.ringhold.server.time.Time;
import io.ringhold.server.transaction.SnapshotToken;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The entry point of the request layer: all key operations, shared by gRPC, HTTP and SQL. Each
/// resolves the keyspace, checks the limits, authorizes the caller and calls a back end.
///
/// A method that returns a future never blocks, and reports a [Failure] through that future. The
/// future may complete on any thread, so whatever depends on it must not block either.
///
/// @param nowMs the time that most nodes agree on
public record Requests(
    KeyspaceResolver keyspaces,
    RequestAuthorizer authorizer,
    StrongBackend strong,
    AvailableBackend available,
    ChangeHistoryReader histories,
    Time time,
    LongSupplier nowMs) {
  private static final int BACKOFF_MS_MAX = 20;
  private static final int TICKET_RANDOM_BITS = 20;

  /// Returns the shard of a key, unless this node knows no STRONG keyspace with this name.
  public OptionalInt raftShardOf(String name, Bytes key) {
    return keyspaces.find(name).orElse(null) instanceof Keyspace keyspace
            && keyspace.available() == null
        ? OptionalInt.of(strong.shards().shardOf(key))
        : OptionalInt.empty();
  }

  /// Reads a key of the STRONG keyspace `name`. A null `level` means linearizable.
  public CompletableFuture<UserEntry.Found> get(
      Caller caller, String name, Bytes key, @Nullable ReadLevel level) {
    var verb = level == null ? OperationContract.VERSION_AND_RECEIPT : OperationContract.READ_LEVEL;
    return keyspaces.within(
        caller,
        name,
        verb,
        keyspace ->
            authorizer.pass(
                caller.who(),
                KeyAccess.read(RequestLimits.storageKey(keyspace, key)),
                key.length(),
                () ->
                    caller.readWithinMemory(
                        () -> strong.get(caller, keyspace, key, level),
                        found -> key.length() + found.bytes()),
                UserEntry.Found::bytes));
  }

  /// Reads a key of an AVAILABLE keyspace.
  ///
  /// @param r the read quorum, or 0 for that of the keyspace
  public CompletableFuture<SiblingValues> getValues(Caller caller, String name, Bytes key, int r) {
    return new AvailablePath(this, caller).get(name, key, r);
  }

  public CompletableFuture<StrongWrite.Done> write(Caller caller, StrongWrite write) {
    return new WritePath(this, caller).start(write);
  }

  public CompletableFuture<Transaction.Done> transact(Caller caller, Transaction transaction) {
    return new TransactionHandler(this, caller).start(transaction);
  }

  /// Returns a transaction's rank in the wait queues of contended keys. It is made from the
  /// cluster's time, so that the oldest transaction goes first.
  public long newTicket() {
    return (nowMs.getAsLong() << TICKET_RANDOM_BITS)
        + ThreadLocalRandom.current().nextInt(1 << TICKET_RANDOM_BITS);
  }

  /// Waits briefly in a contended key's queue, or leaves it. False means: still waiting, ask again.
  public Result<Boolean> takeTurn(Caller caller, String name, ContentionRequest asked) {
    return Result.of(() -> {
      Keyspace keyspace = keyspaces.named(caller, name, OperationContract.TRANSACTION);
      var turn =
          new ContentionRequest(
              RequestLimits.storageKey(keyspace, asked.key()), asked.ticket(), asked.step());
      BlockingTask<Boolean> work =
          () -> strong.leaders().take(keyspace, turn, caller.dispatchContext());
      KeyAccess access = KeyAccess.read(turn.key());
      return await(
          authorizer.pass(caller.who(), access, asked.key().length(), work::runHere, _ -> 0));
    });
  }

  /// Runs the operations in parallel as separate writes. If any is not permitted, none begins.
  public Result<List<Result<StrongWrite.Done>>> writeEach(
      Caller caller, String name, List<Operation> operations) {
    return Result.of(() -> {
      Keyspace keyspace = keyspaces.named(caller, name, OperationContract.SQL_WRITE);
      List<Command.Write> commands =
          operations.stream()
              .map(one -> RequestLimits.command(keyspace, new StrongWrite(name, one, null)))
              .toList();
      return new WritePath(this, caller).writeEach(keyspace, commands);
    });
  }

  /// @param write a single put with the condition [Condition.Acquire]
  /// @param waitMs how long to wait for the current holder to release the lease
  public Result<StrongWrite.Done> acquireLease(Caller caller, StrongWrite write, long waitMs) {
    return Result.of(() -> {
      Keyspace keyspace = keyspaces.named(caller, write.keyspace(), OperationContract.LEASE);
      Command.Write command = RequestLimits.command(keyspace, write);
      var path = new WritePath(this, caller);
      await(path.admit(keyspace, command.operations()));
      BlockingTask<StrongWrite.Done> acquire =
          () ->
              StrongWrite.Done.of(
                  strong.leaders().acquire(keyspace, command, waitMs, caller.dispatchContext()));
      return await(path.execute(command, acquire::runHere));
    });
  }

  /// Renews a lease, even in a keyspace that has reached its quota.
  public Result<StrongWrite.Done> renewLease(Caller caller, String name, Bytes key, long token) {
    return Result.of(() -> {
      Keyspace keyspace = keyspaces.named(caller, name, OperationContract.LEASE);
      var renew = new Command.Renew(RequestLimits.storageKey(keyspace, key), token);
      keyspaces.requireLeasesAndHistories();
      KeyAccess access = KeyAccess.write("put", renew.lease(), true);
      BlockingTask<StrongWrite.Done> work =
          () ->
              StrongWrite.Done.of(
                  strong.leaders().renew(keyspace, renew, caller.dispatchContext()));
      return await(authorizer.pass(caller.who(), access, key.length(), work::runHere, _ -> 0));
    });
  }

  /// Writes a key of an AVAILABLE keyspace. The answer has the key's values only if the caller may
  /// read them.
  public CompletableFuture<SiblingValues> update(Caller caller, AvailableWrite update) {
    return new AvailablePath(this, caller).update(update);
  }

  /// Opens a scan. It reads no rows until the first page is asked for.
  public Result<PagedScan> scan(Caller caller, PagedScan.Options options) {
    return scan(caller, options, null);
  }

  /// @param extent if the scan takes a new snapshot, the range of user keys that it must cover for
  ///   this and later scans; null for only the range of this scan
  public Result<PagedScan> scan(
      Caller caller, PagedScan.Options options, @Nullable KeyRange extent) {
    Result<PagedScan> scan =
        Result.of(() -> new PagedScan(this, caller.anywhere(), options, extent));
    if (PagedScan.isEndOfSnapshot(scan) && options.snapshot() instanceof String snapshot) {
      try {
        endSnapshot(snapshot);
      } catch (Failure _) {
        // The text is damaged, and names no snapshot.
      }
    }
    return scan;
  }

  /// Returns the `snapshot` with which a request that sums up many keys begins unless its caller
  /// declines: empty for a new one, or null if the keyspace's mode or the level rules one out.
  public @Nullable String defaultSnapshot(Caller caller, String name, @Nullable ReadLevel level)
      throws InterruptedException {
    boolean isLinearizable = level == null || level instanceof ReadLevel.Linearizable;
    return isLinearizable && keyspaces.named(caller, name).mode() == Mode.STRONG ? "" : null;
  }

  /// Releases a snapshot, given its token from a [PagedScan.Page]. An empty token is ignored.
  public void endSnapshot(String snapshot) {
    if (!snapshot.isEmpty()) {
      strong.snapshots().end(SnapshotToken.of(snapshot));
    }
  }

  public CursorTag cursorTag() {
    var cluster = keyspaces.state().get();
    return new CursorTag(cluster.clusterId(), cluster.allows(Feature.CURSOR_TAGS));
  }

  /// Reads many keys. It may answer only the first ones, at least one; the caller asks again.
  public Result<List<UserEntry.Found>> getMany(
      Caller caller, String name, List<Bytes> keys, @Nullable ReadLevel level) {
    return Result.of(
        () -> new MultiKeyHandler(this, caller.anywhere().together(), name).get(keys, level));
  }

  /// Deletes many keys, shard by shard. The condition applies to each delete.
  public Result<StrongWrite.Done> deleteMany(
      Caller caller,
      String name,
      List<Bytes> keys,
      Condition condition,
      @Nullable RequestIdentity identity) {
    return Result.of(
        () -> new MultiKeyHandler(this, caller, name).delete(keys, condition, identity));
  }

  /// Counts keys from `start` until `end` or a time or key limit, and returns where to continue.
  /// `snapshot` is null for none, empty for a new one, or a token; reaching `end` releases it.
  public Result<RangeProgress> count(
      Caller caller,
      String name,
      Bytes start,
      Bytes end,
      @Nullable ReadLevel level,
      @Nullable String snapshot) {
    return Result.of(
        () -> new MultiKeyHandler(this, caller, name).count(start, end, level, snapshot));
  }

  /// Deletes some keys of a range and returns where to continue. Without bounds, `all` must be set.
  public Result<RangeProgress> deleteRange(
      Caller caller, String name, Bytes start, Bytes end, boolean all) {
    return Result.of(
        () -> new MultiKeyHandler(this, caller.anywhere(), name).deleteRange(start, end, all));
  }

  public Result<Watcher> watch(Caller caller, Watcher.Options options) {
    return Result.of(() -> new Watcher(this, caller.anywhere(), options).begin());
  }

  /// Returns the node to which this one would forward a write to the shard, if any.
  public Optional<String> forwardsTo(int shard) {
    return strong.shards().routes().forWrite(shard, false) instanceof Route.Remote(var node)
        ? Optional.of(node)
        : Optional.empty();
  }

  /// Checks the caller's rate limit once, before a request that consists of many others.
  public void admit(Caller caller) {
    authorizer.admit(caller.who());
  }

  /// Returns `atMost`, or the caller's quota of operations per second if that is lower.
  public int operationsAtOnce(Caller caller, int atMost) {
    long quota = authorizer.quotaOf(caller.who()).operationsPerSecond();
    return quota == 0 ? atMost : (int) Math.min(atMost, quota);
  }

  /// Returns `atMost`, or the caller's quota of bytes per second if that is lower.
  public long bytesAtOnce(Caller caller, long atMost) {
    long quota = authorizer.quotaOf(caller.who()).bytesPerSecond();
    return quota == 0 ? atMost : Math.min(atMost, quota);
  }

  /// Returns the milliseconds until an expiry, at least 1, or 0 for a key that never expires.
  public long ttlMsUntil(long expiresAtMs) {
    return expiresAtMs == 0 ? 0 : Math.max(1, expiresAtMs - nowMs.getAsLong());
  }

  /// Returns a put that requires the key to be at `version`, and keeps `expiresAtMs` (0 for never).
  /// Until the cluster allows transactions it sets a TTL, so the write's latency delays the expiry.
  public Operation replacing(Bytes key, Bytes value, long version, long expiresAtMs) {
    long keptMs = keyspaces.allows(Feature.TRANSACTIONS) ? expiresAtMs : 0;
    return new Operation.Put(
        key, value, new Condition.IfVersion(version), ttlMsUntil(expiresAtMs), keptMs);
  }

  /// Sleeps for a short random time after a conflict, so that the writers do not collide again.
  public void backOff() throws InterruptedException {
    time.pass(Duration.ofMillis(ThreadLocalRandom.current().nextInt(BACKOFF_MS_MAX)));
  }
}
