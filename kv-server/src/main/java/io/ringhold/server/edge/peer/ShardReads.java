package io.ringhold.server.edge.peer;

import io.ringhold.api.admin.v1.HistoryPage;
import io.ringhold.api.admin.v1.ReadHistoryRequest;
import io.ringhold.api.peer.v1.CountKeyspaceRequest;
import io.ringhold.api.peer.v1.CountKeyspaceResponse;
import io.ringhold.api.peer.v1.ScanShardRequest;
import io.ringhold.api.peer.v1.ScanShardResponse;
import io.ringhold.ring.Arc;
import io.ringhold.server.cluster.KeyspaceSize;
import io.ringhold.server.edge.calls.Calls;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.membership.KeyspaceQuotas;
import io.ringhold.server.node.ServingNode;
import io.ringhold.server.raft.replica.Replica;
import io.ringhold.server.routing.Trip;
import io.ringhold.server.shard.Answer;
import io.ringhold.server.wire.HistoryPages;
import io.ringhold.server.wire.RequestReader;
import io.ringhold.server.wire.ShardPages;
import java.util.Optional;

/// Reads of this node's replica of one shard, for a node that puts all shards together.
final class ShardReads {
  private ShardReads() {}

  static CountKeyspaceResponse countKeyspace(ServingNode node, CountKeyspaceRequest request)
      throws InterruptedException {
    Replica replica = node.raft().replica(request.getShard());
    Arc arc = new Arc(request.getArcStart(), request.getArcEnd());
    Optional<KeyspaceSize> counted =
        replica == null
            ? Optional.empty()
            : KeyspaceQuotas.count(
                replica, arc, request.getKeyspaceId(), node.requests().nowMs(), Calls.deadline());
    KeyspaceSize size =
        counted.orElseThrow(
            () -> Errors.notReady("this node cannot read shard " + request.getShard()));
    return CountKeyspaceResponse.newBuilder().setBytes(size.bytes()).setKeys(size.keys()).build();
  }

  static HistoryPage history(ServingNode node, ReadHistoryRequest request)
      throws InterruptedException {
    return HistoryPages.response(
        request.getArc(), node.requests().histories().read(HistoryPages.query(request), true));
  }

  static ScanShardResponse scanShard(ServingNode node, ScanShardRequest request)
      throws InterruptedException {
    // The other node has checked what its caller may read.
    if (!request.getPin().isEmpty()) {
      return ShardPages.response(
          TransactionCalls.pins(node)
              .page(request.getPin(), request.getShard(), ShardPages.query(request)));
    }
    Answer page =
        node.requests()
            .strong()
            .shards()
            .scan(
                request.getShard(),
                ShardPages.query(request),
                RequestReader.level(request.getLevel()),
                new Trip(Calls.deadline(), true));
    return ShardPages.response(Errors.answered(page, Answer.Page.class));
  }
}
