package io.ringhold.client;

import com.google.protobuf.ByteString;
import io.ringhold.api.v1.KvGrpc;
import io.ringhold.api.v1.ScanPage;
import io.ringhold.api.v1.ScanRequest;
import io.ringhold.client.KvException.Kind;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// An iterator over the entries of a range in key order, which fetches pages on demand.
///
/// When the stream of pages breaks, the scan goes on with a new request behind the last page it has
/// received. It is a snapshot only if it is from [KvClient#scanSnapshot]: see promise 8 in
/// `docs/guarantees.md`. [#hasNext()] and [#next()] throw [KvException] when no page comes within
/// the client's deadline. It is not thread-safe.
public final class Scan implements Iterator<Entry>, AutoCloseable {
  /// The entries of one response of a scan.
  ///
  /// @param receipts the states of the shards that were read for this page. Some entries may have
  ///   been read ahead, for an earlier page: then the receipts of that page count for them
  public record Page(List<Entry> entries, List<Receipt> receipts) {}

  static final String NEW_SNAPSHOT = "";

  private final ClusterBinding binding;
  private final KvClientOptions options;

  private Iterator<Entry> entries = Collections.emptyIterator();
  private @Nullable Page page;
  private Set<ByteString> leased = Set.of();
  private ChannelPool.@Nullable Answers<ScanPage> stream;
  private @Nullable String address;
  private final HeldSnapshot snapshot;
  private boolean hasEndedRange;

  /// The route to the node that is asked first. It is set only while the first page is fetched.
  private ScanRouter.@Nullable Route firstRoute;

  /// The request that opened the current stream. It equals `rest` until a page has come.
  private @Nullable ScanRequest opening;

  /// The request for the remaining pages; null after the last page, or once the scan is closed.
  private @Nullable ScanRequest rest;

  /// @param binding the operation's cluster binding, which makes all pages come from one cluster
  Scan(
      ClusterBinding binding, KvClientOptions options, ScanRequest request, HeldSnapshot snapshot) {
    this.binding = binding;
    this.snapshot = snapshot;
    this.options = options;
    this.rest = request;
  }

  @Override
  public boolean hasNext() {
    while (!entries.hasNext()) {
      Page next = nextPage();
      if (next == null) {
        return false;
      }
      entries = next.entries().iterator();
    }
    return true;
  }

  @Override
  public Entry next() {
    if (!hasNext()) {
      throw new NoSuchElementException("the scan is at its end");
    }
    return entries.next();
  }

  /// Returns the next page, which may be empty, or null after the last one. It is for callers who
  /// need the receipts. Do not mix it with [#next()].
  public @Nullable Page nextPage() {
    page = null;
    while (page == null && rest != null) {
      fetch(rest);
    }
    return page;
  }

  /// Whether the key of an entry is a lease, or is attached to one. Known only for the entries of
  /// the page that was fetched last, so ask right after [#next()].
  public boolean isLeased(Entry entry) {
    return leased.contains(ByteString.copyFrom(entry.key()));
  }

  boolean isOver() {
    return rest == null;
  }

  /// Whether the scan ended because the range has no more keys, and not because of its limit.
  boolean hasEndedRange() {
    return hasEndedRange;
  }

  /// Returns the error for an older node, which ignores the request for a snapshot.
  static KvException snapshotUnsupported() {
    return new RefusedException(
        "SNAPSHOT_UNSUPPORTED",
        "a node is too old for snapshots, so its answer was dropped; nothing was changed. Upgrade all nodes, or read without a snapshot");
  }

  /// Ends the scan; the servers stop reading, and free its snapshot.
  @Override
  public void close() {
    stopReading();
    snapshot.close();
  }

  /// Ends the scan, but keeps its snapshot for another scan.
  void stopReading() {
    rest = null;
    drop();
  }

  private void fetch(ScanRequest rest) {
    var deadline = Deadline.in(options.deadline());
    binding.run(
        deadline,
        () -> RequestPortability.isPortable(rest),
        connection -> {
          fetchFrom(connection, rest, deadline);
          return connection;
        });
  }

  private void fetchFrom(ClusterConnection connection, ScanRequest rest, Deadline deadline) {
    var backoff = new Backoff();
    var history = new FailureHistory();
    try {
      // A scan has its own timeouts: a page waits for the slowest shard, unlike other calls.
      var timeouts = new AdaptiveTimeout(options.attemptTimeout(), System::nanoTime);
      while (!attempt(connection, rest, deadline, backoff, history, timeouts)) {}
    } catch (InterruptedException e) {
      close();
      throw ShardCaller.interrupted(e);
    } finally {
      if (firstRoute != null) {
        firstRoute.afterFirstFetch().run();
        firstRoute = null;
      }
    }
  }

  private boolean attempt(
      ClusterConnection connection,
      ScanRequest rest,
      Deadline deadline,
      Backoff backoff,
      FailureHistory history,
      AdaptiveTimeout timeouts)
      throws InterruptedException {
    ClusterMapCache mapCache = connection.mapCache();
    long beganAtNanos = System.nanoTime();
    try {
      take(
          rest,
          stream(connection, rest, deadline).next(timeouts.next(deadline.remaining(), false)));
      return true;
    } catch (AttemptException e) {
      drop();
      AttemptFailure failure = history.add(e.failure());
      if (failure.reason().equals("TIMEOUT") && address != null) {
        timeouts.timedOut();
        mapCache.unanswered(address, beganAtNanos, timeouts.usual());
        pause(failure, deadline, backoff);
      } else {
        recover(failure, mapCache, address, deadline, backoff);
      }
      return false;
    }
  }

  private ChannelPool.Answers<ScanPage> stream(
      ClusterConnection connection, ScanRequest rest, Deadline deadline)
      throws AttemptException, InterruptedException {
    if (stream == null) {
      ClusterMap map = connection.mapCache().clusterMap(deadline);
      if (address == null) {
        firstRoute = connection.scanRouter().route(map, rest);
        address = firstRoute.address();
      } else {
        address = connection.mapCache().anyone(address).address();
      }
      opening = rest;
      var target = new RpcTarget(address, false);
      stream = connection.channels().stream(target, KvGrpc.getScanMethod(), rest, deadline);
    }
    return stream;
  }

  private void take(ScanRequest rest, @Nullable ScanPage received) {
    if (received == null) {
      // A stream that ends although more was announced is asked for again; one without any page is
      // the end.
      hasEndedRange = rest.equals(opening);
      this.rest = hasEndedRange ? null : rest;
      drop();
      return;
    }
    if (rest.hasSnapshot() && received.getSnapshot().isEmpty()) {
      drop();
      throw snapshotUnsupported();
    }
    if (rest.hasSnapshot()) {
      snapshot.received(
          received.getSnapshot(), rest.getKeyspace(), rest.getStart(), !received.hasResume());
    }
    hasEndedRange = !received.hasResume();
    page =
        new Page(
            received.getEntriesList().stream()
                .map(rest.getKeysOnly() ? ProtoMapper::keyOnly : ProtoMapper::entry)
                .toList(),
            received.getReceiptsList().stream().map(ProtoMapper::receipt).toList());
    leased =
        received.getEntriesList().stream()
            .filter(entry -> entry.getLeased())
            .map(entry -> entry.getKey())
            .collect(Collectors.toSet());
    this.rest = behind(rest, received);
  }

  private static @Nullable ScanRequest behind(ScanRequest request, ScanPage page) {
    long left = request.getLimit() - page.getEntriesCount();
    if (!page.hasResume() || (request.getLimit() > 0 && left <= 0)) {
      return null;
    }
    var rest = request.toBuilder().setLimit(Math.max(0, left));
    if (request.hasSnapshot()) {
      rest.setSnapshot(page.getSnapshot());
    }
    return request.getReverse()
        ? rest.setEnd(page.getResume()).build()
        : rest.setStart(page.getResume()).build();
  }

  /// Sleeps before a broken stream is opened again, and marks `address` as failed if no node of the
  /// cluster answered there. Throws instead if the failure is final or the deadline is too near.
  static void recover(
      AttemptFailure failure,
      ClusterMapCache mapCache,
      @Nullable String address,
      Deadline deadline,
      Backoff backoff)
      throws InterruptedException {
    switch (failure.verdict()) {
      case REFUSED -> throw failure.as(Kind.REFUSED);
      case UNABLE -> throw failure.as(Kind.UNAVAILABLE);
      case NOT_NOW, IN_DOUBT -> {} // some shard, not this node, is the trouble
      case UNREACHABLE, STRANGER, LOST -> {
        if (address != null) {
          mapCache.silent(address);
        }
      }
    }
    pause(failure, deadline, backoff);
  }

  private static void pause(AttemptFailure failure, Deadline deadline, Backoff backoff)
      throws InterruptedException {
    if (!deadline.sleep(backoff.next(failure.retryAfter()))) {
      throw failure.as(Kind.UNAVAILABLE);
    }
  }

  private void drop() {
    if (stream != null) {
      stream.cancel();
      stream = null;
    }
  }
}
