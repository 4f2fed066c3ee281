package io.ringhold.server.membership;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;

/// Calls many nodes or shards concurrently, so that all unresponsive ones cost only one timeout.
public final class ParallelCalls {
  private ParallelCalls() {}

  /// A call must end within a bounded time.
  public interface Call<K, A> {
    A ask(K key) throws InterruptedException;
  }

  /// Makes the call for all keys concurrently, and returns the answers in the order of the keys.
  public static <K, A> Map<K, A> ask(List<K> keys, Call<K, A> call) throws InterruptedException {
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      var asked =
          threads.invokeAll(keys.stream().<Callable<A>>map(key -> () -> call.ask(key)).toList());
      Map<K, A> answers = new LinkedHashMap<>();
      for (int i = 0; i < keys.size(); i++) {
        answers.put(keys.get(i), asked.get(i).get());
      }
      return answers;
    } catch (ExecutionException e) {
      throw new IllegalStateException(e.getCause());
    }
  }
}
