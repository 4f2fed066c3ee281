package io.ringhold.server.edge.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.ringhold.api.admin.v1.AdminGrpc;
import io.ringhold.api.admin.v1.HistoryPage;
import io.ringhold.api.admin.v1.ReadHistoryRequest;
import io.ringhold.api.peer.v1.AskShardsRequest;
import io.ringhold.api.peer.v1.AskShardsResponse;
import io.ringhold.api.peer.v1.PeerGrpc;
import io.ringhold.api.peer.v1.PinShardRequest;
import io.ringhold.api.peer.v1.PinShardResponse;
import io.ringhold.api.peer.v1.ScanShardRequest;
import io.ringhold.api.peer.v1.ScanShardResponse;
import io.ringhold.api.peer.v1.TransactResponse;
import io.ringhold.bytes.Bytes;
import io.ringhold.ring.Sharding;
import io.ringhold.server.access.AccessPolicy;
import io.ringhold.server.access.AuditLog;
import io.ringhold.server.access.Grant;
import io.ringhold.server.access.Identity;
import io.ringhold.server.access.Permission;
import io.ringhold.server.access.Quota;
import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.cluster.Feature;
import io.ringhold.server.cluster.States;
import io.ringhold.server.disk.DiskGuard;
import io.ringhold.server.disk.DiskUse;
import io.ringhold.server.edge.NodeWithoutShards;
import io.ringhold.server.edge.calls.CallRunner;
import io.ringhold.server.edge.load.WithCallMemory;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.failure.Failure;
import io.ringhold.server.request.Caller;
import io.ringhold.server.request.ChangeHistoryReader;
import io.ringhold.server.request.KeyspaceResolver;
import io.ringhold.server.request.LongDeadlineContext;
import io.ringhold.server.request.PagedScan;
import io.ringhold.server.request.RequestAuthorizer;
import io.ringhold.server.request.Requests;
import io.ringhold.server.request.StrongBackend;
import io.ringhold.server.request.Watcher;
import io.ringhold.server.routing.GrpcForwarding;
import io.ringhold.server.routing.LeaderDispatcher;
import io.ringhold.server.routing.OneNode;
import io.ringhold.server.routing.PeerClients;
import io.ringhold.server.routing.Route;
import io.ringhold.server.routing.Routes;
import io.ringhold.server.routing.ShardDispatcher;
import io.ringhold.server.shard.ChangeHistory;
import io.ringhold.server.shard.Command;
import io.ringhold.server.shard.QueryResult;
import io.ringhold.server.shard.Receipt;
import io.ringhold.server.shard.Refusal;
import io.ringhold.server.time.BatchingScope;
import io.ringhold.server.time.Deadline;
import io.ringhold.server.time.Time;
import io.ringhold.server.transaction.SnapshotToken;
import io.ringhold.server.wire.Responses;
import io.ringhold.server.wire.ShardScanMessages;
import io.ringhold.txn.Attempt;
import io.ringhold.txn.TxnCodec;
import io.ringhold.txn.TxnId;
import io.ringhold.txn.TxnLogCommand.Abort;
import io.ringhold.txn.TxnReply;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Counts the calls of a node without replicas. One gRPC server plays 50 nodes with 500 empty
/// shards.
class CallsPerNodeTest {
  private static final int NODES = 50;
  private static final int SHARDS = 500;
  private static final Sharding SHARDING = Sharding.equal(SHARDS);

  private final Caller caller =
      new Caller(Identity.user("alice"), false, new LongDeadlineContext());
  private final AtomicInteger calls = new AtomicInteger();
  private final AtomicInteger lookups = new AtomicInteger();
  private final Queue<ReadHistoryRequest> polls = new ConcurrentLinkedQueue<>();
  private final CountDownLatch endOfPause = new CountDownLatch(1);
  private final CountDownLatch endedFeeds = new CountDownLatch(SHARDS);
  private volatile boolean areOld;
  private volatile int failingShard = -1;
  private volatile ClusterState state;
  private Server server;
  private PeerClients peers;
  private NodeWithoutShards node;
  private Requests requests;

  @BeforeEach
  void start(@TempDir Path root) throws Exception {
    var builder =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    WithCallMemory.in(builder);
    server = builder.addService(new OtherPeers()).addService(new OtherAdmins()).build().start();
    peers = new PeerClients(new OneNode("127.0.0.1:" + server.getPort()), Optional.empty());
    var access =
        new AccessPolicy(
            Map.of("r", List.of(Grant.forCluster(Permission.ADMIN))),
            Map.of("alice", new AccessPolicy.User(List.of("r"), List.of(), new Quota(0, 0))));
    state =
        States.with(States.of(1, List.of("a"), List.of(List.of("a"))), access)
            .withFeatureLevel(Feature.SINGLE_SHARD_READS.level());
    node = new NodeWithoutShards(root);
    Time time = new OneRound();
    var keyspaces = new KeyspaceResolver("a", () -> state, _ -> true);
    Requests its =
        node.requests(keyspaces, new RequestAuthorizer(() -> state, new AuditLog(() -> 0), time));
    var shards =
        new ShardDispatcher(
            "a", new EvenRoutes(), new GrpcForwarding(peers), new DiskGuard(root, 0, 0), time);
    var leaders = new LeaderDispatcher(shards, time);
    requests =
        new Requests(
            keyspaces,
            its.authorizer(),
            new StrongBackend(shards, leaders, its.strong().snapshots().calls().here()),
            its.available(),
            new ChangeHistoryReader(
                keyspaces,
                leaders,
                new ChangeHistory.Bounds(1, 1),
                time,
                () -> 0,
                new SimpleMeterRegistry()),
            time,
            () -> 0);
  }

  @AfterEach
  void stop() throws Exception {
    peers.close();
    endOfPause.countDown();
    server.shutdownNow().awaitTermination();
    node.close();
  }

  @Test
  void aScanCallsEachNodeOnce() {
    assertThat(scan("", "", null).receipts().stream().map(Receipt::shard))
        .containsExactlyElementsOf(IntStream.range(0, SHARDS).boxed().toList());
    assertThat(calls).hasValue(NODES);
  }

  @Test
  void olderNodesAreCalledForEachShard() {
    areOld = true;

    assertThat(scan("", "", null).receipts()).hasSize(SHARDS);
    assertThat(calls).hasValue(NODES + SHARDS);
  }

  @Test
  void theErrorOfOneShardKeepsItsReason() {
    failingShard = 123;

    assertThatExceptionOfType(Failure.class)
        .isThrownBy(() -> scan("", "", null))
        .matches(why -> why.isRefusal(Refusal.Reason.OVERLOADED));
  }

  @Test
  void aSnapshotCallsEachNodeForThreeStepsAndAPage() {
    assertThat(scan("", "", "").receipts()).hasSize(SHARDS);
    assertThat(calls).hasValue(4 * NODES);
  }

  @Test
  void aSnapshotOfATagCallsOneShardAndServesNoOtherKeys() {
    PagedScan.Page page = scan("{t}", "{t~", "");

    assertThat(page.receipts().stream().map(Receipt::shard))
        .containsExactly(SHARDING.shardOf(Bytes.utf8("t").array()));
    assertThat(calls).hasValue(3);
    assertThat(scan("{t}5", "{t}5\0", page.snapshot()).receipts()).hasSize(1);
    assertThatThrownBy(() -> scan("{u}", "{u~", page.snapshot()))
        .hasMessageContaining("has other keys");
  }

  @Test
  void aWatchCallsEachNodeToBeginAndInEachRound() throws Exception {
    watch("a", "b");
    assertThat(calls).hasValue(NODES);

    // Each read looks its leader up twice, but the first feed of each node pauses in between.
    await().atMost(Duration.ofMinutes(1)).until(() -> lookups.get() == 4 * SHARDS - NODES);
    endOfPause.countDown();
    endedFeeds.await();

    assertThat(calls).hasValue(2 * NODES);
    assertThat(polls)
        .hasSize(SHARDS)
        .allMatch(poll -> poll.hasKeyspaceId() && poll.getRangesCount() == 1);
  }

  @Test
  void aWatchOfAKeyCallsOneShard() {
    assertThat(watch("k", "k\0")).hasSizeLessThan(80);
    assertThat(calls).hasValue(1);
  }

  @Test
  void whileThereAreOlderNodesAPositionAndASnapshotHaveAllShards() {
    state = state.withFeatureLevel(Feature.TRANSACTIONS.level());

    assertThat(watch("k", "k\0")).isEqualTo(watch("", ""));
    assertThat(SnapshotToken.of(scan("{t}", "{t~", "").snapshot()).nodes()).hasSize(SHARDS);
  }

  private PagedScan.Page scan(String start, String end, @Nullable String snapshot) {
    var options =
        new PagedScan.Options(
            "", Bytes.utf8(start), Bytes.utf8(end), false, 100, null, false, snapshot);
    return requests.scan(caller, options).orThrow().next().orThrow();
  }

  private String watch(String start, String end) {
    var options =
        new Watcher.Options(
            "", Bytes.utf8(start), Bytes.utf8(end), false, "", OptionalLong.empty());
    return requests.watch(caller, options).orThrow().progress().position();
  }

  private void answerScan(ScanShardRequest request, StreamObserver<ScanShardResponse> answer) {
    CallRunner.unary(
        answer,
        () -> {
          if (request.getShard() == failingShard) {
            throw Errors.overloaded("busy");
          }
          return ShardScanMessages.response(
              new QueryResult.Page(new Receipt(request.getShard(), 1, 1), List.of(), false));
        });
  }

  private void answerHistory(ReadHistoryRequest request, StreamObserver<HistoryPage> answer) {
    CallRunner.unary(
        answer,
        () -> {
          if (request.getWait()) {
            polls.add(request);
            throw Errors.overloaded("one round is enough");
          }
          return HistoryPage.getDefaultInstance();
        });
  }

  @Test
  void theStepsOfABurstShareACallAndEachGetsItsOwnReply() {
    var others = new GrpcForwarding(peers);
    var step =
        new Command.Transact(
            new Abort(new Attempt(new TxnId(1, Bytes.EMPTY, 1), Bytes.utf8("k"), 1, 0)));
    List<CompletableFuture<Integer>> shards = new ArrayList<>();
    BatchingScope.of(() -> {
      for (int shard = 0; shard < 3; shard++) {
        shards.add(
            others
                .transact("b", shard, step, DiskUse.FREES, Deadline.in(Duration.ofMinutes(1)))
                .thenApply(replied -> replied.receipt().shard()));
      }
    });
    assertThat(shards).map(CompletableFuture::join).containsExactly(0, 1, 2);
    assertThat(calls).hasValue(1);
  }

  private final class OtherPeers extends PeerGrpc.PeerImplBase {
    private final AskShardsHandler methods =
        new AskShardsHandler(
            CallsPerNodeTest.this::answerScan,
            (_, answer) -> CallRunner.unary(answer, PinShardResponse::getDefaultInstance),
            CallsPerNodeTest.this::answerHistory,
            (step, answer) -> {
              // The reply names the shard, so that a mix-up shows.
              var response =
                  TransactResponse.newBuilder()
                      .setReply(Responses.wrap(TxnCodec.encode(new TxnReply.Aborted())));
              response.getReceiptBuilder().setShard(step.getShard());
              answer.onNext(response.build());
              answer.onCompleted();
            });

    @Override
    public void askShards(AskShardsRequest request, StreamObserver<AskShardsResponse> answer) {
      calls.incrementAndGet();
      if (areOld) {
        super.askShards(request, answer);
      } else {
        methods.serve(request, answer);
      }
    }

    @Override
    public void scanShard(ScanShardRequest request, StreamObserver<ScanShardResponse> answer) {
      calls.incrementAndGet();
      methods.scan().invoke(request, answer);
    }

    @Override
    public void pinShard(PinShardRequest request, StreamObserver<PinShardResponse> answer) {
      calls.incrementAndGet();
      methods.pin().invoke(request, answer);
    }
  }

  private final class OtherAdmins extends AdminGrpc.AdminImplBase {
    @Override
    public void readHistory(ReadHistoryRequest request, StreamObserver<HistoryPage> answer) {
      calls.incrementAndGet();
      answerHistory(request, answer);
    }
  }

  /// Holds the feeds in their first pause, and ends them in the longer one after a failure.
  private final class OneRound implements Time {
    /// It lies in the future, so that no call runs out of time.
    private final long nanos = Deadline.in(Duration.ofMinutes(5)).atNanos();

    @Override
    public long nanos() {
      return nanos;
    }

    @Override
    public void pass(Duration pause) throws InterruptedException {
      if (pause.toMillis() > 100) {
        endedFeeds.countDown();
        throw new InterruptedException();
      }
      endOfPause.await();
    }
  }

  private final class EvenRoutes implements Routes {
    @Override
    public Sharding sharding() {
      return SHARDING;
    }

    @Override
    public Route forWrite(int shard, boolean forwarded) {
      lookups.incrementAndGet();
      return new Route.Remote("node-" + shard % NODES);
    }

    @Override
    public Route forRead(int shard, boolean forwarded) {
      return forWrite(shard, forwarded);
    }

    @Override
    public void leaderIs(int shard, String node) {}

    @Override
    public void couldNotAnswer(int shard, String node) {}
  }
}
