package io.ringhold.server.routing;

import io.grpc.StatusRuntimeException;
import io.ringhold.server.raft.replica.Replica;
import io.ringhold.server.wire.ErrorReader;
import io.ringhold.server.wire.Errors;
import java.util.function.Function;

/// One attempt of a call that the leader of a shard carries out as a whole. Its client retries.
public final class LeaderCall {
  private LeaderCall() {}

  public interface Here<T> {
    T on(Replica replica) throws InterruptedException;
  }

  /// @param there forwards the call to the node with the given name
  public static <T> T make(
      ShardCalls calls, int shard, boolean endsHere, Here<T> here, Function<String, T> there)
      throws InterruptedException {
    return switch (calls.routes().forWrite(shard, endsHere)) {
      case Route.Local(var replica) -> here.on((Replica) replica);
      case Route.Refused(var refusal) -> throw Errors.refused(refusal);
      case Route.Remote(var node) -> {
        try {
          yield there.apply(node);
        } catch (StatusRuntimeException e) {
          throw failure(calls, shard, node, e);
        }
      }
    };
  }

  private static StatusRuntimeException failure(
      ShardCalls calls, int shard, String node, StatusRuntimeException e) {
    if (ErrorReader.info(e).isPresent()) {
      ErrorReader.refusal(e).ifPresent(refusal -> calls.learn(shard, node, refusal));
      return e;
    }
    calls.routes().couldNotAnswer(shard, node);
    return ErrorReader.isNeverSent(e)
        ? Errors.refused(calls.unreachable(shard, node))
        : Errors.indeterminate(
            "node %s, which leads shard %d, did not answer".formatted(node, shard));
  }
}
