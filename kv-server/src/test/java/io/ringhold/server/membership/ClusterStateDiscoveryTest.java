package io.ringhold.server.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.cluster.ClusterStateCodec;
import io.ringhold.server.cluster.States;
import io.ringhold.server.edge.NodeWithoutShards;
import io.ringhold.server.edge.peer.GrpcDocumentSearch;
import io.ringhold.server.edge.peer.RaftPortCalls;
import io.ringhold.server.node.NodeHolder;
import io.ringhold.server.node.ServingNode;
import io.ringhold.server.raft.FreePorts;
import io.ringhold.server.raft.group.ShardGroup;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The node knows only members that have been replaced since.
class ClusterStateDiscoveryTest {
  private static final ClusterState OLD =
      States.of(3, List.of("x", "y", "z"), List.of(List.of("x", "y", "z")));
  private static final ClusterState NEWER = States.with(OLD, States.member("x", "elsewhere"));

  @TempDir Path root;

  @Test
  void anUnknownVoterGivesTheDocumentAtItsRaftPort() throws Exception {
    var holder = new NodeHolder();
    int port = FreePorts.nextApart();
    try (var fixture = new NodeWithoutShards(root, port, new RaftPortCalls(holder))) {
      ServingNode voter = fixture.serving();
      String disk = voter.self().storeId();
      voter.view().offer(NEWER);
      holder.serve(
          new ClusterBootstrap.Introduction("shop", "a", disk, "", true, Optional.empty(), ""),
          voter);
      ClusterView view = oldView();
      var search =
          new ClusterStateDiscovery(view, List.of(), new GrpcDocumentSearch(voter.peers()));

      await()
          .atMost(Duration.ofSeconds(60))
          .untilAsserted(() -> {
            search.askUnknown(List.of(new ShardGroup.Member("a", disk, "127.0.0.1:" + port)));
            assertThat(view.state().epoch()).isEqualTo(NEWER.epoch());
          });
    }
  }

  @Test
  void seedsAreAskedInTurnAndOnlyTheOwnClusterIsBelieved() throws Exception {
    ClusterState foreign =
        ClusterStateCodec.decode(
            ClusterStateCodec.encode(NEWER).replaceFirst("\\bid\\b(?!=)", "another"));
    assertThat(foreign.clusterId()).isEqualTo("another");
    ClusterView view = oldView();
    var seeds = new Seeds(Map.of("foreign", foreign, "own", NEWER));
    var search = new ClusterStateDiscovery(view, List.of("gone", "foreign", "own"), seeds);

    search.askUnknown(List.of(new ShardGroup.Member("y", States.disk("y"), "")));
    search.askNextSeed();
    search.askNextSeed();
    assertThat(view.state()).isEqualTo(OLD);

    search.askNextSeed();
    assertThat(view.state()).isEqualTo(NEWER);
  }

  private ClusterView oldView() throws Exception {
    ClusterView view = ClusterView.under(Files.createDirectory(root.resolve("stranded")));
    view.offer(OLD);
    return view;
  }

  private record Seeds(Map<String, ClusterState> byAddress) implements ClusterStateDiscovery.Calls {
    @Override
    public Optional<ClusterState> fromSeed(String grpcAddress, ClusterState known) {
      return Optional.ofNullable(byAddress.get(grpcAddress));
    }

    @Override
    public Optional<ClusterState> fromVoter(ShardGroup.Member voter, ClusterState known) {
      throw new AssertionError("a known voter was asked");
    }
  }
}
