package io.ringhold.server.edge.peer;

import io.grpc.StatusRuntimeException;
import io.ringhold.api.peer.v1.HelloRequest;
import io.ringhold.api.peer.v1.HelloResponse;
import io.ringhold.api.peer.v1.Roster;
import io.ringhold.server.membership.ClusterBootstrap;
import io.ringhold.server.membership.ConfiguredMember;
import io.ringhold.server.membership.InitialCluster;
import io.ringhold.server.routing.PeerClients;
import io.ringhold.server.time.Deadline;
import java.time.Duration;
import java.util.Optional;

/// Client and server side of `Peer/Hello`, by which nodes identify each other at bootstrap.
public record HelloCalls(PeerClients peers, String cluster, String self)
    implements ClusterBootstrap.Introductions {

  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  @Override
  public Optional<ClusterBootstrap.Introduction> ask(ConfiguredMember member) {
    var request = HelloRequest.newBuilder().setCluster(cluster).setNode(self).build();
    try {
      var peer = peers.peerAtAddress(member.grpcAddress(), Deadline.in(TIMEOUT));
      return Optional.of(read(peer.hello(request)));
    } catch (StatusRuntimeException _) {
      return Optional.empty();
    }
  }

  private static ClusterBootstrap.Introduction read(HelloResponse hello) {
    return new ClusterBootstrap.Introduction(
        hello.getCluster(),
        hello.getNode(),
        hello.getStoreId(),
        hello.getZone(),
        hello.getFounded(),
        hello.hasRoster() ? Optional.of(read(hello.getRoster())) : Optional.empty(),
        hello.getMembers());
  }

  private static InitialCluster read(Roster roster) {
    return new InitialCluster(
        roster.getCluster(),
        roster.getClusterId(),
        roster.getShards(),
        roster.getReplication(),
        roster.getNodesList().stream()
            .map(node ->
                new InitialCluster.Entry(
                    node.getName(),
                    node.getStoreId(),
                    node.getGrpcAddress(),
                    node.getRaftAddress(),
                    node.getZone()))
            .toList());
  }

  static HelloResponse answer(ClusterBootstrap.Introduction self) {
    HelloResponse.Builder hello =
        HelloResponse.newBuilder()
            .setCluster(self.cluster())
            .setNode(self.node())
            .setStoreId(self.storeId())
            .setZone(self.zone())
            .setFounded(self.founded())
            .setMembers(self.members());
    self.roster().ifPresent(roster -> hello.setRoster(write(roster)));
    return hello.build();
  }

  private static Roster write(InitialCluster roster) {
    var written =
        Roster.newBuilder()
            .setCluster(roster.cluster())
            .setClusterId(roster.clusterId())
            .setShards(roster.shards())
            .setReplication(roster.replication());
    for (InitialCluster.Entry node : roster.nodes()) {
      written
          .addNodesBuilder()
          .setName(node.name())
          .setStoreId(node.storeId())
          .setGrpcAddress(node.grpcAddress())
          .setRaftAddress(node.raftAddress())
          .setZone(node.zone());
    }
    return written.build();
  }
}
