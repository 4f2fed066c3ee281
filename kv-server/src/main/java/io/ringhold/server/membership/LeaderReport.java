package io.ringhold.server.membership;

import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.cluster.NodeLoad;
import io.ringhold.server.cluster.RequestRates;
import io.ringhold.server.raft.RaftNode;
import io.ringhold.server.raft.group.GroupReport;
import io.ringhold.server.raft.replica.Replica;
import io.ringhold.server.time.Deadline;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// One node's report of its load and of all Raft groups that it leads.
public sealed interface LeaderReport {
  record Answered(Map<Integer, GroupReport> groups, NodeLoad load) implements LeaderReport {}

  record Silent() implements LeaderReport {}

  /// The node runs an older build, which has to be asked for each shard.
  record Unsupported() implements LeaderReport {}

  /// Reports this node's CPU time and disk waits, and the voters and request counts of the shards
  /// that it leads.
  ///
  /// @param deadline a group whose majority has not answered by then is reported as unconfirmed
  static Answered of(RaftNode raft, Deadline deadline) throws InterruptedException {
    List<Replica> led = raft.replicas().stream().filter(Replica::leads).toList();
    Duration used = ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO);
    int processors = Runtime.getRuntime().availableProcessors();
    return new Answered(
        ParallelCalls.ask(
            led.stream().map(Replica::shard).toList(),
            shard -> raft.admin().group(shard, deadline)),
        new NodeLoad(
            used.toNanos() / processors,
            processors,
            raft.engine().stats().diskReads().waitNanos(),
            led.stream()
                .filter(replica -> replica.shard() != ClusterState.META)
                .collect(Collectors.toMap(Replica::shard, LeaderReport::load))));
  }

  private static NodeLoad.Shard load(Replica replica) {
    RequestRates rates = replica.stats().demand();
    long reads = rates.minutes().isEmpty() ? 0 : rates.minutes().getFirst().reads();
    return new NodeLoad.Shard(replica.appliedIndex(), replica.lastVersion(), reads, rates.border());
  }
}
