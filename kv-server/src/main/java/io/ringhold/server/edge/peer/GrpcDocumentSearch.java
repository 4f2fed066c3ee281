package io.ringhold.server.edge.peer;

import io.grpc.StatusRuntimeException;
import io.ringhold.api.peer.v1.PeerGrpc;
import io.ringhold.api.peer.v1.ReadStateRequest;
import io.ringhold.api.peer.v1.ReadStateResponse;
import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.cluster.ClusterStateCodec;
import io.ringhold.server.membership.ClusterStateDiscovery;
import io.ringhold.server.raft.group.ShardGroup;
import io.ringhold.server.routing.AddressBook;
import io.ringhold.server.routing.PeerClients;
import io.ringhold.server.time.Deadline;
import java.time.Duration;
import java.util.Optional;

/// Asks seed nodes and voters over gRPC for a newer cluster document, for [ClusterStateDiscovery].
public record GrpcDocumentSearch(PeerClients peers) implements ClusterStateDiscovery.Calls {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  @Override
  public Optional<ClusterState> fromSeed(String grpcAddress, ClusterState known) {
    return read(peers.peerAtAddress(grpcAddress, Deadline.in(TIMEOUT)), known);
  }

  /// Asks a voter for a newer cluster state. It uses the Raft port, as no other address is known.
  @Override
  public Optional<ClusterState> fromVoter(ShardGroup.Member voter, ClusterState known) {
    String address = voter.raftAddress();
    var entry = new AddressBook.Entry(address, address, known.clusterId(), voter.storeId());
    return read(peers.peerAt(entry, Deadline.in(TIMEOUT)), known);
  }

  private static Optional<ClusterState> read(PeerGrpc.PeerBlockingStub peer, ClusterState known) {
    try {
      var request = ReadStateRequest.newBuilder().setKnownEpoch(known.epoch()).build();
      return Optional.of(peer.readState(request))
          .filter(ReadStateResponse::hasState)
          .map(answer -> ClusterStateCodec.decode(answer.getState()));
    } catch (StatusRuntimeException _) {
      return Optional.empty();
    }
  }
}
