package io.ringhold.server.routing;

import io.ringhold.server.failure.Errors;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;

/// Runs a task for each shard in parallel, and batches their requests to the same node.
public final class FanOut {
  private FanOut() {}

  public interface Task<S, T> {
    T run(S shard) throws InterruptedException;
  }

  /// Runs `task` for all shards in parallel, and waits for all. Returns their results in order, or
  /// throws the first failure in that order.
  ///
  /// @param nodeOf the other node that a task will probably ask; empty if it will ask none
  public static <S, T> List<T> run(
      List<S> shards, Function<S, Optional<String>> nodeOf, Task<S, T> task)
      throws InterruptedException {
    Map<String, NodeBatch> batches = new HashMap<>();
    List<Callable<T>> tasks = new ArrayList<>();
    for (S shard : shards) {
      Optional<NodeBatch.Member> member =
          nodeOf.apply(shard).map(node -> batches.computeIfAbsent(node, NodeBatch::new).join());
      tasks.add(
          () -> member.isPresent() ? member.get().run(() -> task.run(shard)) : task.run(shard));
    }
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<T> results = new ArrayList<>();
      for (Future<T> ended : threads.invokeAll(tasks)) {
        if (ended.state() == Future.State.FAILED) {
          throw ended.exceptionNow() instanceof RuntimeException e
              ? e
              : Errors.of(ended.exceptionNow());
        }
        results.add(ended.resultNow());
      }
      return results;
    }
  }
}
