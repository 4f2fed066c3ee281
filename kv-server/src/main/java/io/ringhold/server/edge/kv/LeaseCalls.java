package io.ringhold.server.edge.kv;

import com.google.common.cache.CacheBuilder;
import com.google.common.cache.CacheLoader;
import com.google.common.cache.LoadingCache;
import io.grpc.Context;
import io.grpc.Status;
import io.ringhold.api.v1.AcquireLeaseRequest;
import io.ringhold.api.v1.KvGrpc;
import io.ringhold.api.v1.PutResponse;
import io.ringhold.api.v1.RenewLeaseRequest;
import io.ringhold.available.Verb;
import io.ringhold.bytes.Bytes;
import io.ringhold.server.cluster.Keyspace;
import io.ringhold.server.edge.calls.Calls;
import io.ringhold.server.node.ServingNode;
import io.ringhold.server.raft.replica.Replica;
import io.ringhold.server.routing.Caller;
import io.ringhold.server.routing.LeaderCall;
import io.ringhold.server.shard.Answer;
import io.ringhold.server.shard.Command;
import io.ringhold.server.shard.Condition;
import io.ringhold.server.shard.Operation;
import io.ringhold.server.shard.Outcome;
import io.ringhold.server.shard.Query;
import io.ringhold.server.shard.Refusal;
import io.ringhold.server.time.Deadline;
import io.ringhold.server.wire.Requests;
import io.ringhold.server.wire.Responses;
import io.ringhold.storage.StorageException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;

/// Acquires and renews leases on the leader of their shard.
final class LeaseCalls {
  private static final long WAIT_MS_MAX = 5_000;

  /// Callers wait in line, so that a release causes one write and not one for each of them. The
  /// line is only for speed: the shard decides.
  private final LoadingCache<Bytes, ReentrantLock> lines =
      CacheBuilder.newBuilder().weakValues().build(CacheLoader.from(() -> new ReentrantLock(true)));

  PutResponse acquire(ServingNode node, AcquireLeaseRequest request) throws InterruptedException {
    Keyspace keyspace = Keyspaces.named(node, request.getKeyspace(), Verb.LEASE);
    Command.Write write = Requests.acquire(keyspace, request);
    node.calls().requirePermitted(keyspace, write, Calls.caller());
    long waitMs =
        Math.min(
            Math.clamp(request.getWaitMs(), 0, WAIT_MS_MAX),
            TimeUnit.NANOSECONDS.toMillis(Calls.deadline().remainingNanos()) / 2);
    return onLeader(
        node,
        write,
        replica ->
            node.disk().refusal(node.name()) instanceof Refusal noRoom
                ? new Outcome.Refused(noRoom)
                : whenFree(replica, write, Deadline.in(Duration.ofMillis(waitMs))),
        leader -> leader.acquireLease(request));
  }

  /// It also writes when the wait was in vain: this may be a retry, and the holder the caller
  /// itself.
  private Outcome whenFree(Replica replica, Command.Write write, Deadline wait)
      throws InterruptedException {
    Bytes key = write.operations().getFirst().key();
    ReentrantLock line = lines.getUnchecked(key);
    if (!line.tryLock(wait.remainingNanos(), TimeUnit.NANOSECONDS)) {
      return replica.write(write, Calls.deadline());
    }
    try {
      replica.awaitState(() -> !replica.leads() || !exists(replica, key), wait);
      if (Context.current().isCancelled()) {
        throw Status.CANCELLED.withDescription("the client has gone").asRuntimeException();
      }
      return replica.write(write, Calls.deadline());
    } catch (StorageException e) {
      return new Outcome.Refused(replica.unreadable(e));
    } finally {
      line.unlock();
    }
  }

  private static boolean exists(Replica replica, Bytes key) {
    return replica.machine().answer(new Query.Get(key)) instanceof Answer.Value found
        && found.value() != null;
  }

  PutResponse renew(ServingNode node, RenewLeaseRequest request) throws InterruptedException {
    Keyspace keyspace = Keyspaces.named(node, request.getKeyspace(), Verb.LEASE);
    Bytes key = keyspace.storageKey(Requests.key(keyspace, request.getKey()));
    var countsAs =
        new Command.Write(
            null,
            List.of(
                new Operation.Put(key, Bytes.EMPTY, new Condition.IfVersion(request.getToken()))));
    return onLeader(
        node,
        countsAs,
        replica -> replica.write(new Command.Renew(key, request.getToken()), Calls.deadline()),
        leader -> leader.renewLease(request));
  }

  private static PutResponse onLeader(
      ServingNode node,
      Command.Write write,
      LeaderCall.Here<Outcome> here,
      Function<KvGrpc.KvBlockingStub, PutResponse> there)
      throws InterruptedException {
    Caller caller = Calls.caller();
    int shard = node.calls().shardOf(Keyspace.userKey(write.operations().getFirst().key()));
    Function<String, Outcome> forward =
        leader -> Responses.outcome(there.apply(node.peers().kv(leader, caller.deadline())));
    return Responses.put(
        node.calls()
            .lease(
                write,
                caller,
                () -> LeaderCall.make(node.calls(), shard, caller.endsHere(), here, forward)));
  }
}
