package io.ringhold.server.edge.peer;

import io.ringhold.api.peer.v1.HelloRequest;
import io.ringhold.api.peer.v1.HelloResponse;
import io.ringhold.api.peer.v1.MarkReport;
import io.ringhold.server.cluster.Member;
import io.ringhold.server.disk.DiskHistory;
import io.ringhold.server.disk.DiskHistory.Mark;
import io.ringhold.server.membership.DiskMarkExchange;
import io.ringhold.server.membership.DiskRollbackDetector;
import io.ringhold.server.membership.DiskRollbackDetector.Report;
import io.ringhold.server.node.NodeHolder;
import io.ringhold.server.raft.group.ShardGroup;
import io.ringhold.server.routing.PeerClients;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// Exchanges the disk marks of a [DiskRollbackDetector] in `Peer/Hello`, which a node serves before
/// it starts Raft. An older build responds without a report: it remembers no marks.
public record DiskMarkCalls(PeerClients peers, String cluster, String self)
    implements DiskMarkExchange.Rpc {
  @Override
  public CompletableFuture<Report> exchange(Member peer, Report own) {
    var request = HelloRequest.newBuilder().setCluster(cluster).setNode(self).setMarks(write(own));
    String peerId = new ShardGroup.Member(peer.name(), peer.storeId(), peer.raftAddress()).peerId();
    return peers
        .hello(peerId, request.build())
        .thenApply(hello ->
            hello.hasMarks()
                ? read(hello.getMarks())
                : new Report(hello.getStoreId(), own.from(), DiskHistory.EMPTY, Optional.empty()));
  }

  static HelloResponse answer(NodeHolder nodes, HelloRequest request) {
    HelloResponse hello = HelloCalls.answer(nodes.introduction());
    if (request.hasMarks() && nodes.detectorOrNull() instanceof DiskRollbackDetector detector) {
      Report report = read(request.getMarks());
      detector.compare(request.getNode(), report);
      return hello.toBuilder().setMarks(write(detector.reportFor(report.from()))).build();
    }
    return hello;
  }

  private static MarkReport write(Report report) {
    var message =
        MarkReport.newBuilder()
            .setFromStoreId(report.from())
            .setToStoreId(report.to())
            .setHorizon(report.history().horizon());
    report.history().runs().forEach(mark -> message.addRuns(write(mark)));
    report.remembered().ifPresent(mark -> message.setRemembered(write(mark)));
    return message.build();
  }

  private static MarkReport.Mark write(Mark mark) {
    return MarkReport.Mark.newBuilder().setRun(mark.run()).setTick(mark.tick()).build();
  }

  private static Report read(MarkReport message) {
    return new Report(
        message.getFromStoreId(),
        message.getToStoreId(),
        new DiskHistory(
            message.getHorizon(), message.getRunsList().stream().map(DiskMarkCalls::read).toList()),
        message.hasRemembered() ? Optional.of(read(message.getRemembered())) : Optional.empty());
  }

  private static Mark read(MarkReport.Mark mark) {
    return new Mark(mark.getRun(), mark.getTick());
  }
}
