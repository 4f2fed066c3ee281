package io.ringhold.server.edge.http;

import io.ringhold.server.failure.Errors;
import io.ringhold.server.failure.Failure;
import io.ringhold.server.node.NodeHolder;
import io.ringhold.server.request.Result;
import io.ringhold.server.request.StrongWrite;
import io.ringhold.server.shard.Condition;
import io.ringhold.server.shard.Operation;
import java.util.Map;

/// HTTP endpoints that acquire, renew and release a lease.
record LeaseEndpoints(NodeHolder nodes) {
  ApiResponse acquire(ApiRequest request) {
    if (!request.isGiven("ttl")) {
      throw HttpErrors.invalid("a lease needs a time to live, such as ttl=15s");
    }
    var acquire = new Condition.Acquire(request.millis("ttl"));
    StrongWrite write = write(request, new Operation.Put(request.key(), request.value(), acquire));
    return switch (nodes.requests().acquireLease(request.caller(), write, request.millis("wait"))) {
      case Result.Done<StrongWrite.Done>(var done) -> reply(done.versions().getFirst(), done);
      case Result.Failed<StrongWrite.Done>(var why) ->
          throw why.is(Errors.CONDITION_FAILED) ? taken(why.facts()) : why;
    };
  }

  /// Rewords an acquire's "condition failed" as "the lease is held", as the user set no condition.
  private static Failure taken(Failure.Facts facts) {
    String message =
        "somebody holds the lease, or its key has an ordinary value; nothing was changed. Ask again with wait=5s, or read the key to see the holder";
    return new Failure(
        new Failure.Facts(
            facts.kind(), facts.reason(), message, facts.metadata(), null, facts.outcome()));
  }

  ApiResponse renew(ApiRequest request) {
    long token = token(request);
    Result<StrongWrite.Done> renewed =
        nodes.requests().renewLease(request.caller(), request.keyspace(), request.key(), token);
    return reply(token, renewed.orThrow());
  }

  ApiResponse release(ApiRequest request) {
    long token = token(request);
    var held = new Condition.IfHeld(request.key(), token, false, new Condition.None());
    StrongWrite write = write(request, new Operation.Delete(request.key(), held));
    return reply(token, Result.await(nodes.requests().write(request.caller(), write)).orThrow());
  }

  private StrongWrite write(ApiRequest request, Operation operation) {
    long nowMs = nodes.requests().nowMs().getAsLong();
    return new StrongWrite(request.keyspace(), operation, request.identity(nowMs));
  }

  private static long token(ApiRequest request) {
    if (!request.text("token").matches("\\d{1,18}")) {
      throw HttpErrors.invalid(
          "token must be the number that you got when you acquired the lease with POST");
    }
    return Long.parseLong(request.text("token"));
  }

  private static ApiResponse reply(long token, StrongWrite.Done done) {
    return ApiResponse.json(
        Map.of("token", token, "receipt", ApiResponse.text(done.receipts().getFirst())));
  }
}
