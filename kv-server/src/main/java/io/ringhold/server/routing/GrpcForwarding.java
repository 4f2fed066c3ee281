package io.ringhold.server.routing;

import io.grpc.StatusRuntimeException;
import io.ringhold.api.peer.v1.PinShardRequest;
import io.ringhold.api.peer.v1.ShardTimeRequest;
import io.ringhold.api.peer.v1.TransactRequest;
import io.ringhold.api.v1.KvGrpc;
import io.ringhold.bytes.Bytes;
import io.ringhold.server.cluster.Keyspace;
import io.ringhold.server.disk.DiskUse;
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
import io.ringhold.server.wire.RequestReader;
import io.ringhold.server.wire.Responses;
import io.ringhold.server.wire.ShardPages;
import io.ringhold.txn.Formats;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/// Passes requests on through the other nodes' gRPC services, and reads their responses and errors
/// back into outcomes and answers.
public record GrpcForwarding(PeerClients peers) implements Forwarding {
  /// A batch of one operation goes as that operation.
  @Override
  public Outcome write(String node, Keyspace keyspace, Command.Write write, Deadline deadline)
      throws NoAnswer {
    return ask(() -> write(peers.kv(node, deadline), keyspace, write), ErrorReader::outcome);
  }

  private static Outcome write(KvGrpc.KvBlockingStub kv, Keyspace keyspace, Command.Write write) {
    if (write.operations().size() > 1) {
      return Responses.outcome(kv.batch(ForwardedRequests.batch(keyspace, write)));
    }
    return switch (write.operations().getFirst()) {
      case Operation.Put put ->
          Responses.outcome(kv.put(ForwardedRequests.put(keyspace, write, put)));
      case Operation.Edit edit ->
          Responses.outcome(kv.edit(ForwardedRequests.edit(keyspace, write, edit)));
      case Operation.Delete delete ->
          Responses.outcome(kv.delete(ForwardedRequests.delete(keyspace, write, delete)));
    };
  }

  @Override
  public Answer get(
      String node, Keyspace keyspace, Bytes userKey, ReadLevel level, Deadline deadline)
      throws NoAnswer {
    var request = ForwardedRequests.get(keyspace, userKey, level);
    return read(() -> Responses.answer(peers.kv(node, deadline).get(request)));
  }

  @Override
  public Answer scan(String node, int shard, Query.Scan page, ReadLevel level, Deadline deadline)
      throws NoAnswer {
    var request = ShardPages.request(shard, page, level);
    return read(() -> ShardPages.page(peers.peer(node, deadline).scanShard(request)));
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

  @Override
  public Outcome.Replied transact(
      String node, int shard, Command.Transact step, DiskUse use, Deadline deadline)
      throws NoAnswer {
    var request =
        TransactRequest.newBuilder()
            .setShard(shard)
            .setCommand(Responses.wrap(Formats.encode(step.step())))
            .setOnlyReads(use == DiskUse.TEMPORARY)
            .setOnlyDeletes(use == DiskUse.FREES)
            .build();
    var response = whole(() -> peers.peer(node, deadline).transact(request));
    return new Outcome.Replied(
        Responses.receipt(response.getReceipt()),
        Formats.reply(RequestReader.bytes(response.getReply())));
  }

  @Override
  public long timeMs(String node, int shard, Deadline deadline) throws NoAnswer {
    var request = ShardTimeRequest.newBuilder().setShard(shard).build();
    return whole(() -> peers.peer(node, deadline).shardTime(request)).getAppliedAtMs();
  }

  @Override
  public List<Long> pin(String node, String pin, int shard, PinStep step, Deadline deadline)
      throws NoAnswer {
    var request = PinShardRequest.newBuilder().setShard(shard).setPin(pin);
    switch (step) {
      case PinStep.Ready _ -> request.setReady(true);
      case PinStep.Take(var arc, var holds) ->
          request.getTakeBuilder().setArcStart(arc.start()).setArcEnd(arc.end()).setHolds(holds);
      case PinStep.Confirm(var committed) -> request.getConfirmBuilder().addAllCommitted(committed);
      case PinStep.Drop _ -> request.setDrop(true);
    }
    return whole(() -> peers.peer(node, deadline).pinShard(request.build())).getCommittedList();
  }

  @Override
  public Answer.Page pinnedPage(
      String node, String pin, int shard, Query.Scan page, Deadline deadline) throws NoAnswer {
    var request =
        ShardPages.request(shard, page, new ReadLevel.Stale()).toBuilder().setPin(pin).build();
    return ShardPages.page(whole(() -> peers.peer(node, deadline).scanShard(request)));
  }

  private static Answer read(Supplier<Answer> call) throws NoAnswer {
    return ask(call, e -> ErrorReader.refusal(e).map(Answer.Refused::new));
  }

  private static <T> T whole(Supplier<T> call) throws NoAnswer {
    return ask(call, _ -> Optional.empty());
  }

  /// @param meaning of an error; one that has none is thrown as a failure
  private static <T> T ask(Supplier<T> call, Function<StatusRuntimeException, Optional<T>> meaning)
      throws NoAnswer {
    try {
      return call.get();
    } catch (StatusRuntimeException e) {
      if (ErrorReader.info(e).isEmpty()) {
        throw new NoAnswer(e.getStatus().getCode().name(), ErrorReader.isNeverSent(e));
      }
      return meaning.apply(e).orElseThrow(() -> ErrorReader.failure(e));
    }
  }
}
