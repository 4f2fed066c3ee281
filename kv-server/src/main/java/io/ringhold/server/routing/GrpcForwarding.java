package io.ringhold.server.routing;

import io.grpc.StatusRuntimeException;
import io.ringhold.api.v1.KvGrpc;
import io.ringhold.bytes.Bytes;
import io.ringhold.server.cluster.Keyspace;
import io.ringhold.server.shard.Answer;
import io.ringhold.server.shard.Command;
import io.ringhold.server.shard.History;
import io.ringhold.server.shard.Operation;
import io.ringhold.server.shard.Outcome;
import io.ringhold.server.shard.Query;
import io.ringhold.server.shard.ReadLevel;
import io.ringhold.server.time.Deadline;
import io.ringhold.server.wire.ErrorReader;
import io.ringhold.server.wire.ForwardedRequests;
import io.ringhold.server.wire.HistoryPages;
import io.ringhold.server.wire.Responses;
import io.ringhold.server.wire.ShardPages;
import java.util.Optional;
import java.util.function.Supplier;

/// Passes requests on through the other nodes' gRPC services, and reads their responses and errors
/// back into outcomes and answers.
public record GrpcForwarding(PeerClients peers) implements Forwarding {
  /// A batch of one operation goes as that operation.
  @Override
  public Outcome write(String node, Keyspace keyspace, Command.Write write, Deadline deadline)
      throws NoAnswer {
    try {
      KvGrpc.KvBlockingStub kv = peers.kv(node, deadline);
      if (write.operations().size() > 1) {
        return Responses.outcome(kv.batch(ForwardedRequests.batch(keyspace, write)));
      }
      return switch (write.operations().getFirst()) {
        case Operation.Put put ->
            Responses.outcome(kv.put(ForwardedRequests.put(keyspace, write, put)));
        case Operation.Delete delete ->
            Responses.outcome(kv.delete(ForwardedRequests.delete(keyspace, write, delete)));
      };
    } catch (StatusRuntimeException e) {
      return said(e, ErrorReader.outcome(e));
    }
  }

  @Override
  public Answer get(
      String node, Keyspace keyspace, Bytes userKey, ReadLevel level, Deadline deadline)
      throws NoAnswer {
    try {
      return Responses.answer(
          peers.kv(node, deadline).get(ForwardedRequests.get(keyspace, userKey, level)));
    } catch (StatusRuntimeException e) {
      return said(e, ErrorReader.refusal(e).map(Answer.Refused::new));
    }
  }

  @Override
  public Answer scan(String node, int shard, Query.Scan page, ReadLevel level, Deadline deadline)
      throws NoAnswer {
    try {
      return ShardPages.page(
          peers.peer(node, deadline).scanShard(ShardPages.request(shard, page, level)));
    } catch (StatusRuntimeException e) {
      return said(e, ErrorReader.refusal(e).map(Answer.Refused::new));
    }
  }

  @Override
  public Outcome.Written acquire(
      String node, Keyspace keyspace, Command.Write write, long waitMs, Deadline deadline)
      throws NoAnswer {
    var request = ForwardedRequests.acquire(keyspace, write, waitMs);
    return Responses.outcome(whole(() -> peers.kv(node, deadline).acquireLease(request)));
  }

  @Override
  public Outcome.Written renew(
      String node, Keyspace keyspace, Command.Renew renew, Deadline deadline) throws NoAnswer {
    var request = ForwardedRequests.renew(keyspace, renew);
    return Responses.outcome(whole(() -> peers.kv(node, deadline).renewLease(request)));
  }

  @Override
  public History.Page history(String node, History.Query query, Deadline deadline) throws NoAnswer {
    var request = HistoryPages.request(query);
    return HistoryPages.page(
        whole(() -> peers.admin(peers.node(node).storeId(), deadline).readHistory(request)));
  }

  private static <T> T whole(Supplier<T> call) throws NoAnswer {
    try {
      return call.get();
    } catch (StatusRuntimeException e) {
      return said(e, Optional.empty());
    }
  }

  private static <T> T said(StatusRuntimeException e, Optional<T> value) throws NoAnswer {
    if (ErrorReader.info(e).isEmpty()) {
      throw new NoAnswer(e.getStatus().getCode().name(), ErrorReader.isNeverSent(e));
    }
    return value.orElseThrow(() -> ErrorReader.failure(e));
  }
}
