package io.ringhold.server.request;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Throwables;
import io.ringhold.bytes.Bytes;
import io.ringhold.server.access.AccessPolicy;
import io.ringhold.server.access.AuditLog;
import io.ringhold.server.access.Grant;
import io.ringhold.server.access.Identity;
import io.ringhold.server.access.Permission;
import io.ringhold.server.access.Quota;
import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.cluster.Keyspace;
import io.ringhold.server.cluster.States;
import io.ringhold.server.disk.DiskGuard;
import io.ringhold.server.edge.NodeWithoutShards;
import io.ringhold.server.edge.load.WithCallMemory;
import io.ringhold.server.failure.Failure;
import io.ringhold.server.routing.KeysOnly;
import io.ringhold.server.routing.ShardDispatcher;
import io.ringhold.server.shard.QueryResult;
import io.ringhold.server.shard.ReadLevel;
import io.ringhold.server.shard.Receipt;
import io.ringhold.server.shard.Refusal;
import io.ringhold.server.time.Deadline;
import io.ringhold.storage.Versioned;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A get that is forwarded without a thread passes the same checks as any other.
class ForwardedGetTest {
  private static final int VALUE_BYTES = 100_000;
  private static final QueryResult FOUND =
      new QueryResult.Value(
          new Receipt(0, 1, 1),
          new Versioned(Bytes.wrap(new byte[VALUE_BYTES]), 1, Versioned.NEVER));

  private final CompletableFuture<QueryResult> firstAnswer = new CompletableFuture<>();
  private final List<String> asked = new CopyOnWriteArrayList<>();
  private WithCallMemory.OneCall call = WithCallMemory.oneCall();
  private NodeWithoutShards node;
  private Requests requests;

  private final class Others implements KeysOnly.Nodes {
    @Override
    public CompletableFuture<QueryResult> get(
        String node, Keyspace keyspace, Bytes key, ReadLevel level, Deadline deadline) {
      asked.add(node);
      return asked.size() == 1 ? firstAnswer : CompletableFuture.completedFuture(FOUND);
    }
  }

  @BeforeEach
  void start(@TempDir Path root) throws Exception {
    var access =
        new AccessPolicy(
            Map.of("r", List.of(Grant.forCluster(Permission.ADMIN))),
            Map.of("alice", new AccessPolicy.User(List.of("r"), List.of(), new Quota(0, 10))));
    ClusterState state = States.with(States.of(1, List.of("a"), List.of(List.of("a"))), access);
    node = new NodeWithoutShards(root);
    Requests its = node.serving().requests();
    var shards =
        new ShardDispatcher(
            "a", node.router(), new Others(), new DiskGuard(root, 0, 0), its.time());
    StrongBackend strong = its.strong();
    requests =
        new Requests(
            its.keyspaces(),
            new RequestAuthorizer(() -> state, new AuditLog(() -> 0), its.time()),
            new StrongBackend(shards, strong.leaders(), strong.coordinators(), strong.snapshots()),
            its.available(),
            its.histories(),
            its.time(),
            its.nowMs());
  }

  @AfterEach
  void stop() throws Exception {
    node.close();
  }

  private CompletableFuture<String> get(String user) {
    var caller = new Caller(Identity.user(user), false, new LongDeadlineContext(call.memory()));
    return requests
        .get(caller, "", Bytes.utf8("k"), null)
        .handle((_, thrown) ->
            thrown == null ? "OK" : ((Failure) Throwables.getRootCause(thrown)).facts().reason());
  }

  @Test
  void theAnswerIsCountedAndChargedOnTheThreadThatBringsIt() {
    var result = get("alice");
    assertThat(asked).containsExactly("b");
    firstAnswer.complete(FOUND);
    assertThat(result).isCompletedWithValue("OK");
    assertThat(call.taken().getAsLong()).isGreaterThan(VALUE_BYTES);
    assertThat(get("alice")).isCompletedWithValue("QUOTA_EXCEEDED");
  }

  @Test
  void withoutPermissionNobodyIsAsked() {
    assertThat(get("bob").join()).isEqualTo("PERMISSION_DENIED");
    assertThat(asked).isEmpty();
  }

  @Test
  void aNamedLeaderIsAskedNext() {
    firstAnswer.complete(
        new QueryResult.Refused(new Refusal(Refusal.Reason.NOT_LEADER, "d leads", "d")));
    assertThat(get("alice").join()).isEqualTo("OK");
    assertThat(asked).containsExactly("b", "d");
  }

  @Test
  void anOverloadedNodeIsNotAskedAgain() {
    firstAnswer.complete(new QueryResult.Refused(Refusal.of(Refusal.Reason.OVERLOADED, "busy")));
    assertThat(get("alice")).isCompletedWithValue("OVERLOADED");
  }

  @Test
  void anAnswerWithoutRoomIsReadAgain() {
    call = WithCallMemory.oneCall(VALUE_BYTES);
    firstAnswer.complete(FOUND);
    assertThat(get("alice").join()).isEqualTo("OK");
    assertThat(asked).hasSizeGreaterThan(1);
  }
}
