package io.ringhold.server.raft;

import io.ringhold.server.failure.Causes;
import io.ringhold.server.raft.clock.PeerClocks;
import io.ringhold.server.raft.group.PeerBacklogs;
import io.ringhold.server.raft.group.PeerDisks;
import io.ringhold.server.raft.group.PeerStatusPoller;
import io.ringhold.server.raft.group.RaftPeerClient;
import io.ringhold.server.raft.group.ReplicaBacklog;
import io.ringhold.server.raft.group.ShardGroup;
import io.ringhold.server.raft.leadership.ElectionPolicy;
import io.ringhold.server.raft.leadership.LeaderBalancer;
import io.ringhold.server.raft.leadership.LeaderFitness;
import io.ringhold.server.raft.leadership.LeadershipTransfer;
import io.ringhold.server.raft.leadership.LeadershipWatchdog;
import io.ringhold.server.raft.leadership.PeerReconnector;
import io.ringhold.server.raft.leadership.ReplicaConditionLogger;
import io.ringhold.server.raft.leadership.StuckFollowerWatchdog;
import io.ringhold.server.raft.leadership.WarmUpPacer;
import io.ringhold.server.raft.log.GroupCommitQueue;
import io.ringhold.server.raft.log.LogDirectories;
import io.ringhold.server.raft.log.LogLimits;
import io.ringhold.server.raft.ratis.RaftCallFilter;
import io.ringhold.server.raft.ratis.RaftGroups;
import io.ringhold.server.raft.ratis.RaftNodeHooks;
import io.ringhold.server.raft.ratis.RaftServerStarter;
import io.ringhold.server.raft.ratis.RaftSettings;
import io.ringhold.server.raft.ratis.Transport;
import io.ringhold.server.raft.reads.TermConfirmation;
import io.ringhold.server.raft.replica.LogSupervisor;
import io.ringhold.server.raft.replica.Replica;
import io.ringhold.server.raft.replica.ReplicaDependencies;
import io.ringhold.server.raft.replica.ReplicaLifecycle;
import io.ringhold.server.raft.replica.ReplicaLifecycleTasks;
import io.ringhold.server.raft.replica.ReplicaRegistry;
import io.ringhold.server.raft.replica.ReplicaState;
import io.ringhold.server.raft.replica.ReplicaSupervisor;
import io.ringhold.server.raft.replica.ReplicaTransfers;
import io.ringhold.server.time.PeriodicRunner;
import io.ringhold.server.time.Timing;
import io.ringhold.server.tls.Certificates;
import io.ringhold.server.transfer.CheckpointProvider;
import io.ringhold.storage.Engine;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;

/// The multi-Raft server of this node, with one Ratis group for each shard that it holds. It starts
/// empty, and each shard is added by itself, so that a damaged one fails alone.
public final class RaftNode implements AutoCloseable {
  private static final Logger LOG = System.getLogger(RaftNode.class.getName());
  private static final Duration CLOSE_TIME_MAX = Duration.ofSeconds(10);

  /// @param raftHost the interface to listen on
  /// @param logs the directories of the shards' Raft logs
  /// @param certificates if empty, every caller that reaches the port is trusted
  public record Options(
      String node,
      String storeId,
      String raftHost,
      int raftPort,
      LogDirectories logs,
      LogLimits logLimits,
      Optional<Certificates> certificates,
      Timing timing,
      RaftNodeHooks hooks) {
    ShardGroup.Member self() {
      return new ShardGroup.Member(node, storeId, "");
    }
  }

  private final Options options;
  private final ShardAdmin admin;
  private final RaftServer server;
  private final ReplicaFlusher flusher;
  private final LeadershipTransfer leaderTransfer;
  private final ReplicaTransfers transfers;
  private final PeerClocks clocks;
  private final PeerDisks peerDisks;
  private final LogSupervisor logSupervisor;
  private final ElectionPolicy elections;
  private final LeaderBalancer balancer;
  private final PeriodicRunner watching = periodic("leadership-watchdog");
  private final PeriodicRunner balancing = periodic("leader-balancer");
  private final PeriodicRunner supervising = periodic("replica-supervisor");
  private final PeriodicRunner pollingPeers = periodic("peer-status");
  private final PeriodicRunner supervisingLogs = periodic("log-supervisor");
  private final PeriodicRunner logging = periodic("replica-conditions");
  private final ExecutorService aside =
      Executors.newThreadPerTaskExecutor(Thread.ofVirtual().name("replica-", 0).factory());
  private final ReplicaLifecycleTasks tasks;
  private final ReplicaRegistry locals;
  private final LongAdder conflicts = new LongAdder();
  private volatile int featureLevel;

  public RaftNode(
      Options options,
      Engine engine,
      RaftPeerClient peers,
      ReplicaTransfers.Options transfers,
      InstantSource clock)
      throws IOException {
    this(options, engine, peers, transfers, clock, Seams.NONE);
  }

  /// Hooks with which tests disable a protection, to check that its absence is detected.
  ///
  /// @param proposers wraps the proposer of each shard
  /// @param watchdog whether a leader that serves nobody is forced down
  /// @param checkpoints how a store's checkpoint is made
  /// @param logBytesForAbsentMax the most log that is kept for an absent replica
  /// @param fences whether an order of an old epoch is refused
  /// @param nanos the monotonic time by which unused checkpoints are deleted
  record Seams(
      UnaryOperator<GroupCommitQueue.Proposer> proposers,
      boolean watchdog,
      CheckpointProvider.Maker checkpoints,
      long logBytesForAbsentMax,
      boolean fences,
      LongSupplier nanos) {
    static final Seams NONE =
        new Seams(
            UnaryOperator.identity(),
            true,
            CheckpointProvider.Maker.HONEST,
            Long.MAX_VALUE,
            true,
            System::nanoTime);
  }

  RaftNode(
      Options options,
      Engine engine,
      RaftPeerClient peers,
      ReplicaTransfers.Options transfers,
      InstantSource clock,
      Seams seams)
      throws IOException {
    this.options = options;
    options.logs().parkAll();
    RaftProperties settings =
        RaftSettings.of(
            options.logs().served(), options.raftHost(), options.raftPort(), options.timing());
    RaftSettings.requireSafe(settings);
    RaftPeerId self = RaftPeerId.valueOf(options.self().peerId());
    LeaderFitness fitness = new LeaderFitness(options.hooks(), options.timing());
    this.elections = new ElectionPolicy(peers, fitness, options.timing());
    RaftCallFilter filter =
        new RaftCallFilter(
            self,
            this::isOpen,
            options.logs()::force,
            options.hooks(),
            this::closed,
            this::committed);
    this.server =
        RaftServer.newBuilder()
            .setServerId(self)
            .setStateMachineRegistry(this::stateMachine)
            .setProperties(settings)
            .setParameters(
                Transport.with(
                    filter.parameters(options.certificates()), this::yields, options.hooks()))
            .setOption(RaftStorage.StartupOption.RECOVER)
            .build();
    var groups = new RaftGroups(server);
    this.flusher = new ReplicaFlusher(this, groups);
    this.leaderTransfer = new LeadershipTransfer(server, peers, options.timing());
    var pacer = new WarmUpPacer(options.timing(), System.nanoTime());
    this.admin =
        new ShardAdmin(
            this, options.node(), peers, elections, pacer, leaderTransfer, seams.fences());
    this.transfers =
        new ReplicaTransfers(
            transfers,
            this::replica,
            flusher::flush,
            peers,
            timing(),
            seams.nanos(),
            seams.checkpoints());
    var confirmation =
        new TermConfirmation(options.self().peerId(), peers, TermConfirmation.LATE_AFTER);
    var reconnector = new PeerReconnector(server, options.timing());
    this.clocks =
        new PeerClocks(peers, clock, options.timing(), this::neighbours, reconnector::heard);
    this.peerDisks = new PeerDisks(options.self().peerId());
    var backlogs = new PeerBacklogs(System::nanoTime);
    var poller = new PeerStatusPoller(options.self().peerId(), peers, peerDisks, backlogs);
    this.logSupervisor = new LogSupervisor(options.logs(), options.logLimits());
    var watchdog =
        new LeadershipWatchdog(
            this::replicas,
            leaderTransfer,
            timing(),
            seams.watchdog(),
            new StuckFollowerWatchdog(server, leaderTransfer, peers, timing()),
            reconnector,
            fitness,
            elections);
    this.balancer = new LeaderBalancer(leaderTransfer, timing(), peers, peerDisks);
    this.tasks =
        new ReplicaLifecycleTasks(
            engine,
            groups,
            this.transfers,
            new ReplicaDependencies(
                options.self(),
                options.logs(),
                timing(),
                seams.proposers(),
                options.hooks()::entryIntervalNanos,
                seams.logBytesForAbsentMax(),
                server,
                peers,
                confirmation,
                clocks,
                peerDisks,
                backlogs,
                this.transfers.checkpoints(),
                feature -> feature.isOnAt(featureLevel),
                (split, term, store, metadata) -> locals().splitOff(split, term, store, metadata),
                conflicts));
    this.locals = new ReplicaRegistry(group -> new ReplicaLifecycle(group, tasks, aside));
    var supervisor = new ReplicaSupervisor(options.logs());
    RaftServerStarter.start(server, options.raftHost(), options.raftPort());
    clocks.start();
    pollingPeers.every(timing().watchdogPeriod(), () -> poller.poll(votersByShard(), followers()));
    supervisingLogs.every(timing().replicaPeriod(), () -> logSupervisor.poll(replicas()));
    new ReplicaConditionLogger(options.hooks(), reconnector, timing())
        .start(logging, this::replicas);
    watching.every(timing().watchdogPeriod(), watchdog::poll);
    watching.every(
        timing().watchdogPeriod(),
        () -> replicas().forEach(replica -> replica.stats().noteOwnCommits()));
    watching.every(
        timing().watchdogPeriod(),
        () ->
            pacer.poll(
                replicas().stream().map(fitness::progress).toList(),
                options.hooks().clientsWait(),
                System.nanoTime()));
    balancing.every(timing().replicaPeriod(), () -> replicas().forEach(balancer::check));
    supervising.every(timing().replicaPeriod(), () -> replicas().forEach(supervisor::poll));
    supervising.every(timing().replicaPeriod(), () -> replicas().forEach(this.transfers::poll));
    supervising.every(timing().repairPeriod(), () -> replicas().forEach(flusher::flushDeletes));
    supervising.every(
        timing().repairPeriod(),
        () -> replicas().forEach(replica -> replica.counts().forgetUnused()));
  }

  private static PeriodicRunner periodic(String thread) {
    return new PeriodicRunner(Thread.ofPlatform().name(thread).daemon());
  }

  private StateMachine stateMachine(RaftGroupId groupId) {
    ReplicaLifecycle local = Objects.requireNonNull(locals.of(groupId.toByteString()));
    return Objects.requireNonNull(local.replica()).stateMachine();
  }

  private boolean isOpen(ByteString groupId) {
    ReplicaLifecycle local = locals.of(groupId);
    return local != null && local.state() instanceof ReplicaState.Open;
  }

  private Optional<Replica> replicaOf(ByteString groupId) {
    return Optional.ofNullable(locals.of(groupId)).map(ReplicaLifecycle::replica);
  }

  private boolean yields(ByteString groupId) throws IOException {
    Optional<Replica> replica = replicaOf(groupId);
    return replica.isPresent() && elections.yields(replica.get());
  }

  private void committed(ByteString groupId, long index) {
    replicaOf(groupId).ifPresent(replica -> replica.stats().lagTimer().committed(index));
  }

  private void closed(RaftRpcRequestProto last) {
    replicaOf(last.getRaftGroupId().getId())
        .ifPresent(replica -> elections.closed(replica, last.getRequestorId().toStringUtf8()));
  }

  /// Opens this node's replica of a shard and joins its Raft group; see [ReplicaLifecycle#open].
  public void addShard(ShardGroup group) {
    local(group).open(group);
  }

  /// Creates a replica of a shard from the node that `source` names; see [ReplicaLifecycle#copy].
  public void copyShard(ShardGroup group, Supplier<@Nullable String> source)
      throws IOException, InterruptedException {
    local(group).copy(group, source);
  }

  /// Returns the lifecycle of this node's replica of a shard. A new one begins in state `Absent`.
  public ReplicaLifecycle local(ShardGroup group) {
    return locals.of(group);
  }

  /// Whether this node's disk has a replica that can be opened: created here, or fully copied.
  public boolean holds(ShardGroup group) throws IOException {
    return tasks.isOnDisk(group);
  }

  /// Sets the feature level that all nodes support, and that leaders may use in their log entries.
  public void use(int clusterFeatureLevel) {
    featureLevel = clusterFeatureLevel;
  }

  /// Sets the preferred leaders of each shard, as peer ids in order of preference.
  public void preferLeaders(Map<Integer, List<String>> peerIds) {
    balancer.prefer(peerIds);
    elections.prefer(peerIds);
  }

  /// Returns the old and new voters of all shards that are open here, as their Raft logs name them.
  public List<ShardGroup.Member> voters() {
    return replicas().stream()
        .flatMap(replica -> replica.view().members().stream())
        .distinct()
        .toList();
  }

  /// Returns the peer ids of the nodes that this one shares shards with. Leaving voters count: an
  /// election may need them, and only neighbours get a new connection after an outage.
  Set<String> neighbours() {
    Set<String> neighbours = new HashSet<>();
    voters().forEach(voter -> neighbours.add(voter.peerId()));
    neighbours.remove(options.self().peerId());
    return neighbours;
  }

  private Map<Integer, List<String>> votersByShard() {
    return replicas().stream()
        .collect(Collectors.toMap(Replica::shard, replica -> replica.view().voters()));
  }

  private List<String> followers() {
    return replicas().stream().flatMap(replica -> replica.view().followerIds().stream()).toList();
  }

  /// Returns the log retention and rate limits that this node's replicas ask of their peers.
  public List<ReplicaBacklog> backlogs() {
    return logSupervisor.backlogs();
  }

  public PeerDisks peerDisks() {
    return peerDisks;
  }

  /// Returns this node's clock minus the median of all clocks it polls, or zero if within ±5 s.
  public Duration clockAhead() {
    return clocks.ahead();
  }

  /// Returns the time of the cluster: this node's, without what its clock is known to be ahead.
  public long nowMs() {
    return System.currentTimeMillis() - clockAhead().toMillis();
  }

  /// Returns how many writes and transaction steps have waited for a lock since the node started.
  public long conflicts() {
    return conflicts.sum();
  }

  /// Closes a shard's replica after a background failure of its store.
  public void storeFailed(String storeName, Throwable cause) {
    replicasIn(storeName).forEach(replica -> replica.incarnation().failed(cause));
  }

  Stream<Replica> replicasIn(String storeName) {
    return locals.replicas().stream()
        .filter(replica -> ShardGroup.storeName(replica.shard()).equals(storeName));
  }

  public ReplicaTransfers transfers() {
    return transfers;
  }

  public ShardAdmin admin() {
    return admin;
  }

  public ReplicaFlusher flusher() {
    return flusher;
  }

  public ReplicaRegistry locals() {
    return locals;
  }

  public List<Replica> replicas() {
    return locals.startedReplicas();
  }

  public @Nullable Replica replica(int shard) {
    ReplicaLifecycle local = locals.of(shard);
    return local == null ? null : local.startedReplica();
  }

  public ReplicaState state(int shard) {
    ReplicaLifecycle local = locals.of(shard);
    return local == null ? new ReplicaState.Absent(0) : local.state();
  }

  /// Whether the Raft server still runs. If it has closed itself, only a restart helps.
  public boolean isAlive() {
    LifeCycle.State state = server.getLifeCycleState();
    return !state.isClosingOrClosed() && state != LifeCycle.State.EXCEPTION;
  }

  /// Tries to hand each shard that this node leads to a live follower. The node may lead it again.
  public void giveLeadershipsAway() {
    leaderTransfer.handOverAll(replicas());
  }

  /// Stops the watchdog and the balancer, and tries to hand each shard that this node leads to a
  /// live follower. It blocks for a few seconds at most.
  public void handOverLeaderships() {
    watching.close();
    balancing.close();
    giveLeadershipsAway();
  }

  public Engine engine() {
    return tasks.engine();
  }

  public String storeId() {
    return options.storeId();
  }

  public Timing timing() {
    return options.timing();
  }

  RaftServer server() {
    return server;
  }

  /// Closes the server, and waits for a bounded time: closing a log of Ratis 3.3.0 can wait for its
  /// cache thread, which waits for the log's lock. Everything acknowledged is on disk, so a server
  /// that does not close is left to end with the process.
  @Override
  public void close() {
    watching.close();
    balancing.close();
    supervising.close();
    pollingPeers.close();
    supervisingLogs.close();
    logging.close();
    var _ = aside.shutdownNow();
    transfers.close();
    clocks.close();
    locals.replicas().forEach(Replica::close);
    Thread closing = Thread.ofPlatform().daemon().name("raft-close").start(this::closeServer);
    try {
      if (!closing.join(CLOSE_TIME_MAX)) {
        LOG.log(Level.WARNING, "the Raft server did not close in {0}; going on", CLOSE_TIME_MAX);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private void closeServer() {
    try {
      server.close();
    } catch (IOException e) {
      LOG.log(Level.WARNING, "the Raft server did not close cleanly: {0}", Causes.message(e));
    }
  }
}
