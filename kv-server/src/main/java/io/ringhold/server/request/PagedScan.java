package io.ringhold.server.request;

import static io.ringhold.server.failure.BlockingTask.await;
import static java.util.Objects.requireNonNullElse;

import io.ringhold.available.Mode;
import io.ringhold.available.OperationContract;
import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import io.ringhold.ring.Sharding;
import io.ringhold.server.cluster.AvailableLayout;
import io.ringhold.server.cluster.Feature;
import io.ringhold.server.cluster.Keyspace;
import io.ringhold.server.failure.BlockingTask;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.failure.Failure;
import io.ringhold.server.routing.ScatterScan;
import io.ringhold.server.shard.Query;
import io.ringhold.server.shard.QueryResult;
import io.ringhold.server.shard.ReadLevel;
import io.ringhold.server.shard.Receipt;
import io.ringhold.server.shard.Refusal;
import io.ringhold.server.shard.StorageKeys;
import io.ringhold.server.transaction.SnapshotToken;
import io.ringhold.storage.Direction;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Runs a client's range scan page by page, within its permissions, quota and memory budget.
public final class PagedScan {
  private static final Duration SPLIT_PAUSE = Duration.ofMillis(50);

  /// @param end the end of the range, or empty for the end of the keyspace
  /// @param limit the maximum number of rows, or 0 for no limit
  /// @param level the read level, or null if the caller names none
  /// @param snapshot null for no snapshot, empty for a new one, or the token from an earlier page
  public record Options(
      String keyspace,
      Bytes start,
      Bytes end,
      boolean reverse,
      long limit,
      @Nullable ReadLevel level,
      boolean keysOnly,
      @Nullable String snapshot) {
    public Options(
        String keyspace,
        Bytes start,
        Bytes end,
        boolean reverse,
        long limit,
        @Nullable ReadLevel level) {
      this(keyspace, start, end, reverse, limit, level, false, null);
    }
  }

  /// @param resume the start, or in reverse the end, of what is left; null after the last page
  /// @param snapshot the snapshot's token, or empty if there is none. See [Requests#endSnapshot]
  public record Page(
      List<UserEntry> entries, List<Receipt> receipts, @Nullable Bytes resume, String snapshot) {}

  private final Requests requests;
  private final Caller caller;
  private final Options options;
  private final Keyspace keyspace;
  private final KeyAccess access;
  private final ResponseMemory memory;
  private final @Nullable SnapshotToken token;
  private final String tokenText;
  private final ScatterScan scan;
  private long rowsLeft;
  private long lastPageBytes;

  /// Whether the next page is the first of a new snapshot. If so, the rate limit was charged when
  /// the snapshot was taken, and the client has no token yet with which to release the snapshot.
  private boolean opensSnapshot;

  /// @param extent see [Requests#scan(Caller, Options, KeyRange)]
  PagedScan(Requests requests, Caller caller, Options options, @Nullable KeyRange extent)
      throws InterruptedException {
    this.requests = requests;
    this.caller = caller;
    this.options = options;
    boolean isOrdered = options.level() != null && !(options.level() instanceof ReadLevel.Stale);
    OperationContract verb =
        options.snapshot() != null
            ? OperationContract.SNAPSHOT
            : isOrdered ? OperationContract.READ_LEVEL : OperationContract.SCAN;
    keyspace = requests.keyspaces().named(caller, options.keyspace(), verb);
    KeyRange range = RequestLimits.range(keyspace, options.start(), options.end());
    access = KeyAccess.read("scan", range);
    memory = caller.call().memory();
    Direction direction = options.reverse() ? Direction.REVERSE : Direction.FORWARD;
    KeyRange pinned =
        extent == null
            ? range
            : keyspace.range(extent.from(), requireNonNullElse(extent.to(), Bytes.EMPTY));
    token = options.snapshot() instanceof String snapshot ? token(snapshot, pinned) : null;
    if (token != null && !token.covers(range)) {
      throw Errors.invalid(
          "INVALID_POSITION",
          "this snapshot was taken for one key or {tag}, and the range has other keys; nothing was read. Take a snapshot of a range that has all keys that you need");
    }
    tokenText = token == null ? "" : token.text();
    opensSnapshot = "".equals(options.snapshot());
    scan =
        new ScatterScan(
            token == null ? sharding() : token.sharding(), range, direction, new Reader());
    rowsLeft = options.limit() <= 0 ? Long.MAX_VALUE : options.limit();
  }

  private SnapshotToken token(String snapshot, KeyRange pinned) throws InterruptedException {
    if (options.level() != null && !(options.level() instanceof ReadLevel.Linearizable)) {
      throw Errors.invalid(
          "INVALID_RANGE",
          "a snapshot is linearizable; ask for it or for a weaker level, not both");
    }
    SnapshotToken found = snapshot.isEmpty() ? takeSnapshot(pinned) : SnapshotToken.of(snapshot);
    if (keyspace.id() >= found.nextKeyspace()) {
      throw Errors.newerThanSnapshot(keyspace.name());
    }
    return found;
  }

  /// Takes a snapshot. As that can pause all writes, it checks permission and charges quota first.
  private SnapshotToken takeSnapshot(KeyRange pinned) throws InterruptedException {
    RequestAuthorizer authorizer = requests.authorizer();
    authorizer.permit(caller.who(), List.of(access));
    requests.keyspaces().requireTransactions();
    authorizer.admit(caller.who());
    authorizer.charge(caller.who(), 1, () -> 0);
    long nextKeyspace = requests.keyspaces().state().get().nextId();
    OptionalLong hash =
        requests.keyspaces().allows(Feature.SINGLE_SHARD_READS)
            ? StorageKeys.commonHash(pinned)
            : OptionalLong.empty();
    boolean mayShare = requests.keyspaces().allows(Feature.SHARED_SNAPSHOTS);
    BlockingTask<SnapshotToken> take =
        () ->
            requests
                .strong()
                .snapshots()
                .take(nextKeyspace, hash, mayShare, caller.dispatchContext());
    CompletableFuture<SnapshotToken> taken = take.runHere();
    if (taken.isCompletedExceptionally()) {
      authorizer.log(caller.who(), List.of(access), taken);
    }
    return await(taken);
  }

  private Sharding sharding() {
    return keyspace.mode() == Mode.STRONG
        ? requests.strong().shards().sharding()
        : AvailableLayout.SHARDING;
  }

  /// Whether another page follows. There is always a first page, which may be empty.
  public boolean hasNext() {
    return rowsLeft > 0;
  }

  /// Returns the next page. The caller is charged for the pages that it gets, not for what the scan
  /// reads ahead. After a failure, the same page can be asked for again.
  public Result<Page> next() {
    RequestAuthorizer authorizer = requests.authorizer();
    BlockingTask<ScatterScan.Page> read = this::withinMemory;
    var rows =
        opensSnapshot
            ? authorizer.finish(caller.who(), access, read::runHere, PagedScan::bytes)
            : authorizer.pass(caller.who(), access, 0, read::runHere, PagedScan::bytes);
    Result<Page> page = Result.of(() -> page(await(rows)));
    if (page instanceof Result.Done<Page>) {
      opensSnapshot = false;
    } else if (opensSnapshot || isEndOfSnapshot(page)) {
      endSnapshot();
    }
    return page;
  }

  /// Returns the next page for a reader that loses little by beginning again, such as a count. A
  /// lost snapshot is ended at once, where [#next] would keep it for a retry.
  public Page nextOrEndSnapshot() {
    Result<Page> page = next();
    boolean isKept = token != null && !opensSnapshot && !isEndOfSnapshot(page);
    if (isKept && page instanceof Result.Failed<Page>(var why) && isSnapshotLost(why)) {
      endSnapshot();
      throw Errors.snapshotOutOfReach(why);
    }
    return page.orThrow();
  }

  /// Whether a reader of a snapshot should begin again with a new one, if it can. A pin cannot move
  /// to another node, so the snapshot is also lost while its node does not answer.
  public static boolean isSnapshotLost(Failure why) {
    return why.is(Errors.SNAPSHOT_ENDED)
        || why.isRefusal(Refusal.Reason.CLOCKS_DIFFER)
        || why.isRefusal(Refusal.Reason.SHARD_UNAVAILABLE);
  }

  /// Whether `result` is a failure after which the scan's snapshot cannot be read any more. After
  /// any other failure, the client may ask for the same page again.
  static boolean isEndOfSnapshot(Result<?> result) {
    return result instanceof Result.Failed<?>(var why)
        && (why.isRefusal(Refusal.Reason.CLOCKS_DIFFER)
            || why.is(Errors.SNAPSHOT_ENDED)
            || why.is("UNKNOWN_KEYSPACE"));
  }

  /// Releases the scan's snapshot on all shards, if it reads from one.
  public void endSnapshot() {
    if (token != null) {
      requests.strong().snapshots().end(token);
    }
  }

  private static long bytes(ScatterScan.Page page) {
    return page.rows().stream().mapToLong(QueryResult.Row::bytes).sum();
  }

  /// Frees the rows that were read ahead, while a client is slow. They are read again later.
  public void discardReadAhead() {
    scan.discardReadAhead();
    memory.shrinksTo(lastPageBytes);
  }

  private ScatterScan.Page withinMemory() throws InterruptedException {
    memory.shrinksTo(scan.bytesReadAhead());
    if (!memory.tryReserve(RequestLimits.PAGE_BYTES_MAX)) {
      scan.discardReadAhead(); // other calls may be waiting for this memory
      memory.shrinksTo(0);
    }
    return memory.answer(RequestLimits.PAGE_BYTES_MAX, this::merge);
  }

  /// Reads the next page, merged from the shards. After a split, it retries with the new shards.
  private ScatterScan.Page merge() throws InterruptedException {
    // A page has at most the quota of one second.
    long bytes = requests.bytesAtOnce(caller, RequestLimits.PAGE_BYTES_MAX);
    while (true) {
      try {
        return scan.next(Math.min(rowsLeft, RequestLimits.PAGE_ROWS_MAX), bytes);
      } catch (Failure failure) {
        if (!failure.isRefusal(Refusal.Reason.SHARD_SPLIT)
            || requests.time().until(caller.call().deadline()) < SPLIT_PAUSE.toNanos()) {
          throw failure;
        }
        requests.time().pass(SPLIT_PAUSE);
        scan.divide(sharding());
      }
    }
  }

  private Page page(ScatterScan.Page page) {
    rowsLeft = page.more() ? rowsLeft - page.rows().size() : 0;
    lastPageBytes = ScatterScan.bytes(page.rows());
    List<UserEntry> entries = page.rows().stream().map(UserEntry::of).toList();
    Bytes last = page.more() && !entries.isEmpty() ? entries.getLast().key() : null;
    return new Page(
        entries,
        keyspace.mode() == Mode.STRONG ? page.receipts() : List.of(),
        last == null || options.reverse() ? last : last.next(),
        tokenText);
  }

  private QueryResult.Page readStrong(int shard, Query.Scan query) throws InterruptedException {
    return token == null
        ? requests.strong().scan(caller, shard, query, options.level())
        : requests.strong().snapshots().page(token, shard, query, caller.dispatchContext());
  }

  private final class Reader implements ScatterScan.ShardReader {
    @Override
    public Optional<String> nodeOf(int shard) {
      if (token != null) {
        return requests.strong().snapshots().otherNode(token, shard);
      }
      return keyspace.mode() == Mode.STRONG
          ? requests.strong().shards().routes().forRead(shard, false).otherNode()
          : Optional.empty();
    }

    /// Reads one page of a shard. Any of the scan's threads may call it.
    @Override
    public QueryResult.Page read(int shard, Query.Scan whole) throws InterruptedException {
      Query.Scan query = options.keysOnly() ? whole.withoutValues() : whole;
      ReadLevel level = options.level();
      QueryResult.Page part =
          keyspace.mode() == Mode.STRONG
              ? caller.call().within(() -> readStrong(shard, query))
              : requests.available().in(keyspace, caller).scan(shard, query, level != null);
      if (options.keysOnly()) {
        // Older nodes and AVAILABLE replicas send values all the same.
        part =
            new QueryResult.Page(
                part.receipt(),
                part.rows().stream().map(QueryResult.Row::withoutValues).toList(),
                part.more());
      }
      memory.grows(ScatterScan.bytes(part.rows()));
      return part;
    }
  }
}
