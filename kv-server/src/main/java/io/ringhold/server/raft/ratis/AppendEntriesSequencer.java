package io.ringhold.server.raft.ratis;

import com.google.common.util.concurrent.Uninterruptibles;
import java.io.IOException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.raftlog.RaftLog;

/// Orders a follower's incoming AppendEntries requests, and delays votes, elections and snapshot
/// notices until the entries before them are written to its log.
///
/// Ratis 3.3.0 checks a request under its lock, and puts the entries into the log later, when those
/// before them are synced. Meanwhile it judges by a log that is about to change:
/// - It votes for a candidate that lacks the entries, and then confirms them to the old leader.
/// - It lets a new leader build on an entry that they will replace, and lets a heartbeat commit
///   such an entry.
/// - Of a request that begins like one of them and reaches further it writes nothing, and then
///   confirms all of it.
///
/// Another of its defects is kept out here. It counts a request that names no previous entry as one
/// entry longer, and commits that entry unchecked.
///
/// Ratis also never answers an append that its log had queued when the group was closed. The
/// replies of a stream leave in order, so the reopened group could confirm nothing to that leader.
/// [#close] fails such appends, which makes the leader open a new stream.
final class AppendEntriesSequencer {
  interface Log {
    CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request)
        throws IOException;
  }

  interface Election {
    Object call() throws IOException;
  }

  private final Log log;
  private final Duration timeout;

  /// Of the leader whose entries were the last to come.
  private long term;

  /// The last index that is being written.
  private long last;

  /// Done when nothing is being written.
  private CompletableFuture<?> written = CompletableFuture.completedFuture(null);

  /// Done when no request waits.
  private CompletableFuture<?> handedOver = written;

  private final Set<CompletableFuture<?>> unanswered = ConcurrentHashMap.newKeySet();
  private volatile boolean isClosed;

  /// @param timeout how long a part of an election waits for the disk
  AppendEntriesSequencer(Log log, Duration timeout) {
    this.log = log;
    this.timeout = timeout;
  }

  @SuppressWarnings("FutureReturnValueIgnored")
  // The reply is looked at below.
  synchronized CompletableFuture<AppendEntriesReplyProto> append(
      AppendEntriesRequestProto request) {
    boolean idle = written.isDone();
    if (request.getEntriesCount() == 0) {
      return handOver(
          idle && request.hasPreviousLog() ? request : upTo(RaftLog.INVALID_LOG_INDEX, request));
    }
    long first = request.getEntries(0).getIndex();
    long end = first + request.getEntriesCount() - 1;
    boolean follows = idle || (first > last && request.getLeaderTerm() == term);
    AppendEntriesRequestProto bounded = request.hasPreviousLog() ? request : upTo(end, request);
    var turn = (follows ? handedOver : written).thenApply(_ -> handOver(bounded));
    term = request.getLeaderTerm();
    last = idle ? end : Math.max(last, end);
    handedOver = turn;
    CompletableFuture<AppendEntriesReplyProto> reply = turn.thenCompose(Function.identity());
    written = CompletableFuture.allOf(written, reply).exceptionally(_ -> null);
    // Not sooner, or the heartbeat that commits these entries could still find them being written.
    return written.thenCompose(_ -> reply);
  }

  /// Votes, stands for election or takes a snapshot notice when all entries that have come are in
  /// the log. Later ones wait.
  Object between(Election election) throws IOException {
    CompletableFuture<Void> over = new CompletableFuture<>();
    CompletableFuture<?> before;
    synchronized (this) {
      before = written;
      written = CompletableFuture.allOf(before, over);
      handedOver = written;
    }
    try {
      Uninterruptibles.getUninterruptibly(before, timeout);
      return election.call();
    } catch (ExecutionException | TimeoutException e) {
      throw new IOException("the replica still writes entries, and does not vote before", e);
    } finally {
      over.complete(null);
    }
  }

  /// Fails the appends that the log has not answered, and all later ones.
  void close() {
    isClosed = true;
    unanswered.forEach(reply -> reply.completeExceptionally(closed()));
  }

  private static IOException closed() {
    return new IOException("the replica was closed before it had written the entries");
  }

  /// The request, without the right to commit anything behind this index.
  private static AppendEntriesRequestProto upTo(long index, AppendEntriesRequestProto request) {
    return request.toBuilder().setLeaderCommit(Math.min(index, request.getLeaderCommit())).build();
  }

  @SuppressWarnings("CollectionUndefinedEquality") // The replies are compared by identity.
  private CompletableFuture<AppendEntriesReplyProto> handOver(AppendEntriesRequestProto request) {
    if (isClosed) {
      return CompletableFuture.failedFuture(closed());
    }
    try {
      var reply = log.append(request).thenApply(AppendEntriesSequencer::skippingCommitted);
      unanswered.add(reply);
      if (isClosed) {
        reply.completeExceptionally(closed());
      }
      return reply.whenComplete((_, _) -> unanswered.remove(reply));
    } catch (IOException | RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /// Ratis refuses a heartbeat whose previous entry was cut from the log, and asks for even older
  /// entries. Committed entries always match the leader's, so this asks for the first one after
  /// them.
  private static AppendEntriesReplyProto skippingCommitted(AppendEntriesReplyProto reply) {
    return reply.getResult() == AppendResult.INCONSISTENCY
            && reply.getNextIndex() <= reply.getFollowerCommit()
        ? reply.toBuilder().setNextIndex(reply.getFollowerCommit() + 1).build()
        : reply;
  }
}
