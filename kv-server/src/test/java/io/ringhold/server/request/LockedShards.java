package io.ringhold.server.request;

import io.ringhold.bytes.Bytes;
import io.ringhold.ring.Sharding;
import io.ringhold.server.access.AuditLog;
import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.cluster.Feature;
import io.ringhold.server.cluster.Keyspace;
import io.ringhold.server.cluster.States;
import io.ringhold.server.disk.DiskGuard;
import io.ringhold.server.edge.NodeWithoutShards;
import io.ringhold.server.raft.reads.ReadBatch;
import io.ringhold.server.routing.GrpcForwarding;
import io.ringhold.server.routing.KeysOnly;
import io.ringhold.server.routing.LeaderDispatcher;
import io.ringhold.server.routing.PeerClients;
import io.ringhold.server.routing.Route;
import io.ringhold.server.routing.Routes;
import io.ringhold.server.routing.ShardDispatcher;
import io.ringhold.server.routing.UnreachableNodes;
import io.ringhold.server.shard.Command;
import io.ringhold.server.shard.Outcome;
import io.ringhold.server.shard.Query;
import io.ringhold.server.shard.QueryResult;
import io.ringhold.server.shard.ReadLevel;
import io.ringhold.server.shard.Receipt;
import io.ringhold.server.shard.Refusal;
import io.ringhold.server.time.Deadline;
import io.ringhold.server.time.Time;
import io.ringhold.server.transaction.SnapshotPins;
import io.ringhold.txn.TxnAnswer.Committed;
import io.ringhold.txn.TxnLogCommand.Abort;
import io.ringhold.txn.TxnReply;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Two shards that this node leads. A transaction that never ends holds their only key, [#HELD].
///
/// @param showsLocks false to tell as little of them as a node without replicas can
public record LockedShards(boolean showsLocks) implements Routes, KeysOnly.Replica {
  public static final Bytes HELD = Bytes.utf8("{t}held");

  private static final Receipt RECEIPT = new Receipt(0, 1, 1);

  public StrongBackend strong(Path root, Time time) throws Exception {
    var nobody = new GrpcForwarding(new PeerClients(new UnreachableNodes(), Optional.empty()));
    var shards = new ShardDispatcher("a", this, nobody, new DiskGuard(root, 0, 0), time);
    return new StrongBackend(
        shards, new LeaderDispatcher(shards, time), new SnapshotPins("a", _ -> null, time, 0));
  }

  public Requests requests(Path root) throws Exception {
    ClusterState state =
        States.of(1, List.of("a"), List.of(List.of("a"), List.of("a")))
            .withFeatureLevel(Feature.TRANSACTIONS.level());
    try (var node = new NodeWithoutShards(root)) {
      Requests its = node.serving().requests();
      return new Requests(
          new KeyspaceResolver("a", () -> state, _ -> true),
          new RequestAuthorizer(() -> state, new AuditLog(() -> 0), its.time()),
          strong(root, its.time()),
          its.available(),
          its.histories(),
          its.time(),
          its.nowMs());
    }
  }

  private static boolean isHeld(Bytes storageKey) {
    return Keyspace.userKey(storageKey).equals(HELD);
  }

  @Override
  public boolean isLocked(Bytes key, boolean writes) {
    return showsLocks && isHeld(key);
  }

  @Override
  public Outcome write(Command command, Deadline deadline) {
    if (command instanceof Command.Write write) {
      return new Outcome.Refused(Refusal.locked(0, write.operations().getFirst().key()));
    }
    var transact = (Command.Transact) command;
    TxnReply reply =
        transact.step() instanceof Abort ? new TxnReply.Aborted() : new TxnReply.Done(Map.of());
    if (transact.work() != null) {
      reply =
          transact.step().target().stream().anyMatch(LockedShards::isHeld)
              ? new TxnReply.Blocked(List.of())
              : new TxnReply.Voted(new Committed(1, Map.of()));
    }
    return new Outcome.Replied(RECEIPT, reply);
  }

  @Override
  public QueryResult answer(Query query, ReadLevel level, ReadBatch batch) {
    Bytes key = query.range().from().slice(0, Integer.BYTES).concat(HELD);
    return new QueryResult.Page(
        RECEIPT, List.of(new QueryResult.Row(key, Bytes.EMPTY, 1, 0, false)), false);
  }

  @Override
  public Sharding sharding() {
    return Sharding.equal(2);
  }

  @Override
  public Route forWrite(int shard, boolean forwarded) {
    return new Route.Local(this);
  }

  @Override
  public Route forRead(int shard, boolean forwarded) {
    return new Route.Local(this);
  }

  @Override
  public void leaderIs(int shard, String node) {}

  @Override
  public void couldNotAnswer(int shard, String node) {}
}
