package io.ringhold.server.edge.http;

import io.ringhold.server.failure.Errors;
import io.ringhold.server.failure.Failure;
import io.ringhold.server.node.NodeHolder;
import io.ringhold.server.request.Result;
import io.ringhold.server.request.Write;
import io.ringhold.server.shard.Condition;
import io.ringhold.server.shard.Operation;
import java.util.Map;

/// Acquires, renews and releases a lease.
record LeaseEndpoints(NodeHolder nodes) {
  Reply acquire(Request request) {
    request.refuse("A lease is given only if its key is absent", "If-Match", "If-None-Match");
    if (!request.isGiven("ttl")) {
      throw Problems.invalid("a lease needs a time to live, such as ttl=15s");
    }
    var acquire = new Condition.Acquire(request.millis("ttl"));
    Write write = write(request, new Operation.Put(request.key(), request.value(), acquire));
    return switch (nodes.requests().acquireLease(request.caller(), write, request.millis("wait"))) {
      case Result.Done<Write.Done>(var done) -> reply(done.versions().getFirst(), done);
      case Result.Failed<Write.Done>(var why) ->
          throw why.is(Errors.CONDITION_FAILED) ? taken(why.facts()) : why;
    };
  }

  /// The shard speaks of a condition, and the caller has given none.
  private static Failure taken(Failure.Facts facts) {
    String message =
        "somebody holds the lease, or its key has an ordinary value; nothing was changed. Ask again with wait=5s, or read the key to see the holder";
    return new Failure(
        new Failure.Facts(
            facts.kind(), facts.reason(), message, facts.metadata(), null, facts.outcome()));
  }

  Reply renew(Request request) {
    long token = token(request);
    Result<Write.Done> renewed =
        nodes.requests().renewLease(request.caller(), request.keyspace(), request.key(), token);
    return reply(token, renewed.orThrow());
  }

  Reply release(Request request) {
    long token = token(request);
    var held = new Condition.IfHeld(request.key(), token, false, new Condition.None());
    Write write = write(request, new Operation.Delete(request.key(), held));
    return reply(token, nodes.requests().write(request.caller(), write).join().orThrow());
  }

  private Write write(Request request, Operation operation) {
    long nowMs = nodes.requests().nowMs().getAsLong();
    return new Write(request.keyspace(), operation, request.identity(nowMs));
  }

  private static long token(Request request) {
    request.refuse("The token is the condition", "If-Match", "If-None-Match");
    if (!request.text("token").matches("\\d{1,18}")) {
      throw Problems.invalid(
          "token must be the number that you got when you acquired the lease with POST");
    }
    return Long.parseLong(request.text("token"));
  }

  private static Reply reply(long token, Write.Done done) {
    return Reply.json(Map.of("token", token, "receipt", Reply.text(done.receipts().getFirst())));
  }
}
