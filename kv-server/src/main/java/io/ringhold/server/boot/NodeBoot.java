package io.ringhold.server.boot;

import io.micrometer.core.instrument.Metrics;
import io.ringhold.server.available.AvailableNode;
import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.cluster.Member;
import io.ringhold.server.disk.DataDirectory;
import io.ringhold.server.disk.DiskGuard;
import io.ringhold.server.disk.DiskRollbackMarker;
import io.ringhold.server.disk.DiskSpaceMonitor;
import io.ringhold.server.disk.StartRefused;
import io.ringhold.server.edge.peer.AvailableReplicaCalls;
import io.ringhold.server.edge.peer.GrpcDocumentSearch;
import io.ringhold.server.edge.peer.GrpcPeerCalls;
import io.ringhold.server.edge.peer.RaftPortCalls;
import io.ringhold.server.edge.peer.RecoveryPeerCalls;
import io.ringhold.server.failure.Causes;
import io.ringhold.server.membership.ClusterController;
import io.ringhold.server.membership.ClusterStateDiscovery;
import io.ringhold.server.membership.ClusterStateFetcher;
import io.ringhold.server.membership.ClusterView;
import io.ringhold.server.membership.InitialCluster;
import io.ringhold.server.membership.MetaGroup;
import io.ringhold.server.membership.NodeReconciler;
import io.ringhold.server.membership.RaftIds;
import io.ringhold.server.membership.ReplicaManifest;
import io.ringhold.server.metrics.AvailableMeters;
import io.ringhold.server.metrics.EngineMeters;
import io.ringhold.server.metrics.NodeMeters;
import io.ringhold.server.metrics.TransactionMeters;
import io.ringhold.server.node.NodeHolder;
import io.ringhold.server.node.ServingNode;
import io.ringhold.server.raft.RaftNode;
import io.ringhold.server.raft.SpaceRecovery;
import io.ringhold.server.raft.group.ShardGroup;
import io.ringhold.server.raft.log.LogDirectories;
import io.ringhold.server.raft.log.LogLimits;
import io.ringhold.server.raft.replica.ReplicaTransfers;
import io.ringhold.server.recovery.DiskRewrite;
import io.ringhold.server.recovery.RecoveryCoordinator;
import io.ringhold.server.recovery.SupersededCheck;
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
import io.ringhold.server.shard.ChangeHistory;
import io.ringhold.server.sql.SqlRunner;
import io.ringhold.server.time.BatchingScope;
import io.ringhold.server.time.PeriodicRunner;
import io.ringhold.server.time.Time;
import io.ringhold.server.time.Timing;
import io.ringhold.server.tls.Certificates;
import io.ringhold.server.transaction.SnapshotPins;
import io.ringhold.server.transfer.CopySpace;
import io.ringhold.storage.Engine;
import io.ringhold.storage.EngineOptions;
import io.ringhold.storage.io.DiskFileSystem;
import io.ringhold.storage.io.FileSystem;
import io.ringhold.storage.io.ReadPool;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/// Creates and starts the components of a node in order, and stops them in reverse.
final class NodeBoot {
  private static final Logger LOG = System.getLogger(NodeBoot.class.getName());

  private final ServerConfig config;
  private final Timing timing;
  private final Optional<Certificates> certificates;
  private final NodeHolder holder;
  private final Consumer<String> refused;
  private final Deque<AutoCloseable> started = new ArrayDeque<>();

  /// @param refused is called with the reason if the node must shut down while it is running
  NodeBoot(
      ServerConfig config,
      Timing timing,
      Optional<Certificates> certificates,
      NodeHolder holder,
      Consumer<String> refused) {
    this.config = config;
    this.timing = timing;
    this.certificates = certificates;
    this.holder = holder;
    this.refused = refused;
  }

  void run() throws IOException, StartRefused, InterruptedException {
    NodeSettings configured = NodeSettings.of(config);
    DataDirectory data =
        started(
            DataDirectory.open(configured.dataDirectory(), configured.cluster(), config.node()));
    // An orderly stop would go on acknowledging writes for seconds, and would write more files.
    started(new PeriodicRunner(Thread.ofPlatform().daemon().name("identity-check")))
        .every(timing.watchdogPeriod(), () -> data.loss().ifPresent(ProcessExit::failAtOnce));
    int partsForAllStarts = started.size();
    DiskGuard disk =
        new DiskGuard(
            data.root(), config.diskFreeMibMin() << 20, engineOptions().memtableBytesMax());
    disk.makeRoomToStart();
    while (!startOn(data, disk, configured)) {
      closeAllBut(partsForAllStarts);
    }
  }

  private EngineOptions engineOptions() {
    return EngineOptions.forNode(
        Runtime.getRuntime().availableProcessors(),
        Runtime.getRuntime().maxMemory(),
        Math.max(0L, config.compactionMibPerSecond()) << 20);
  }

  /// Starts the node on a data directory. Returns false if the caller must start it anew, because a
  /// disk rollback was detected or resolved, or a recovery from a lost majority has ended.
  private boolean startOn(DataDirectory data, DiskGuard disk, NodeSettings configured)
      throws IOException, StartRefused, InterruptedException {
    Path root = configured.dataDirectory();
    holder.keepsShardsIn(root.resolve("shards"), configured.shardsPerFounder());
    DiskRewrite.finish(data);
    ClusterView view = ClusterView.under(root);
    var entry = new ClusterEntry(config, holder);
    NodeSettings settings = configured.inZone(entry.zone(configured, view, data.storeId()));
    ReplicaManifest manifest = ReplicaManifest.under(root);
    PeerClients peers = started(new PeerClients(new ClusterAddressBook(view), certificates));
    GrpcPeerCalls peerCalls = new GrpcPeerCalls(settings.cluster(), peers);
    Member self = settings.self(data.storeId());
    DiskRollbackCheck rollback = started(new DiskRollbackCheck(settings, data, view, holder));
    if (DiskRollbackMarker.read(data.root()).orElse(null) instanceof DiskRollbackMarker marker) {
      holder.introduce(
          ClusterEntry.introduction(
              settings.self(marker.nextStoreId()), settings, view, Optional.empty()));
      rollback.awaitRecovery(marker, peerCalls);
      return false;
    }
    rollback.answerPeers();
    boolean isFirstStart = !view.isKnown();
    Optional<InitialCluster> roster =
        entry.enter(settings, self, data, view, manifest, peerCalls, peers);
    LogShardNames.takeFrom(view::state);
    // For a survivor that has stopped, the new cluster may be its own.
    boolean isStopped = Survivor.isStopped(root, view.state());
    var superseded =
        new SupersededCheck(root, view, settings.seeds(), new GrpcDocumentSearch(peers));
    var refusal = isStopped || isFirstStart ? null : superseded.askAll();
    if (!rollback.passes(peers, timing, refused)) {
      return false;
    }
    if (refusal != null && refusal.join().orElse(null) instanceof String why) {
      throw new StartRefused(why);
    }
    int carriersMax = Math.max(1, Runtime.getRuntime().availableProcessors() - 1);
    FileSystem files =
        new ReadPool(carriersMax, System::nanoTime, BatchingScope::continueOnAnotherThread)
            .over(new DiskFileSystem());
    RaftNode raft = raft(settings, data, files, view, peers, disk);
    var parts = new Parts(files, view, manifest, raft, peers, peerCalls, disk);
    if (isStopped) {
      serve(settings, self, roster, parts).recovery().awaitOutcome();
      holder.stopServing();
      holder.starting("the node applies the outcome of the recovery to its disk");
      return false;
    }
    holder.opensShardsOf(raft);
    ShardOpener opener = started(new ShardOpener(raft, held(view.state(), manifest, roster)));
    // Empty shards open quickly, and no other node could serve them meanwhile.
    if (isFirstStart || ShardOpener.needsAllOpen(view.state())) {
      opener.await(holder);
    }
    ServingNode node = serve(settings, self, roster, parts);
    startBackgroundWork(settings, node, superseded);
    started(new PeriodicRunner(Thread.ofVirtual().name("zone-follower")))
        .every(
            timing.repairPeriod(),
            () -> entry.listedZone(configured).ifPresent(node.reconciler()::setZone));
    opener.await(holder);
    LOG.log(
        Level.INFO,
        "store={0} serves {1} shards of cluster {2}; clients connect to {3}",
        data.storeId(),
        raft.replicas().stream().filter(r -> r.shard() != ShardGroup.META).count(),
        settings.cluster(),
        self.grpcAddress());
    return true;
  }

  private record Parts(
      FileSystem files,
      ClusterView view,
      ReplicaManifest manifest,
      RaftNode raft,
      PeerClients peers,
      GrpcPeerCalls peerCalls,
      DiskGuard disk) {}

  private RaftNode raft(
      NodeSettings settings,
      DataDirectory data,
      FileSystem files,
      ClusterView view,
      PeerClients peers,
      DiskGuard disk)
      throws IOException {
    Path root = data.root();
    RaftEvents events = new RaftEvents();
    Engine engine =
        started(
            Engine.open(
                files,
                root.resolve("shards"),
                engineOptions(),
                new EngineMeters(Metrics.globalRegistry, events)));
    RaftNode raft =
        started(
            new RaftNode(
                new RaftNode.Options(
                    settings.node(),
                    data.storeId(),
                    config.host(),
                    config.raftPort(),
                    LogDirectories.under(root),
                    new LogLimits(
                        disk::spareBytes,
                        config
                            .logEntriesMax()
                            .orElse(LogLimits.entriesFor(Runtime.getRuntime().maxMemory()))),
                    certificates,
                    timing,
                    new RaftPortCalls(holder)),
                engine,
                peers,
                new ReplicaTransfers.Options(
                    root,
                    new RemoteCheckpoints(peers, settings.node()),
                    () -> view.state().moves().bytesPerSecond(),
                    new CopySpace(disk::freeBytes, disk::criticalBytes)),
                InstantSource.system()));
    events.connect(raft);
    // This must precede the first log entry: one in an older format would end leases by the clock.
    raft.use(view.state().featureLevel());
    started(new NodeMeters(Metrics.globalRegistry, raft, engine, disk));
    started(new DiskSpaceMonitor(disk, raft::giveLeadershipsAway)).start();
    return raft;
  }

  private List<ShardGroup> held(
      ClusterState state, ReplicaManifest manifest, Optional<InitialCluster> roster) {
    return manifest.held().entrySet().stream()
        .map(held -> {
          int shard = held.getKey();
          Optional<ShardGroup> founded =
              switch (held.getValue()) {
                case JOINED -> Optional.empty();
                case FOUNDED ->
                    roster.stream()
                        .flatMap(first -> first.groupsOf(config.node()).stream())
                        .filter(group -> group.shard() == shard)
                        .findFirst();
              };
          return founded.orElseGet(() -> RaftIds.joined(state.clusterId(), shard));
        })
        .toList();
  }

  private ServingNode serve(
      NodeSettings settings, Member self, Optional<InitialCluster> roster, Parts parts)
      throws IOException, StartRefused {
    ClusterView view = parts.view();
    MetaGroup meta = new MetaGroup(parts.raft(), view);
    ClusterController controller =
        started(
            new ClusterController(
                meta,
                view.state(),
                parts.peerCalls(),
                InstantSource.system(),
                timing,
                ClusterController.Seam.NONE));
    NodeReconciler reconciler =
        started(
            new NodeReconciler(
                self, view, meta, parts.raft(), parts.manifest(), parts.peerCalls(), refused));
    var replicaCalls =
        new AvailableReplicaCalls(self.storeId(), view, parts.peers(), parts.peerCalls());
    AvailableNode available =
        started(
            new AvailableNode(
                self, parts.files(), settings.dataDirectory(), view, parts.disk(), replicaCalls));
    var survivor =
        new Survivor(
            settings.dataDirectory(),
            view,
            parts.raft(),
            parts.manifest(),
            parts.disk(),
            InstantSource.system(),
            refused);
    if (!survivor.isStopped()) {
      available.start();
    }
    started(new AvailableMeters(Metrics.globalRegistry, available::report));
    Requests requests = requests(self, parts, meta, available);
    var node =
        new ServingNode(
            self,
            view,
            parts.raft(),
            requests,
            new SqlRunner(requests),
            parts.peers(),
            parts.disk(),
            meta,
            controller,
            reconciler,
            parts.peerCalls(),
            available,
            new RecoveryCoordinator(
                survivor, new RecoveryPeerCalls(parts.peers()), InstantSource.system()));
    holder.serve(ClusterEntry.introduction(self, settings, view, roster), node);
    return node;
  }

  private void startBackgroundWork(
      NodeSettings settings, ServingNode node, SupersededCheck superseded) throws StartRefused {
    node.reconciler().start();
    node.controller().start();
    var search =
        new ClusterStateDiscovery(
            node.view(), settings.seeds(), new GrpcDocumentSearch(node.peers()));
    PeriodicRunner searching =
        started(new PeriodicRunner(Thread.ofVirtual().name("document-search")));
    searching.every(timing.replicaPeriod(), () -> search.askUnknown(node.raft().voters()));
    searching.every(timing.repairPeriod(), search::askNextSeed);
    Path root = settings.dataDirectory();
    PeriodicRunner recovery =
        started(new PeriodicRunner(Thread.ofVirtual().name("after-recovery")));
    recovery.every(timing.repairPeriod(), () -> superseded.askNext().ifPresent(refused));
    recovery.every(
        timing.repairPeriod(), () -> DiskRewrite.deleteOldReplicas(root, node.view().state()));
  }

  private Requests requests(Member self, Parts parts, MetaGroup meta, AvailableNode available) {
    ClusterView view = parts.view();
    Time time = Time.SYSTEM;
    LongSupplier nowMs = parts.raft()::nowMs;
    var router = new Router(self.name(), view, parts.raft());
    var shards =
        new ShardDispatcher(
            self.name(), router, new GrpcForwarding(parts.peers()), parts.disk(), time);
    var leaders = new LeaderDispatcher(shards, time);
    RaftNode raft = parts.raft();
    var pins =
        started(
            new SnapshotPins(
                self.name(), raft::replica, time, Runtime.getRuntime().maxMemory() / 4));
    var strong = new StrongBackend(shards, leaders, pins);
    started(new PeriodicRunner(Thread.ofVirtual().name("overdue")))
        .every(
            timing.clusterPeriod(),
            () -> {
              strong.coordinators().noteTimes(raft.replicas());
              strong.coordinators().sweep(raft.replicas());
              pins.sweep();
            });
    started(new TransactionMeters(Metrics.globalRegistry, raft, pins::count));
    // The resolver goes through the holder, so that open watches end when the node stops.
    var keyspaces =
        new KeyspaceResolver(
            self.name(),
            () -> holder.serving().view().state(),
            new ClusterStateFetcher(meta, view, parts.peerCalls())::fetch);
    var bounds =
        new ChangeHistory.Bounds(
            Duration.ofMinutes(Math.max(1, config.historyMinutes())).toMillis(),
            Math.max(1L, config.historyMib()) << 20);
    started(new PeriodicRunner(Thread.ofVirtual().name("space-recovery")))
        .every(
            timing.reclaimPeriod(), new SpaceRecovery(raft, parts.disk()::admits, bounds)::round);
    return new Requests(
        keyspaces,
        new RequestAuthorizer(view::state, holder.audit(), time),
        strong,
        new AvailableBackend(available, self.storeId(), shards::noRoom),
        started(
            new ChangeHistoryReader(
                keyspaces, leaders, bounds, time, nowMs, Metrics.globalRegistry)),
        time,
        nowMs);
  }

  private <T extends AutoCloseable> T started(T part) {
    started.push(part);
    return part;
  }

  /// Begins to transfer this node's leaderships in the background; it goes on serving requests.
  void beginToStop() {
    holder.beginToStop();
    ServingNode node = holder.servingOrNull();
    if (node != null) {
      Thread.ofPlatform().name("hand-over").start(node.raft()::giveLeadershipsAway);
    }
  }

  /// Transfers leaderships while the node still serves, then closes its parts in reverse order.
  void stop() {
    holder.beginToStop();
    ServingNode node = holder.servingOrNull();
    if (node != null) {
      node.raft().handOverLeaderships();
    }
    holder.stopServing();
    closeAllBut(0);
  }

  private void closeAllBut(int firstParts) {
    while (started.size() > firstParts) {
      AutoCloseable part = started.pop();
      try {
        part.close();
      } catch (Exception e) {
        LOG.log(Level.WARNING, "a part of the node did not close cleanly: {0}", Causes.message(e));
      }
    }
  }
}
