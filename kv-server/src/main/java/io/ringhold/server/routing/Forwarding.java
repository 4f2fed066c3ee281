package io.ringhold.server.routing;

import io.ringhold.bytes.Bytes;
import io.ringhold.server.cluster.Keyspace;
import io.ringhold.server.disk.DiskUse;
import io.ringhold.server.shard.ChangeHistory;
import io.ringhold.server.shard.Command;
import io.ringhold.server.shard.ContentionRequest;
import io.ringhold.server.shard.Outcome;
import io.ringhold.server.shard.Query;
import io.ringhold.server.shard.QueryResult;
import io.ringhold.server.shard.ReadLevel;
import io.ringhold.server.time.Deadline;
import io.ringhold.server.tracing.RequestSpan;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Forwards requests to another node, which must not forward them again. An error that is not a
/// shard's outcome or answer is thrown as a [io.ringhold.server.failure.Failure].
///
/// A method that returns a future does not block, and reports a [NoAnswer] through that future.
public interface Forwarding {
  /// Returns a forwarder for one request, whose calls continue the trace of `span` on other nodes.
  default Forwarding tracedBy(RequestSpan span) {
    return this;
  }

  CompletableFuture<Outcome> write(
      String node, Keyspace keyspace, Command.Write write, Deadline deadline);

  CompletableFuture<QueryResult> get(
      String node, Keyspace keyspace, Bytes userKey, ReadLevel level, Deadline deadline);

  QueryResult scan(String node, int shard, Query.Scan page, ReadLevel level, Deadline deadline)
      throws NoAnswer;

  Outcome.Written acquire(
      String node, Keyspace keyspace, Command.Write write, long waitMs, Deadline deadline)
      throws NoAnswer;

  Outcome.Written renew(String node, Keyspace keyspace, Command.Renew renew, Deadline deadline)
      throws NoAnswer;

  ChangeHistory.Page history(String node, ChangeHistory.Query query, Deadline deadline)
      throws NoAnswer;

  CompletableFuture<Outcome.Replied> transact(
      String node, int shard, Command.Transact step, DiskUse use, Deadline deadline);

  long timeMs(String node, int shard, Deadline deadline) throws NoAnswer;

  List<Long> pin(String node, String pin, int shard, PinStep step, Deadline deadline)
      throws NoAnswer;

  QueryResult.Page pinnedPage(
      String node, String pin, int shard, Query.Scan page, Deadline deadline) throws NoAnswer;

  /// The call has failed without a response from the other node.
  final class NoAnswer extends Exception {
    private static final long serialVersionUID = 1L;

    private final boolean neverSent;

    /// @param neverSent whether the request surely did not reach the node
    NoAnswer(String why, boolean neverSent) {
      super(why);
      this.neverSent = neverSent;
    }

    boolean neverSent() {
      return neverSent;
    }
  }

  /// Waits briefly in a contended key's queue, or leaves it. False means: still waiting, ask again.
  boolean take(String node, Keyspace keyspace, ContentionRequest turn, Deadline deadline)
      throws NoAnswer;
}
