package io.ringhold.server.edge;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.ringhold.server.access.AuditLog;
import io.ringhold.server.available.AvailableNode;
import io.ringhold.server.cluster.Member;
import io.ringhold.server.cluster.States;
import io.ringhold.server.disk.DiskGuard;
import io.ringhold.server.edge.peer.GrpcPeerCalls;
import io.ringhold.server.edge.peer.ReplicaCalls;
import io.ringhold.server.membership.ClusterView;
import io.ringhold.server.membership.MetaGroup;
import io.ringhold.server.membership.Mover;
import io.ringhold.server.membership.NodeReconciler;
import io.ringhold.server.membership.ReplicaManifest;
import io.ringhold.server.node.ServingNode;
import io.ringhold.server.raft.PlainEdge;
import io.ringhold.server.raft.RaftNode;
import io.ringhold.server.raft.log.LogDirectories;
import io.ringhold.server.raft.ratis.NodeEdge;
import io.ringhold.server.raft.replica.ReplicaTransfers;
import io.ringhold.server.request.AvailableKeys;
import io.ringhold.server.request.Gate;
import io.ringhold.server.request.Histories;
import io.ringhold.server.request.Keyspaces;
import io.ringhold.server.request.Requests;
import io.ringhold.server.request.StrongKeys;
import io.ringhold.server.routing.GrpcForwarding;
import io.ringhold.server.routing.LeaderCalls;
import io.ringhold.server.routing.PeerClients;
import io.ringhold.server.routing.RemoteCheckpoints;
import io.ringhold.server.routing.Router;
import io.ringhold.server.routing.ShardCalls;
import io.ringhold.server.routing.UnreachableNodes;
import io.ringhold.server.shard.History;
import io.ringhold.server.sql.Statements;
import io.ringhold.server.time.Time;
import io.ringhold.server.time.Timing;
import io.ringhold.server.transaction.Pins;
import io.ringhold.storage.Engine;
import io.ringhold.storage.EngineListener;
import io.ringhold.storage.EngineOptions;
import io.ringhold.storage.io.DiskFileSystem;
import io.ringhold.storage.io.FileSystem;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;

/// Node `a` of [States]' cluster, which reaches no other; the one shard lies on `b`, `c` and `d`.
public final class NodeWithoutShards implements AutoCloseable {
  private final Path root;
  private final Engine engine;
  private final PeerClients peers = new PeerClients(new UnreachableNodes(), Optional.empty());
  private final RaftNode raft;

  public NodeWithoutShards(Path root) throws IOException {
    this(root, 0, PlainEdge.SERVING);
  }

  public NodeWithoutShards(Path root, int raftPort, NodeEdge edge) throws IOException {
    this(root, raftPort, edge, new DiskFileSystem());
  }

  public NodeWithoutShards(Path root, FileSystem files) throws IOException {
    this(root, 0, PlainEdge.SERVING, files);
  }

  private NodeWithoutShards(Path root, int raftPort, NodeEdge edge, FileSystem files)
      throws IOException {
    this.root = root;
    this.engine =
        Engine.open(files, root.resolve("shards"), EngineOptions.defaults(), EngineListener.NONE);
    this.raft =
        new RaftNode(
            new RaftNode.Options(
                "a",
                "disk",
                "127.0.0.1",
                raftPort,
                LogDirectories.under(root),
                Optional.empty(),
                Timing.PRODUCTION,
                edge),
            engine,
            peers,
            new ReplicaTransfers.Options(root, new RemoteCheckpoints(peers, "a"), () -> 0),
            InstantSource.system());
  }

  /// As it serves when it has just started: it has heard of no leaders.
  public ServingNode serving() throws Exception {
    ClusterView view = view();
    DiskGuard disk = new DiskGuard(root, 0);
    MetaGroup meta = new MetaGroup(raft, view);
    GrpcPeerCalls peerCalls = new GrpcPeerCalls("shop", peers);
    Member self = States.member("a", "");
    var available =
        new AvailableNode(
            self, root, view, disk, new ReplicaCalls(self.storeId(), view, peers, peerCalls));
    var shards =
        new ShardCalls(
            "a", new Router("a", view, raft), new GrpcForwarding(peers), disk, Time.SYSTEM);
    var leaders = new LeaderCalls(shards, Time.SYSTEM);
    var keyspaces = new Keyspaces("a", view::state, _ -> false);
    var requests =
        new Requests(
            keyspaces,
            new Gate(view::state, new AuditLog(() -> 0), Time.SYSTEM),
            new StrongKeys(shards, leaders, new Pins("a", raft::replica, Time.SYSTEM, 0)),
            new AvailableKeys(available, self.storeId(), shards::noRoom),
            new Histories(
                keyspaces,
                leaders,
                new History.Bounds(1, 1),
                Time.SYSTEM,
                () -> 0,
                new SimpleMeterRegistry()),
            Time.SYSTEM,
            () -> 0);
    return new ServingNode(
        self,
        view,
        raft,
        requests,
        new Statements(requests),
        peers,
        disk,
        meta,
        new Mover(
            meta, view.state(), peerCalls, InstantSource.system(), raft.timing(), Mover.Seam.NONE),
        new NodeReconciler(self, view, meta, raft, ReplicaManifest.under(root), peerCalls, _ -> {}),
        peerCalls,
        available);
  }

  public Requests requests(Keyspaces keyspaces, Gate gate) throws Exception {
    Requests its = serving().requests();
    return new Requests(
        keyspaces, gate, its.strong(), its.available(), its.histories(), its.time(), its.nowMs());
  }

  public Router router() throws Exception {
    return new Router("a", view(), raft);
  }

  private ClusterView view() throws Exception {
    ClusterView view = ClusterView.under(root);
    view.offer(States.of(3, List.of("a", "b", "c", "d"), List.of(List.of("b", "c", "d"))));
    return view;
  }

  @Override
  public void close() throws IOException {
    raft.close();
    peers.close();
    engine.close();
  }
}
