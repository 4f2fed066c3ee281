package io.ringhold.server.edge.peer;

import io.ringhold.api.admin.v1.HistoryPage;
import io.ringhold.api.admin.v1.ReadHistoryRequest;
import io.ringhold.api.peer.v1.CountKeyspaceRequest;
import io.ringhold.api.peer.v1.CountKeyspaceResponse;
import io.ringhold.api.peer.v1.ScanShardRequest;
import io.ringhold.api.peer.v1.ScanShardResponse;
import io.ringhold.ring.Arc;
import io.ringhold.server.cluster.KeyspaceSize;
import io.ringhold.server.edge.calls.CallRunner;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.membership.KeyspaceQuotas;
import io.ringhold.server.node.ServingNode;
import io.ringhold.server.raft.replica.Replica;
import io.ringhold.server.routing.DispatchContext;
import io.ringhold.server.shard.QueryResult;
import io.ringhold.server.wire.HistoryMessages;
import io.ringhold.server.wire.RequestReader;
import io.ringhold.server.wire.ShardScanMessages;
import java.util.Optional;

/// Handles the peer RPCs that scan, count or read the history of one shard for another node.
public final class ShardReads {
  private ShardReads() {}

  static CountKeyspaceResponse countKeyspace(ServingNode node, CountKeyspaceRequest request)
      throws InterruptedException {
    Replica replica = node.raft().replica(request.getShard());
    Arc arc = new Arc(request.getArcStart(), request.getArcEnd());
    Optional<KeyspaceSize> counted =
        replica == null
            ? Optional.empty()
            : KeyspaceQuotas.count(
                replica,
                arc,
                request.getKeyspaceId(),
                node.requests().nowMs(),
                CallRunner.deadline());
    KeyspaceSize size =
        counted.orElseThrow(
            () -> Errors.notReady("this node cannot read shard " + request.getShard()));
    return CountKeyspaceResponse.newBuilder().setBytes(size.bytes()).setKeys(size.keys()).build();
  }

  public static HistoryPage history(ServingNode node, ReadHistoryRequest request, boolean endsHere)
      throws InterruptedException {
    return HistoryMessages.response(
        request.getArc(),
        node.requests().histories().read(HistoryMessages.query(request), endsHere));
  }

  static ScanShardResponse scanShard(ServingNode node, ScanShardRequest request)
      throws InterruptedException {
    // The other node has checked what its caller may read.
    if (!request.getPin().isEmpty()) {
      return ShardScanMessages.response(
          TxnPeerCalls.pins(node)
              .page(request.getPin(), request.getShard(), ShardScanMessages.query(request)));
    }
    QueryResult page =
        node.requests()
            .strong()
            .shards()
            .scan(
                request.getShard(),
                ShardScanMessages.query(request),
                RequestReader.level(request.getLevel()),
                new DispatchContext(CallRunner.deadline(), true));
    return ShardScanMessages.response(Errors.answered(page, QueryResult.Page.class));
  }
}
