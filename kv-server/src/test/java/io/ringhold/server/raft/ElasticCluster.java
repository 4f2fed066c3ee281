package io.ringhold.server.raft;

import static org.awaitility.Awaitility.await;

import io.ringhold.bytes.Bytes;
import io.ringhold.ring.Sharding;
import io.ringhold.server.access.AccessPolicy;
import io.ringhold.server.cluster.AdminCommands;
import io.ringhold.server.cluster.ClusterDecision;
import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.cluster.Keyspace;
import io.ringhold.server.cluster.Member;
import io.ringhold.server.cluster.Move;
import io.ringhold.server.cluster.MoveQueue;
import io.ringhold.server.cluster.NextMoveStep;
import io.ringhold.server.cluster.NodeRegistration;
import io.ringhold.server.cluster.SizeSplitPolicy;
import io.ringhold.server.membership.ClusterController;
import io.ringhold.server.membership.ClusterView;
import io.ringhold.server.membership.MetaGroup;
import io.ringhold.server.membership.NodeReconciler;
import io.ringhold.server.membership.RaftIds;
import io.ringhold.server.membership.ReplicaManifest;
import io.ringhold.server.raft.group.ShardGroup;
import io.ringhold.server.raft.log.LogDirectories;
import io.ringhold.server.raft.replica.Replica;
import io.ringhold.server.raft.replica.ReplicaTransfers;
import io.ringhold.server.shard.Command;
import io.ringhold.server.shard.Condition;
import io.ringhold.server.shard.Operation;
import io.ringhold.server.shard.Outcome;
import io.ringhold.server.shard.Query;
import io.ringhold.server.shard.QueryResult;
import io.ringhold.server.shard.ReadLevel;
import io.ringhold.server.time.Deadline;
import io.ringhold.server.transfer.CheckpointProvider;
import io.ringhold.server.transfer.CopySpace;
import io.ringhold.storage.Engine;
import io.ringhold.storage.EngineListener;
import io.ringhold.storage.EngineOptions;
import io.ringhold.storage.io.DiskFileSystem;
import io.ringhold.storage.io.FileSystem;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// Nodes that come, go and are replaced, in one JVM: each has all that makes a cluster elastic, and
/// asks the others by method calls. Three found it.
final class ElasticCluster implements AutoCloseable {
  static final Duration TIMEOUT = Duration.ofSeconds(80);
  static final long RESERVE_BYTES = 256L << 20;
  private static final List<String> FOUNDERS = List.of("a", "b", "c");

  /// @param fences see [RaftNode.Seams]
  /// @param addressed a call that is meant for another disk is refused
  record Protection(boolean fences, boolean addressed) {
    static final Protection ALL = new Protection(true, true);
  }

  /// A moment in a move or a split at which a node dies: the mover's, but where [#reached] says
  /// otherwise.
  record Moment(boolean before, String step) {}

  private record Armed(Moment moment, CompletableFuture<String> reached) {}

  record Node(
      Member self,
      Engine engine,
      RaftNode raft,
      ClusterView view,
      ReplicaManifest manifest,
      MetaGroup meta,
      ClusterController mover,
      NodeReconciler reconciler,
      CountDownLatch end) {}

  private final Path root;
  private final Protection protection;
  private final ClusterState founding;
  private final Map<String, Member> members = new TreeMap<>();
  private final Map<String, Node> running = new ConcurrentSkipListMap<>();
  private final AtomicReference<@Nullable Armed> armed = new AtomicReference<>();

  /// How many keys the test has written here.
  int written;

  /// A node that answers no question for its terms, and still follows its leaders.
  volatile String hidesTerms = "";

  /// A shard that is larger is split.
  volatile long diskTotalBytes = Long.MAX_VALUE;

  volatile long shardBytesMax = SizeSplitPolicy.MAX;

  volatile LongSupplier diskFreeBytes = () -> Long.MAX_VALUE;

  /// The free bytes that the copies of a node find on its disk.
  volatile ToLongFunction<String> copyRoom = _ -> Long.MAX_VALUE;

  ElasticCluster(Path root, int shards, Protection protection) throws Exception {
    this.root = root;
    this.protection = protection;
    FOUNDERS.forEach(name -> members.put(name, member(name, "disk-" + name)));
    List<String> stores = FOUNDERS.stream().map(name -> "disk-" + name).toList();
    this.founding =
        new ClusterState(
            "shop",
            UUID.randomUUID().toString(),
            List.of(),
            1,
            1,
            3,
            List.copyOf(members.values()),
            Collections.nCopies(shards, stores),
            Sharding.equal(shards),
            stores,
            List.of(new Keyspace(Keyspace.DEFAULT, 1, 4096, 1 << 20, false)),
            AccessPolicy.NONE,
            MoveQueue.NONE,
            null,
            2);
    for (String name : FOUNDERS) {
      start(name);
    }
    state();
  }

  private static Member member(String name, String storeId) {
    String grpc = name + ":7400";
    return new Member(
        name, storeId, grpc, "127.0.0.1:" + FreePorts.next(), "", "1.0", 1, Member.State.ACTIVE);
  }

  /// A node with an empty disk; under a name that is taken it waits.
  void join(String name, String storeId) throws Exception {
    Member self = member(name, storeId);
    members.put(name, self);
    change(state -> NodeRegistration.introduce(state, self));
    start(name);
  }

  Path home(String name) {
    return root.resolve(Objects.requireNonNull(members.get(name)).storeId());
  }

  void start(String name) throws Exception {
    Member self = Objects.requireNonNull(members.get(name));
    Path home = home(name);
    CountDownLatch end = new CountDownLatch(1);
    Engine engine =
        Engine.open(
            disk(name, end),
            home.resolve("shards"),
            EngineOptions.defaults(),
            new EngineListener() {});
    ClusterView view = ClusterView.under(home);
    ReplicaManifest manifest = ReplicaManifest.under(home);
    if (!manifest.isWritten() && self.storeId().equals("disk-" + name)) {
      manifest.found(founding.shardsOf(self.storeId()));
    }
    view.offer(FOUNDERS.contains(name) && !view.isKnown() ? founding : newestView());
    int port = Integer.parseInt(self.raftAddress().substring("127.0.0.1:".length()));
    RaftNode raft =
        new RaftNode(
            new RaftNode.Options(
                name,
                self.storeId(),
                "127.0.0.1",
                port,
                LogDirectories.under(home),
                TestCluster.ROOMY,
                Optional.empty(),
                TestCluster.TIMING,
                PlainEdge.SERVING),
            engine,
            new InProcess.Asking(this, name, protection.addressed()),
            new ReplicaTransfers.Options(
                home,
                new InProcess.Copying(this, name),
                () -> 0,
                new CopySpace(() -> copyRoom.applyAsLong(name), () -> RESERVE_BYTES)),
            InstantSource.system(),
            new RaftNode.Seams(
                proposer ->
                    entry -> {
                      var outcomes = proposer.propose(entry);
                      if (entry.commands().getFirst() instanceof Command.Split) {
                        var _ = reached(name, end, new Moment(false, "append the split"));
                      }
                      return outcomes;
                    },
                true,
                CheckpointProvider.Maker.HONEST,
                Long.MAX_VALUE,
                protection.fences(),
                System::nanoTime));
    manifest
        .held()
        .forEach((shard, origin) ->
            raft.addShard(
                origin == ReplicaManifest.Origin.JOINED
                    ? RaftIds.joined(founding.clusterId(), shard)
                    : founders(shard)));
    MetaGroup meta = new MetaGroup(raft, view);
    InProcess.Calls peerCalls = new InProcess.Calls(this);
    ClusterController mover =
        new ClusterController(
            meta, founding, peerCalls, InstantSource.system(), raft.timing(), new Death(name, end));
    NodeReconciler reconciler =
        new NodeReconciler(self, view, meta, raft, manifest, peerCalls, _ -> {});
    running.put(name, new Node(self, engine, raft, view, manifest, meta, mover, reconciler, end));
    reconciler.start();
    mover.start();
  }

  private ShardGroup founders(int shard) {
    return new ShardGroup(
        shard,
        RaftIds.idOf(founding.clusterId(), shard),
        founding.members().stream()
            .filter(member -> founding.storesOf(shard).contains(member.storeId()))
            .map(one -> new ShardGroup.Member(one.name(), one.storeId(), one.raftAddress()))
            .toList());
  }

  /// As the nodes know it; asks none of them.
  ClusterState newestView() {
    return running.values().stream()
        .map(node -> node.view().state())
        .max(Comparator.comparingLong(ClusterState::epoch))
        .orElse(founding);
  }

  /// Ends a node as far as others can see; what is under way on its threads is cut short.
  void stop(String name) throws IOException {
    Node node = Objects.requireNonNull(running.remove(name));
    node.mover().close();
    node.reconciler().close();
    node.end().countDown();
    node.raft().close();
    node.engine().close();
  }

  @Nullable Node node(String name) {
    return running.get(name);
  }

  Node up(String name) {
    return Objects.requireNonNull(running.get(name));
  }

  /// The node that runs with a disk; null when none does.
  @Nullable Node withDisk(String storeId) {
    return running.values().stream()
        .filter(node -> node.self().storeId().equals(storeId))
        .findFirst()
        .orElse(null);
  }

  List<String> names() {
    return List.copyOf(running.keySet());
  }

  /// The node that comes to this moment next dies there; completed with its name.
  CompletableFuture<String> dieAt(Moment moment) {
    CompletableFuture<String> reached = new CompletableFuture<>();
    armed.set(new Armed(moment, reached));
    return reached;
  }

  /// Holds whoever comes to the moment that was asked for until the node that dies there is
  /// stopped.
  ///
  /// @return whether it was so
  boolean reached(String dying, CountDownLatch end, Moment moment) {
    Armed now = armed.get();
    if (now == null || !now.moment().equals(moment) || !armed.compareAndSet(now, null)) {
      return false;
    }
    now.reached().complete(dying);
    try {
      end.await();
      return true;
    } catch (InterruptedException e) {
      throw new IllegalStateException("dead", e);
    }
  }

  /// The disk of a node's tables. When the node dies at it nothing changes there any more.
  private FileSystem disk(String name, CountDownLatch end) {
    FileSystem disk = new DiskFileSystem();
    AtomicBoolean dead = new AtomicBoolean();
    return (FileSystem)
        Proxy.newProxyInstance(
            FileSystem.class.getClassLoader(),
            new Class<?>[] {FileSystem.class},
            (_, method, arguments) -> {
              // So the state of a new shard appears.
              boolean publishes =
                  method.getName().equals("rename") && ((Path) arguments[1]).endsWith("store");
              if (publishes && reached(name, end, new Moment(true, "publish the new shard"))) {
                dead.set(true);
              }
              if (dead.get()) {
                throw new IOException("dead");
              }
              try {
                Object answer = method.invoke(disk, arguments);
                if (publishes && reached(name, end, new Moment(false, "publish the new shard"))) {
                  dead.set(true);
                  throw new IOException("dead");
                }
                return answer;
              } catch (InvocationTargetException e) {
                throw Objects.requireNonNull(e.getCause());
              }
            });
  }

  private final class Death implements ClusterController.Seam {
    private final String name;
    private final CountDownLatch end;

    Death(String name, CountDownLatch end) {
      this.name = name;
      this.end = end;
    }

    @Override
    public void before(NextMoveStep step) {
      var _ = reached(name, end, new Moment(true, nameOf(step)));
    }

    @Override
    public void after(NextMoveStep step) {
      var _ = reached(name, end, new Moment(false, nameOf(step)));
    }

    @Override
    public long shardBytesMax() {
      return shardBytesMax;
    }
  }

  private static String nameOf(NextMoveStep step) {
    return switch (step) {
      case NextMoveStep.Wait _ -> "wait";
      case NextMoveStep.PassLeadership _ -> "pass leadership";
      case NextMoveStep.Swap _ -> "swap";
      case NextMoveStep.Write(var next) -> {
        List<Move> open = next.moves().open();
        yield "write " + (open.isEmpty() ? "the end" : open.getFirst().phase());
      }
    };
  }

  /// The document, from the leader of the meta group, confirmed.
  ClusterState state() {
    return change(ClusterDecision.Accepted::new);
  }

  /// A refusal after a try whose answer was lost means that this try has made the change.
  ClusterState verb(Function<AdminCommands, ClusterDecision> verb) {
    var tried = new AtomicBoolean();
    return change(state -> {
      ClusterDecision decision = verb.apply(AdminCommands.on(state, System.currentTimeMillis()));
      return tried.getAndSet(true) && !(decision instanceof ClusterDecision.Accepted)
          ? new ClusterDecision.Accepted(state)
          : decision;
    });
  }

  private ClusterState change(Function<ClusterState, ClusterDecision> decide) {
    return await()
        .pollDelay(Duration.ZERO)
        .atMost(TIMEOUT)
        .until(() -> tryToChange(decide), Optional::isPresent)
        .orElseThrow();
  }

  Optional<ClusterState> tryToChange(Function<ClusterState, ClusterDecision> decide)
      throws InterruptedException {
    for (Node node : running.values()) {
      if (node.meta().isLedHere()) {
        switch (node.meta().change(Optional.empty(), decide, Deadline.in(Duration.ofSeconds(3)))) {
          case MetaGroup.Result.Done(var state) -> {
            return Optional.of(state);
          }
          case MetaGroup.Result.Refused refused -> throw new AssertionError(refused.toString());
          case MetaGroup.Result.Unknown _, MetaGroup.Result.Indeterminate _ -> {
            // Another one leads now, or soon.
          }
        }
      }
    }
    return Optional.empty();
  }

  ClusterState awaitNoMoves() {
    return await().atMost(TIMEOUT).until(this::state, state -> state.moves().open().isEmpty());
  }

  @Nullable Node leaderOf(int shard) {
    return running.values().stream()
        .filter(node -> {
          Replica replica = node.raft().replica(shard);
          return replica != null && replica.leads();
        })
        .findFirst()
        .orElse(null);
  }

  /// Until it is answered as written.
  void put(int shard, String key, String value) {
    await().pollDelay(Duration.ZERO).atMost(TIMEOUT).until(() -> isPut(shard, key, value));
  }

  boolean isPut(int shard, String key, String value) throws InterruptedException {
    Node leader = leaderOf(shard);
    Replica replica = leader == null ? null : leader.raft().replica(shard);
    Operation put = new Operation.Put(Bytes.utf8(key), Bytes.utf8(value), new Condition.None());
    return replica != null
        && replica.write(new Command.Write(null, List.of(put)), Deadline.in(Duration.ofSeconds(2)))
            instanceof Outcome.Written;
  }

  @Nullable String get(int shard, String key) {
    return await()
        .pollDelay(Duration.ZERO)
        .atMost(TIMEOUT)
        .until(() -> read(shard, key), Optional::isPresent)
        .map(value -> value.isEmpty() ? null : value)
        .orElse(null);
  }

  private Optional<String> read(int shard, String key) throws InterruptedException {
    Node leader = leaderOf(shard);
    Replica replica = leader == null ? null : leader.raft().replica(shard);
    if (replica == null) {
      return Optional.empty();
    }
    return switch (replica.read(
        new Query.Get(Bytes.utf8(key)),
        new ReadLevel.Linearizable(),
        Deadline.in(Duration.ofSeconds(2)))) {
      case QueryResult.Value(var _, var value, var _) ->
          Optional.of(
              value == null ? "" : new String(value.value().toArray(), StandardCharsets.UTF_8));
      default -> Optional.empty();
    };
  }

  @Override
  public void close() throws IOException {
    for (String name : names()) {
      stop(name);
    }
  }
}
