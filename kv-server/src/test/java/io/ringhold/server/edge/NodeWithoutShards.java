package io.ringhold.server.edge;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.ringhold.server.access.AuditLog;
import io.ringhold.server.available.AvailableNode;
import io.ringhold.server.cluster.Member;
import io.ringhold.server.cluster.States;
import io.ringhold.server.disk.DiskGuard;
import io.ringhold.server.edge.peer.AvailableReplicaCalls;
import io.ringhold.server.edge.peer.GrpcPeerCalls;
import io.ringhold.server.edge.peer.RecoveryPeerCalls;
import io.ringhold.server.membership.ClusterController;
import io.ringhold.server.membership.ClusterView;
import io.ringhold.server.membership.MetaGroup;
import io.ringhold.server.membership.NodeReconciler;
import io.ringhold.server.membership.ReplicaManifest;
import io.ringhold.server.node.ServingNode;
import io.ringhold.server.raft.PlainEdge;
import io.ringhold.server.raft.RaftNode;
import io.ringhold.server.raft.TestCluster;
import io.ringhold.server.raft.log.LogDirectories;
import io.ringhold.server.raft.ratis.RaftNodeHooks;
import io.ringhold.server.raft.replica.ReplicaTransfers;
import io.ringhold.server.recovery.RecoveryCoordinator;
import io.ringhold.server.recovery.Survivor;
import io.ringhold.server.request.AvailableBackend;
import io.ringhold.server.request.ChangeHistoryReader;
import io.ringhold.server.request.KeyspaceResolver;
import io.ringhold.server.request.RequestAuthorizer;
import io.ringhold.server.request.Requests;
import io.ringhold.server.request.StrongBackend;
import io.ringhold.server.routing.GrpcForwarding;
import io.ringhold.server.routing.LeaderDispatcher;
import io.ringhold.server.routing.PeerClients;
import io.ringhold.server.routing.RemoteCheckpoints;
import io.ringhold.server.routing.Router;
import io.ringhold.server.routing.ShardDispatcher;
import io.ringhold.server.routing.UnreachableNodes;
import io.ringhold.server.shard.ChangeHistory;
import io.ringhold.server.sql.SqlRunner;
import io.ringhold.server.time.Time;
import io.ringhold.server.time.Timing;
import io.ringhold.server.transaction.SnapshotPins;
import io.ringhold.server.transfer.CopySpace;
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

  public NodeWithoutShards(Path root, int raftPort, RaftNodeHooks edge) throws IOException {
    this(root, "disk", raftPort, edge, new DiskFileSystem());
  }

  public NodeWithoutShards(Path root, FileSystem files) throws IOException {
    this(root, "disk", 0, PlainEdge.SERVING, files);
  }

  public NodeWithoutShards(Path root, String storeId) throws IOException {
    this(root, storeId, 0, PlainEdge.SERVING, new DiskFileSystem());
  }

  private NodeWithoutShards(
      Path root, String storeId, int raftPort, RaftNodeHooks edge, FileSystem files)
      throws IOException {
    this.root = root;
    this.engine =
        Engine.open(files, root.resolve("shards"), EngineOptions.defaults(), EngineListener.NONE);
    this.raft =
        new RaftNode(
            new RaftNode.Options(
                "a",
                storeId,
                "127.0.0.1",
                raftPort,
                LogDirectories.under(root),
                TestCluster.ROOMY,
                Optional.empty(),
                Timing.PRODUCTION,
                edge),
            engine,
            peers,
            new ReplicaTransfers.Options(
                root,
                new RemoteCheckpoints(peers, "a"),
                () -> 0,
                new CopySpace(() -> Long.MAX_VALUE, () -> 0)),
            InstantSource.system());
  }

  /// As it serves when it has just started: it has heard of no leaders.
  public ServingNode serving() throws Exception {
    ClusterView view = view();
    DiskGuard disk = new DiskGuard(root, 0, 0);
    MetaGroup meta = new MetaGroup(raft, view);
    GrpcPeerCalls peerCalls = new GrpcPeerCalls("shop", peers);
    Member self = States.member("a", "");
    var available =
        new AvailableNode(
            self,
            new DiskFileSystem(),
            root,
            view,
            disk,
            new AvailableReplicaCalls(self.storeId(), view, peers, peerCalls));
    var shards =
        new ShardDispatcher(
            "a", new Router("a", view, raft), new GrpcForwarding(peers), disk, Time.SYSTEM);
    var leaders = new LeaderDispatcher(shards, Time.SYSTEM);
    var keyspaces = new KeyspaceResolver("a", view::state, _ -> false);
    var requests =
        new Requests(
            keyspaces,
            new RequestAuthorizer(view::state, new AuditLog(() -> 0), Time.SYSTEM),
            new StrongBackend(
                shards, leaders, new SnapshotPins("a", raft::replica, Time.SYSTEM, 0)),
            new AvailableBackend(available, self.storeId(), shards::noRoom),
            new ChangeHistoryReader(
                keyspaces,
                leaders,
                new ChangeHistory.Bounds(1, 1),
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
        new SqlRunner(requests),
        peers,
        disk,
        meta,
        new ClusterController(
            meta,
            view.state(),
            peerCalls,
            InstantSource.system(),
            raft.timing(),
            ClusterController.Seam.NONE),
        new NodeReconciler(self, view, meta, raft, ReplicaManifest.under(root), peerCalls, _ -> {}),
        peerCalls,
        available,
        new RecoveryCoordinator(
            new Survivor(
                root,
                view,
                raft,
                ReplicaManifest.under(root),
                disk,
                InstantSource.system(),
                _ -> {}),
            new RecoveryPeerCalls(peers),
            InstantSource.system()));
  }

  public Requests requests(KeyspaceResolver keyspaces, RequestAuthorizer authorizer)
      throws Exception {
    Requests its = serving().requests();
    return new Requests(
        keyspaces,
        authorizer,
        its.strong(),
        its.available(),
        its.histories(),
        its.time(),
        its.nowMs());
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
