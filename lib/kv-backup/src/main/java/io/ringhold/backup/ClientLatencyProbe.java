package io.ringhold.backup;

import io.ringhold.api.admin.v1.AdminGrpc;
import io.ringhold.api.admin.v1.ClusterResponse;
import io.ringhold.api.admin.v1.Member;
import io.ringhold.api.admin.v1.StatusRequest;
import io.ringhold.api.admin.v1.StatusResponse;
import io.ringhold.api.admin.v1.Traffic;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/// Polls all nodes for the latency of client requests, for [BackupThrottle]. A backup reads from
/// followers, but a slow follower shows in the latency at its leader.
final class ClientLatencyProbe implements BackupThrottle.Probe {
  private final AdminRpcClient nodes;
  private final List<String> addresses;
  private final Map<String, Traffic> last = new HashMap<>();

  ClientLatencyProbe(AdminRpcClient nodes, ClusterResponse cluster) {
    this.nodes = nodes;
    addresses =
        cluster.getMembersList().stream()
            .filter(member -> member.getState() != Member.State.REMOVED)
            .map(Member::getGrpcAddress)
            .distinct()
            .toList();
  }

  /// Polls all nodes, and returns the count and total latency of requests since the last poll. No
  /// backup read begins meanwhile, so a node too busy to answer slows the backup, too.
  @Override
  public BackupThrottle.Served served() throws InterruptedException {
    List<Future<StatusResponse>> answers = addresses.stream().map(this::ask).toList();
    var sum = BackupThrottle.Served.NONE;
    for (int i = 0; i < answers.size(); i++) {
      try {
        Traffic now = answers.get(i).get().getTraffic();
        // A restart sets the counts back.
        if (last.put(addresses.get(i), now) instanceof Traffic before
            && now.getOperations() > before.getOperations()
            && now.getTookMs() > before.getTookMs()) {
          long operations = now.getOperations() - before.getOperations();
          double ms = now.getTookMs() - before.getTookMs();
          sum = sum.plus(new BackupThrottle.Served(operations, ms * 1e6));
        }
      } catch (ExecutionException _) {
        last.remove(addresses.get(i));
      }
    }
    return sum;
  }

  private Future<StatusResponse> ask(String address) {
    return AdminGrpc.newFutureStub(nodes.channel(address))
        .withDeadlineAfter(1, TimeUnit.SECONDS)
        .status(StatusRequest.getDefaultInstance());
  }
}
