package io.ringhold.server.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.bytes.Bytes;
import io.ringhold.server.access.AuditLog;
import io.ringhold.server.access.Identity;
import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.cluster.States;
import io.ringhold.server.edge.NodeWithoutShards;
import io.ringhold.server.shard.Condition;
import io.ringhold.server.shard.Operation;
import io.ringhold.server.time.Time;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The thread that calls [Requests#write] may be an event loop.
class WriteWithoutBlockingTest {
  private static final ClusterState STATE = States.of(1, List.of("a"), List.of(List.of("a")));

  @TempDir Path root;
  private final AtomicInteger lookUps = new AtomicInteger();
  private final List<Thread> loggers = new CopyOnWriteArrayList<>();

  /// If it were dropped before a second look, the node would wait for the meta group.
  @Test
  void theKeyspaceIsLookedUpOnce() throws Exception {
    assertThat(refusal(Identity.NODE)).isEqualTo("SHARD_MOVED");
    assertThat(lookUps).hasValue(1);
  }

  @Test
  void aDenialIsLoggedByAnotherThreadBeforeItIsAnswered() throws Exception {
    assertThat(refusal(Identity.user("alice"))).isEqualTo("PERMISSION_DENIED");
    assertThat(loggers).hasSize(1).doesNotContain(Thread.currentThread());
  }

  private String refusal(Identity who) throws Exception {
    var keyspaces =
        new KeyspaceResolver(
            "a",
            () -> {
              lookUps.incrementAndGet();
              return STATE;
            },
            _ -> true);
    var audit =
        new AuditLog(() -> {
          loggers.add(Thread.currentThread());
          return 0;
        });
    var gate = new RequestAuthorizer(() -> STATE, audit, Time.SYSTEM);
    try (var node = new NodeWithoutShards(root)) {
      Requests requests = node.requests(keyspaces, gate);
      var put = new Operation.Put(Bytes.utf8("k"), Bytes.EMPTY, new Condition.None());
      var result =
          requests.write(
              new Caller(who, true, new LongDeadlineContext()), new StrongWrite("", put, null));
      return ((Result.Failed<StrongWrite.Done>) Result.await(result)).why().facts().reason();
    }
  }
}
