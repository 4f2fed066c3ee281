package io.ringhold.server.request;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringhold.available.Change;
import io.ringhold.available.ConflictPolicy;
import io.ringhold.available.Gossip;
import io.ringhold.available.Outcome;
import io.ringhold.available.Reply;
import io.ringhold.available.Request;
import io.ringhold.available.VersionVector;
import io.ringhold.bytes.Bytes;
import io.ringhold.server.access.AuditLog;
import io.ringhold.server.access.Identity;
import io.ringhold.server.available.AvailableNode;
import io.ringhold.server.available.AvailableShardRequest;
import io.ringhold.server.available.AvailableTransport;
import io.ringhold.server.available.ShardId;
import io.ringhold.server.cluster.AvailablePlacement;
import io.ringhold.server.cluster.ClusterDecision;
import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.cluster.Feature;
import io.ringhold.server.cluster.KeyspaceAdminCommands;
import io.ringhold.server.cluster.States;
import io.ringhold.server.disk.DiskGuard;
import io.ringhold.server.edge.NodeWithoutShards;
import io.ringhold.server.edge.load.WithCallMemory;
import io.ringhold.server.membership.ClusterView;
import io.ringhold.server.time.Deadline;
import io.ringhold.server.time.Time;
import io.ringhold.server.wire.ReplicaMessages;
import io.ringhold.storage.io.DiskFileSystem;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Runs a keyspace with N = 2 and R = W = 1, whose other node is never reached.
@Timeout(30)
class AvailablePathTest {
  private static final Bytes KEY = Bytes.utf8("k");

  private final ClusterState state = withKeyspace();
  private final List<Thread> loggers = new CopyOnWriteArrayList<>();
  private NodeWithoutShards rest;
  private AvailableNode node;
  private Requests requests;

  private static final class Unreachable implements AvailableTransport {
    @Override
    public CompletableFuture<List<Reply>> send(
        String storeId, List<AvailableShardRequest> asks, List<Gossip.Message> gossip) {
      return CompletableFuture.failedFuture(new IllegalStateException("unreachable"));
    }

    @Override
    public void report(long lostThrough, List<AvailablePlacement.Settled> settled) {}
  }

  private static ClusterState withKeyspace() {
    var commands =
        KeyspaceAdminCommands.on(
            States.of(1, List.of("a", "b"), List.of(List.of("a")))
                .withFeatureLevel(Feature.AVAILABLE_KEYSPACES.level()),
            new KeyspaceAdminCommands.Ceiling(100, 1 << 20));
    var created =
        commands.available(commands.create("carts", 0, 0), ConflictPolicy.SIBLINGS, 2, 1, 1, "00");
    return ((ClusterDecision.Accepted) created).next();
  }

  @BeforeEach
  void start(@TempDir Path root, @TempDir Path other) throws Exception {
    ClusterView view = ClusterView.under(root);
    view.offer(state);
    var self = state.node("a").orElseThrow();
    node =
        new AvailableNode(
            self, new DiskFileSystem(), root, view, new DiskGuard(root, 0, 0), new Unreachable());
    node.start();
    rest = new NodeWithoutShards(other);
    Requests its = rest.serving().requests();
    var audit =
        new AuditLog(() -> {
          loggers.add(Thread.currentThread());
          return 0;
        });
    requests =
        new Requests(
            new KeyspaceResolver("a", view::state, _ -> true),
            new RequestAuthorizer(view::state, audit, Time.SYSTEM),
            its.strong(),
            new AvailableBackend(node, self.storeId(), _ -> null),
            its.histories(),
            its.time(),
            its.nowMs());
    await().pollInterval(Duration.ofMillis(1)).until(node::hasStarted);
  }

  @AfterEach
  void stop() throws Exception {
    node.close();
    rest.close();
  }

  @Test
  void aReplaceSupersedesTheSiblingsThatItReads() {
    put(Identity.NODE, "milk", false).orThrow();
    assertThat(put(Identity.NODE, "eggs", false).orThrow().all()).hasSize(2);
    put(Identity.NODE, "bread", true).orThrow();
    assertThat(get(Identity.NODE).orThrow().all()).containsExactly(Bytes.utf8("bread"));
  }

  @Test
  void onlyARestoreTakesAKeyBeyondThreeMebibytes() {
    put(Identity.NODE, "a".repeat(1 << 20), false).orThrow();
    put(Identity.NODE, "b".repeat(1 << 20), false).orThrow();
    String third = "c".repeat(1 << 20);
    assertThat(put(Identity.NODE, third, false))
        .matches(result -> result instanceof Result.Failed<?>(var why) && why.is("LIMIT_EXCEEDED"));

    var restore =
        new AvailableWrite("carts", KEY, new Change.Restore(Bytes.utf8(third)), "", false, 0);
    var line = new LongDeadlineContext(WithCallMemory.oneCall(100_000).memory());
    requests.update(new Caller(Identity.NODE, true, line), restore).join();
    assertThat(get(Identity.NODE).orThrow().all()).hasSize(3);
  }

  @Test
  void aRestoreIsStillOneWhenItReachesAnotherNode() {
    var issue = new Request.Issue(1, KEY, new Change.Restore(Bytes.utf8("milk")), 2);
    var sent = new AvailableShardRequest(new ShardId(3, 4), 5, issue);
    assertThat(ReplicaMessages.ask(ReplicaMessages.request(sent))).isEqualTo(sent);
  }

  @Test
  void aSmallWriteDoesNotGetLargeSiblingsWithoutMemoryForThem() {
    var line = new LongDeadlineContext(WithCallMemory.oneCall(100_000).memory());
    assertThat(put(line, Identity.NODE, "x".repeat(200_000), false).orThrow().all()).hasSize(1);

    line = new LongDeadlineContext(WithCallMemory.oneCall(100_000).memory());
    assertThat(put(line, Identity.NODE, "milk", false))
        .matches(result -> result instanceof Result.Failed<?>(var why) && why.isIndeterminate());
    assertThat(get(Identity.NODE).orThrow().all()).hasSize(2);
  }

  @Test
  void theAnswerToAnAppliedWriteMayUseMoreThanHalfOfTheMemory() {
    assertThat(put(Identity.NODE, "x".repeat(200_000), false).orThrow().all()).hasSize(1);

    var line = new LongDeadlineContext(WithCallMemory.oneCall(300_000).memory());
    assertThat(put(line, Identity.NODE, "milk", false).orThrow().all()).hasSize(2);
  }

  @Test
  void aDenialIsLoggedByAnotherThreadAndChangesNothing() {
    assertThat(List.of(put(Identity.user("alice"), "milk", false), get(Identity.user("bob"))))
        .allMatch(
            result -> result instanceof Result.Failed<?>(var why) && why.is("PERMISSION_DENIED"));
    assertThat(loggers).isNotEmpty().doesNotContain(Thread.currentThread());
    assertThat(get(Identity.NODE).orThrow().all()).isEmpty();
  }

  @Test
  void writesThatTimeOutAreIndeterminateAndGiveTheirMemoryBack() throws Exception {
    node.close(); // the loop stands still
    var keyspace = state.keyspace("carts").orElseThrow();
    var layout = requireNonNull(keyspace.available());
    var call =
        new AvailableNode.Call(
            new ShardId(keyspace.id(), 0), layout, layout.quorums(), Deadline.in(Duration.ZERO));
    var overHalfOfTheBudget = new Change.Put(Bytes.wrap(new byte[13 << 20]), VersionVector.EMPTY);
    for (int i = 0; i < 2; i++) {
      assertThat(node.write(call, KEY, overHalfOfTheBudget, 0).get())
          .isInstanceOf(Outcome.Indeterminate.class);
    }
  }

  private Result<SiblingValues> put(Identity who, String value, boolean replaces) {
    return put(new LongDeadlineContext(), who, value, replaces);
  }

  private Result<SiblingValues> put(
      LongDeadlineContext line, Identity who, String value, boolean replaces) {
    var put = new Change.Put(Bytes.utf8(value), VersionVector.EMPTY);
    return Result.await(
        requests.update(
            new Caller(who, true, line), new AvailableWrite("carts", KEY, put, "", replaces, 0)));
  }

  private Result<SiblingValues> get(Identity who) {
    return Result.await(
        requests.getValues(new Caller(who, true, new LongDeadlineContext()), "carts", KEY, 0));
  }
}
