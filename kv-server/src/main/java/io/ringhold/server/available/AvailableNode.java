package io.ringhold.server.available;

import static io.ringhold.server.failure.BlockingTask.await;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.ringhold.available.Actor;
import io.ringhold.available.Change;
import io.ringhold.available.ChangePage;
import io.ringhold.available.ChangePosition;
import io.ringhold.available.Gossip;
import io.ringhold.available.Outcome;
import io.ringhold.available.QuorumCoordinator;
import io.ringhold.available.Quorums;
import io.ringhold.available.Refusal;
import io.ringhold.available.ReplicaSet;
import io.ringhold.available.Reply;
import io.ringhold.available.Request;
import io.ringhold.bytes.Bytes;
import io.ringhold.server.cluster.AvailableLayout;
import io.ringhold.server.cluster.Member;
import io.ringhold.server.disk.DiskGuard;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.failure.Failure;
import io.ringhold.server.membership.ClusterView;
import io.ringhold.server.time.BatchingScope;
import io.ringhold.server.time.CoarseTimeouts;
import io.ringhold.server.time.Deadline;
import io.ringhold.storage.io.FileSystem;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Reads and writes AVAILABLE (leaderless) keyspaces, with this node as the quorum coordinator. Its
/// methods are thread-safe, and fail with `OVERLOADED` if too many are in flight. They check no
/// permissions: the request layer does. Those that return a future do not block, and what depends
/// on the future must not block either.
public final class AvailableNode implements AutoCloseable {

  private final String name;
  private final CoordinatorMemoryBudget budget = new CoordinatorMemoryBudget();
  private final AvailableEventLoop loop;

  /// Completes the operations' futures off the event loop, so that their callbacks do not delay it.
  private final Executor answering = BatchingScope.executor(AvailableNode.class);

  /// @param root the node's data directory
  public AvailableNode(
      Member self,
      FileSystem files,
      Path root,
      ClusterView view,
      DiskGuard guard,
      AvailableTransport transport)
      throws IOException {
    name = self.name();
    loop = new AvailableEventLoop(self, files, root, view, guard, transport, budget);
  }

  public void start() {
    loop.start();
  }

  /// Whether the node has finished opening the AVAILABLE replicas that were on its disk.
  public boolean hasStarted() {
    return loop.hasStarted();
  }

  /// The shard, replica layout, quorums and deadline of one client operation.
  public record Call(ShardId id, AvailableLayout available, Quorums quorums, Deadline deadline) {}

  public CompletableFuture<Outcome> write(Call call, Bytes key, Change change, long nowMs) {
    return this.<Outcome>coordinate(
            call,
            call.quorums().w(),
            change.bytes() + budget.sizesIn(call.id()).of(key),
            (coordinator, then) -> coordinator.write(key, change, call.quorums(), nowMs, then),
            AvailableNode::unavailable,
            new Outcome.Indeterminate("the replicas have not confirmed it in time"))
        .thenApply(outcome -> sized(call, key, outcome));
  }

  public CompletableFuture<Outcome> read(Call call, Bytes key) {
    return this.<Outcome>coordinate(
            call,
            call.quorums().r(),
            budget.sizesIn(call.id()).of(key),
            (coordinator, then) -> coordinator.read(key, call.quorums(), then),
            AvailableNode::unavailable,
            unavailable("the replicas have not answered in time"))
        .thenApply(outcome -> sized(call, key, outcome));
  }

  /// Scans one page of a shard and blocks. Returns no page if R replicas do not answer in time.
  public Optional<Reply.Page> scan(Call call, Request.GetRange page) throws InterruptedException {
    return await(
        this.<Optional<Reply.Page>>coordinate(
            call,
            call.quorums().r(),
            CoordinatorMemoryBudget.PAGE_BYTES + budget.sizesIn(call.id()).largest(),
            (coordinator, then) -> coordinator.scan(page, call.quorums(), then),
            _ -> Optional.empty(),
            Optional.empty()));
  }

  /// Reads one page of a shard's changes and blocks.
  ///
  /// @param position null for the present position, without keys
  /// @param allKeys see [QuorumCoordinator#beginChanges]
  public ChangePage changes(Call call, @Nullable ChangePosition position, boolean allKeys)
      throws InterruptedException {
    return await(
        this.<ChangePage>coordinate(
            call,
            1,
            call.quorums().n()
                * (CoordinatorMemoryBudget.PAGE_BYTES + budget.sizesIn(call.id()).largest()),
            (coordinator, then) -> {
              if (position == null) {
                coordinator.beginChanges(allKeys, call.quorums(), then);
              } else {
                coordinator.changes(position, call.quorums(), then);
              }
            },
            _ -> new ChangePage.TooFewReplicas(),
            new ChangePage.TooFewReplicas()));
  }

  private Outcome sized(Call call, Bytes key, Outcome outcome) {
    if (outcome instanceof Outcome.Done(var siblings)) {
      budget.sizesIn(call.id()).saw(key, siblings.bytes());
    }
    return outcome;
  }

  private static Outcome unavailable(String why) {
    return new Outcome.NotApplied(Refusal.unavailable(why));
  }

  /// Runs `operation` on the event loop, and completes with the result that it passes on.
  ///
  /// @param needed the number of replicas in the quorum
  /// @param bytes the memory to reserve until the operation ends
  /// @param refused turns a reason into the result if the node is starting or no quorum seems up
  /// @param late the result if the deadline passes first
  private <T> CompletableFuture<T> coordinate(
      Call call,
      int needed,
      long bytes,
      BiConsumer<QuorumCoordinator, Consumer<T>> operation,
      Function<String, T> refused,
      T late) {
    if (!loop.hasStarted()) {
      return completedFuture(refused.apply("node %s still opens its replicas".formatted(name)));
    }
    if (!seemsPossible(call, needed)) {
      return completedFuture(
          refused.apply("gossip says that fewer than %d replicas are up".formatted(needed)));
    }
    var answer = new CompletableFuture<T>();
    Consumer<T> then = result -> answering.execute(() -> answer.complete(result));
    Runnable task = () -> operation.accept(loop.coordinator(call.id(), call.available()), then);
    return budget
        .take(bytes, call.deadline())
        .thenCompose(room -> {
          Runnable giveBack = room.orElseThrow(this::overloaded);
          return submit(task, answer, call.deadline())
              .thenApply(result -> {
                giveBack.run();
                return result.orElse(late);
              });
        });
  }

  private Failure overloaded() {
    return Errors.overloaded(
        "node %s has too many operations on AVAILABLE keyspaces under way; nothing was done. Send fewer at once, or use more nodes"
            .formatted(name));
  }

  /// Whether gossip shows enough replicas up for the quorum. A write that cannot reach W would stay
  /// on the replicas that it did reach, and leave its client in doubt.
  private boolean seemsPossible(Call call, int needed) {
    ReplicaSet set = call.available().shards().get(call.id().shard());
    Map<String, Gossip.State> gossip = report().gossip();
    List<Actor> up = new ArrayList<>(set.members());
    up.removeIf(actor -> gossip.get(actor.store()) == Gossip.State.DOWN);
    return set.isQuorum(up, needed);
  }

  /// Returns the replies to a peer's requests in their order; the last requests may get none. The
  /// result is empty if this node is still opening its replicas, or if the deadline passes.
  public CompletableFuture<Optional<List<Reply>>> serve(
      List<AvailableShardRequest> requests, List<Gossip.Message> gossip, Deadline deadline) {
    if (!loop.hasStarted()) {
      return completedFuture(Optional.empty());
    }
    var answer = new CompletableFuture<List<Reply>>();
    return submit(() -> loop.serve(requests, gossip, answer), answer, deadline);
  }

  private <T> CompletableFuture<Optional<T>> submit(
      Runnable task, CompletableFuture<T> answer, Deadline deadline) {
    loop.submit(task);
    return CoarseTimeouts.SYSTEM
        .within(deadline, answer)
        .handle((result, timeout) -> {
          if (timeout != null) {
            loop.cancel(task); // while the loop stands still, tasks must not pile up
          }
          return Optional.ofNullable(result);
        });
  }

  public AvailableNodeReport report() {
    return loop.report();
  }

  @Override
  public void close() {
    loop.close();
  }
}
