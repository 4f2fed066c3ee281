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
/// - It writes nothing of a request that begins like a pending one and reaches further, and then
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

  /// The term of the leader whose entries arrived last.
  private long term;

  /// The highest log index among the entries that have arrived and are being written.
  private long last;

  /// Completes when all appends, votes and snapshot notices that have arrived so far have ended.
  private CompletableFuture<?> written = CompletableFuture.completedFuture(null);

  /// Completes when all waiting requests have been passed to Ratis.
  private CompletableFuture<?> handedOver = written;

  private final Set<CompletableFuture<?>> unanswered = ConcurrentHashMap.newKeySet();
  private volatile boolean isClosed;

  /// @param timeout how long a vote, an election or a snapshot notice waits for pending writes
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
    // The reply waits, or the heartbeat that commits these entries could find them being written.
    return written.thenCompose(_ -> reply);
  }

  /// Runs a RequestVote, StartLeaderElection or InstallSnapshot call once all entries that have
  /// arrived are in the log, or throws after the timeout. Later entries wait until it ends.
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

  /// Raises a mismatch reply's next index to the first uncommitted entry, as committed ones always
  /// match. Ratis refuses a heartbeat after a truncated entry, and would ask for older ones.
  private static AppendEntriesReplyProto skippingCommitted(AppendEntriesReplyProto reply) {
    return reply.getResult() == AppendResult.INCONSISTENCY
            && reply.getNextIndex() <= reply.getFollowerCommit()
        ? reply.toBuilder().setNextIndex(reply.getFollowerCommit() + 1).build()
        : reply;
  }
}
