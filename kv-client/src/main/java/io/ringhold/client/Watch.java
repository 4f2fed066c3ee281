package io.ringhold.client;

import io.ringhold.api.v1.KvGrpc;
import io.ringhold.api.v1.WatchRequest;
import io.ringhold.api.v1.WatchResponse;
import java.time.Duration;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;

/// The changes of a key range: each once, and those of one key in their order. It reconnects by
/// itself.
///
/// ```
/// try (Watch watch = client.watch("default", ScanRange.prefix(prefix), Watch.FROM_NOW, false)) {
///   watch.forEachRemaining(change -> ...);
/// }
/// ```
///
/// Reading throws [KvException] when no node answers within the client's deadline; read again to
/// continue. After `HISTORY_GONE` or `WRONG_CLUSTER` you need a new watch. One thread reads, and
/// any thread may close.
public final class Watch implements Iterator<Change>, AutoCloseable {
  public static final String FROM_NOW = "";

  /// The longest tolerated silence on a stream. A healthy node sends a message every second.
  private static final Duration SILENCE_MAX = Duration.ofSeconds(5);

  private final ClusterBinding binding;
  private final Duration timeout;
  private final WatchRequest.Builder request;
  private final WatchOutageTracker outage;

  /// Maps each change to its transaction's id, since the public [Change] cannot get a new field.
  private final Map<Change, String> transactions = Collections.synchronizedMap(new WeakHashMap<>());

  private Iterator<Change> changes = Collections.emptyIterator();
  private String beforeChanges = FROM_NOW;
  private @Nullable String address;
  private volatile ChannelPool.@Nullable Answers<WatchResponse> stream;
  private volatile boolean closed;

  Watch(ClusterBinding binding, Duration timeout, WatchRequest.Builder request) {
    this.binding = binding.forOperation();
    this.timeout = timeout;
    this.request = request;
    outage = new WatchOutageTracker(System::nanoTime);
    if (request.getPosition().isEmpty()) {
      nextPage();
    }
  }

  /// Returns the position from which a new watch can resume. After [#nextPage] that watch repeats
  /// nothing. After [#next] it can repeat changes that came in the same page as the last one.
  public String position() {
    return changes.hasNext() ? beforeChanges : request.getPosition();
  }

  /// Waits for a change, and returns false once the watch is closed.
  @Override
  public boolean hasNext() {
    while (!changes.hasNext() && !closed) {
      beforeChanges = request.getPosition();
      changes = nextPage().iterator();
    }
    return changes.hasNext();
  }

  @Override
  public Change next() {
    if (!hasNext()) {
      throw new NoSuchElementException("the watch is closed");
    }
    return changes.next();
  }

  /// Waits for the next changes; empty after about a second without any. Do not mix with [#next].
  public List<Change> nextPage() {
    var deadline = Deadline.in(timeout);
    return binding.run(
        deadline,
        () -> RequestPortability.isPortable(request.build()),
        connection -> nextPageFrom(connection, deadline));
  }

  private List<Change> nextPageFrom(ClusterConnection connection, Deadline deadline) {
    var backoff = new Backoff();
    var history = new FailureHistory();
    try {
      while (!closed) {
        try {
          WatchResponse response = receive(connection, deadline);
          if (response != null) {
            requireRightStart(response);
            request.setPosition(response.getPosition());
            outage.received(response.getChangesCount());
            return response.getChangesList().stream().map(this::change).toList();
          }
          drop();
        } catch (AttemptException e) {
          drop();
          if (!closed) {
            AttemptFailure failure = history.add(e.failure());
            outage.failed(failure);
            Scan.recover(failure, connection.mapCache(), address, deadline, backoff);
          }
        }
      }
      return List.of();
    } catch (InterruptedException e) {
      drop();
      throw ShardCaller.interrupted(e);
    } finally {
      if (closed) {
        drop();
      }
    }
  }

  /// Returns the [id][TxnResult#transaction] of the transaction that made this change, or "" if it
  /// was not made by a transaction. Any thread may call it.
  public String transactionOf(Change change) {
    return transactions.getOrDefault(change, "");
  }

  private Change change(io.ringhold.api.v1.Change wire) {
    Change change = ProtoMapper.change(wire);
    if (!wire.getTransaction().isEmpty()) {
      transactions.put(change, wire.getTransaction());
    }
    return change;
  }

  /// Returns the last failure if the watch's streams have kept failing for `tolerated`, or null.
  @Nullable KvException lastingFailure(Duration tolerated) {
    return outage.lasting(tolerated);
  }

  private void requireRightStart(WatchResponse response) {
    if (request.hasAfterVersion()
        && request.getPosition().isEmpty()
        && !response.getBeganAfterVersion()) {
      close();
      throw new RefusedException(
          "BUILD_TOO_OLD",
          "node %s is too old to begin a watch after a version; finish the upgrade first"
              .formatted(address));
    }
  }

  /// Returns the next response, or null when the node has ended the stream. It fails after
  /// [#SILENCE_MAX] without a response. `deadline` limits only the opening of a new stream.
  private @Nullable WatchResponse receive(ClusterConnection connection, Deadline deadline)
      throws AttemptException, InterruptedException {
    var open = stream;
    if (open == null) {
      connection.mapCache().clusterMap(deadline);
      RpcTarget target = connection.mapCache().anyone(address);
      address = target.address();
      open =
          connection.channels().stream(target, KvGrpc.getWatchMethod(), request.build(), deadline);
      stream = open;
      if (!request.getPosition().isEmpty()) {
        open.next(SILENCE_MAX); // repeats our position, so it does not show that the shards answer
      }
    }
    return open.next(SILENCE_MAX);
  }

  private void drop() {
    var open = stream;
    stream = null;
    if (open != null) {
      open.cancel();
    }
  }

  @Override
  public void close() {
    closed = true;
    drop();
  }
}
