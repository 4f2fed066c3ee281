package io.ringhold.server.routing;

import io.ringhold.server.failure.BlockingTask;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Combines the requests of parallel per-shard tasks to the same node into one RPC (ADR 42).
///
/// Each task runs the ordinary code for one shard. Its first request waits until every other task
/// has made one too, has left or has ended. Later requests, such as retries, go alone.
final class NodeBatch {
  private static final ScopedValue<Member> CURRENT = ScopedValue.newInstance();

  private final String node;
  private final List<AskShardsCall.Part> parts = new ArrayList<>();
  private int awaited;

  NodeBatch(String node) {
    this.node = node;
  }

  /// Registers a task. Call [Member#run] on the result, or the batch's RPC waits for it for ever.
  synchronized Member join() {
    awaited++;
    return new Member();
  }

  /// One task of the batch. Only the thread of that task uses it.
  final class Member {
    private boolean hasArrived;

    <T> T run(BlockingTask<T> task) throws InterruptedException {
      try {
        return ScopedValue.where(CURRENT, this).call(task::call);
      } finally {
        var _ = arrive(null);
      }
    }

    /// On its first call, adds `part` if it is small and for this batch's node, and sends the batch
    /// if no other task is awaited. Returns whether `part` was added. Later calls do nothing.
    private boolean arrive(AskShardsCall.@Nullable Part part) {
      if (hasArrived) {
        return false;
      }
      hasArrived = true;
      boolean fits = part != null && part.node().equals(node) && part.isSmall();
      AskShardsCall.send(add(fits ? part : null));
      return fits;
    }
  }

  /// Adds a task's request, if any. Returns all requests to the last awaited task, none to others.
  private synchronized List<AskShardsCall.Part> add(AskShardsCall.@Nullable Part part) {
    if (part != null) {
      parts.add(part);
    }
    return --awaited == 0 ? List.copyOf(parts) : List.of();
  }

  /// Takes the current task out of its batch, unless `route` leads to another node. Local work, or
  /// the wait for an election, would hold up the requests of the other tasks.
  static void leaveUnlessRemote(Route route) {
    if (!(route instanceof Route.Remote) && CURRENT.isBound()) {
      var _ = CURRENT.get().arrive(null);
    }
  }

  /// Adds the request to the current task's batch. Returns false if the caller must send it alone.
  static boolean offer(AskShardsCall.Part part) {
    return CURRENT.isBound() && CURRENT.get().arrive(part);
  }
}
