package io.ringhold.server.routing;

import io.ringhold.bytes.Bytes;
import io.ringhold.server.cluster.Keyspace;
import io.ringhold.server.shard.Command;
import io.ringhold.server.shard.Outcome;
import io.ringhold.server.shard.Query;
import io.ringhold.server.shard.QueryResult;
import io.ringhold.server.shard.ReadLevel;
import io.ringhold.server.time.Deadline;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/// Other nodes that answer what they are told to, in this order.
final class FakeNodes implements KeysOnly.Nodes {
  /// Of those that were asked.
  final List<String> names = new ArrayList<>();

  final List<ReadLevel> levels = new ArrayList<>();
  private final Deque<Object> answers = new ArrayDeque<>();

  FakeNodes says(Object answer) {
    answers.add(answer);
    return this;
  }

  /// The next one gives no answer.
  FakeNodes isSilent(boolean neverSent) {
    return says(new NoAnswer("UNAVAILABLE", neverSent));
  }

  private Object ask(String node) throws NoAnswer {
    names.add(node);
    Object answer = Objects.requireNonNull(answers.poll(), "nobody should have been asked");
    if (answer instanceof NoAnswer silence) {
      throw silence;
    }
    return answer;
  }

  private <T> CompletableFuture<T> begin(String node, Class<T> kind) {
    try {
      return CompletableFuture.completedFuture(kind.cast(ask(node)));
    } catch (NoAnswer silence) {
      return CompletableFuture.failedFuture(silence);
    }
  }

  @Override
  public CompletableFuture<Outcome> write(
      String node, Keyspace keyspace, Command.Write write, Deadline deadline) {
    return begin(node, Outcome.class);
  }

  @Override
  public CompletableFuture<QueryResult> get(
      String node, Keyspace keyspace, Bytes userKey, ReadLevel level, Deadline deadline) {
    levels.add(level);
    return begin(node, QueryResult.class);
  }

  @Override
  public QueryResult scan(
      String node, int shard, Query.Scan page, ReadLevel level, Deadline deadline) throws NoAnswer {
    levels.add(level);
    return (QueryResult) ask(node);
  }
}
