package io.ringhold.server.request;

import static org.assertj.core.api.Assertions.assertThat;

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
import io.ringhold.server.edge.NodeWithoutShards;
import io.ringhold.server.time.Time;
import io.ringhold.server.transaction.SnapshotToken;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PagedScanTest {
  private record Frozen(long nanos) implements Time {
    @Override
    public void pass(Duration time) {}
  }

  @Test
  void aSnapshotIsChargedBeforeItHoldsAnyShard(@TempDir Path root) throws Exception {
    var access =
        new AccessPolicy(
            Map.of("r", List.of(Grant.forCluster(Permission.ADMIN))),
            Map.of("alice", new AccessPolicy.User(List.of("r"), List.of(), new Quota(1, 0))));
    ClusterState state =
        States.with(States.of(1, List.of("a"), List.of(List.of("a"))), access)
            .withFeatureLevel(Feature.TRANSACTIONS.level());
    try (var node = new NodeWithoutShards(root)) {
      Requests requests =
          node.requests(
              new KeyspaceResolver("a", () -> state, _ -> true),
              new RequestAuthorizer(() -> state, new AuditLog(() -> 0), new Frozen(0)));

      assertThat(List.of(refusal(requests), refusal(requests)))
          .containsExactly("NO_LEADER", "QUOTA_EXCEEDED");
    }
  }

  /// This node is "a", and no other node answers.
  @Test
  void aCountGivesUpTheSnapshotOfASilentNodeButAScanMayAskAgain(@TempDir Path root)
      throws Exception {
    Requests requests = new LockedShards(true).requests(root);
    var caller = new Caller(Identity.NODE, false, new LongDeadlineContext());
    String token = new SnapshotToken("pin", Sharding.equal(2), List.of("b", "b"), 9).text();
    var all = new PagedScan.Options("", Bytes.EMPTY, Bytes.EMPTY, false, 0, null, false, token);

    assertThat(reason(requests.count(caller, "", Bytes.EMPTY, Bytes.EMPTY, null, token)))
        .isEqualTo("SNAPSHOT_ENDED");
    assertThat(reason(requests.scan(caller, all).orThrow().next())).isEqualTo("SHARD_UNAVAILABLE");
  }

  private static String refusal(Requests requests) {
    var alice = new Caller(Identity.user("alice"), false, new ShortDeadlineContext());
    var options = new PagedScan.Options("", Bytes.EMPTY, Bytes.EMPTY, false, 0, null, false, "");
    return reason(requests.scan(alice, options));
  }

  private static String reason(Result<?> failed) {
    return ((Result.Failed<?>) failed).why().facts().reason();
  }
}
