package io.ringhold.server.edge.peer;

import io.ringhold.api.peer.v1.DescribeGroupResponse;
import io.ringhold.api.peer.v1.DescribeGroupsResponse;
import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.cluster.NodeLoad;
import io.ringhold.server.membership.LeaderReport;
import io.ringhold.server.raft.group.GroupReport;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/// Converts a leader's reports on its Raft groups (voters, size, load) to and from gRPC messages.
final class GroupMessages {
  private GroupMessages() {}

  static DescribeGroupResponse response(GroupReport report) {
    var response = DescribeGroupResponse.newBuilder();
    switch (report) {
      case GroupReport.Unconfirmed(var why) -> response.setUnconfirmed(why);
      case GroupReport.Confirmed(var voters, var changing, var inReach, var bytes, var fence) -> {
        response.addAllVoters(voters).setChanging(changing).addAllInReach(inReach);
        bytes.ifPresent(response::setBytes);
        fence.ifPresent(response::setFence);
      }
    }
    return response.build();
  }

  static DescribeGroupsResponse response(LeaderReport.Answered report) {
    var response =
        DescribeGroupsResponse.newBuilder()
            .setBusyNanos(report.load().busyNanos())
            .setProcessors(report.load().processors())
            .setDiskWaitNanos(report.load().diskWaitNanos());
    for (var group : report.groups().entrySet()) {
      var shard = DescribeGroupsResponse.Shard.newBuilder().setGroup(response(group.getValue()));
      if (report.load().led().get(group.getKey()) instanceof NodeLoad.Shard load) {
        shard
            .setEntries(load.entries())
            .setWrites(load.writes())
            .setReadsPerSecond(load.readsPerSecond());
        load.border().ifPresent(shard::setBorder);
      }
      response.putShards(group.getKey(), shard.build());
    }
    return response.build();
  }

  static GroupReport report(DescribeGroupResponse response) {
    return response.getUnconfirmed().isEmpty()
        ? new GroupReport.Confirmed(
            List.copyOf(response.getVotersList()),
            response.getChanging(),
            List.copyOf(response.getInReachList()),
            response.hasBytes() ? OptionalLong.of(response.getBytes()) : OptionalLong.empty(),
            response.hasFence() ? OptionalLong.of(response.getFence()) : OptionalLong.empty())
        : new GroupReport.Unconfirmed(response.getUnconfirmed());
  }

  static LeaderReport.Answered report(DescribeGroupsResponse response) {
    Map<Integer, GroupReport> groups = new HashMap<>();
    Map<Integer, NodeLoad.Shard> led = new HashMap<>();
    response
        .getShardsMap()
        .forEach((number, shard) -> {
          groups.put(number, report(shard.getGroup()));
          if (number != ClusterState.META) {
            led.put(
                number,
                new NodeLoad.Shard(
                    shard.getEntries(),
                    shard.getWrites(),
                    shard.getReadsPerSecond(),
                    shard.hasBorder() ? OptionalLong.of(shard.getBorder()) : OptionalLong.empty()));
          }
        });
    return new LeaderReport.Answered(
        groups,
        new NodeLoad(
            response.getBusyNanos(), response.getProcessors(), response.getDiskWaitNanos(), led));
  }
}
