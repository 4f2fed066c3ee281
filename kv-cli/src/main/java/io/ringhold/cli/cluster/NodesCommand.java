package io.ringhold.cli.cluster;

import io.ringhold.cli.display.Table;
import io.ringhold.cli.options.ClientCommand;
import io.ringhold.client.Answer;
import io.ringhold.client.ClusterHealth;
import io.ringhold.client.ClusterState;
import io.ringhold.client.ClusterState.Member;
import io.ringhold.client.ClusterState.MemberState;
import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.ExitCode;
import io.ringhold.tooling.json.Json;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;

@Command(
    name = "nodes",
    header = "Shows the members of the cluster.",
    description = {
      "A majority of the meta group confirms the answer. Without one, exits 3; use status then.",
      "REPLICAS is how many the node should hold, LEADS how many shards it leads now."
    })
public final class NodesCommand extends ClientCommand {

  public NodesCommand(Console console) {
    super(console);
  }

  @Override
  public Integer call() {
    try (var client = connection.open()) {
      ClusterState state = client.admin().cluster().known();
      var health = byStore(client.admin().health());
      if (connection.json()) {
        console.line(json(state, health));
      } else {
        print(state, health);
      }
    }
    return ExitCode.OK;
  }

  private static Map<String, ClusterHealth.Node> byStore(Answer<ClusterHealth> health) {
    return switch (health) {
      case Answer.Known<ClusterHealth>(var known) ->
          known.nodes().stream()
              .collect(
                  Collectors.toMap(ClusterHealth.Node::storeId, node -> node, (one, _) -> one));
      case Answer.Unknown<ClusterHealth> _ -> Map.of();
    };
  }

  private void print(ClusterState state, Map<String, ClusterHealth.Node> health) {
    console.line(
        "cluster %s, epoch %d, feature level %d; meta group: %s; open moves: %d"
            .formatted(
                state.cluster(),
                state.epoch(),
                state.featureLevel(),
                String.join(" ", state.metaVoters()),
                state.unfinishedMoves().size()));
    console.line("");
    var table =
        new Table(
            "NODE", "STATE", "ZONE", "ADDRESS", "REPLICAS", "LEADS", "READY", "VERSION", "STORE");
    for (Member member : state.members()) {
      if (member.state() != MemberState.REMOVED) {
        var node = health.get(member.storeId());
        table.line(
            member.node(),
            stateOf(member, state),
            member.zone(),
            member.grpcAddress(),
            member.replicas(),
            node == null || !node.answers() ? "?" : node.leaders(),
            ready(node),
            member.version(),
            member.storeId());
      }
    }
    table.printTo(console);
    state.members().stream()
        .filter(member -> member.state() == MemberState.WAITING)
        .forEach(member ->
            console.line(
                "%s has a new disk and waits; admit it with: %s node replace %s"
                    .formatted(member.node(), console.command(), member.node())));
  }

  private static String stateOf(Member member, ClusterState state) {
    return member.state() == MemberState.DRAINING && state.isDrained(member.node())
        ? "drained"
        : member.state().name().toLowerCase(Locale.ROOT);
  }

  private static String ready(ClusterHealth.@Nullable Node node) {
    if (node == null) {
      return "?";
    }
    return !node.answers() ? "no answer" : node.ready() ? "yes" : "no: " + node.why();
  }

  private static Json json(ClusterState state, Map<String, ClusterHealth.Node> health) {
    Json nodes =
        Json.array(state.members(), member -> json(member, state, health.get(member.storeId())));
    return Json.object()
        .with("cluster", state.cluster())
        .with("cluster_id", state.clusterId())
        .with("epoch", state.epoch())
        .with("feature_level", state.featureLevel())
        .with("replication", state.replication())
        .with("meta_leader", state.metaLeader())
        .with("meta_voters", Json.texts(state.metaVoters()))
        .with("unfinished_moves", state.unfinishedMoves().size())
        .with("nodes", nodes);
  }

  private static Json json(Member member, ClusterState state, ClusterHealth.@Nullable Node health) {
    var json =
        Json.object()
            .with("node", member.node())
            .with("state", member.state().name().toLowerCase(Locale.ROOT))
            .with("drained", member.isIn() && state.isDrained(member.node()))
            .with("store_id", member.storeId())
            .with("zone", member.zone())
            .with("grpc_address", member.grpcAddress())
            .with("raft_address", member.raftAddress())
            .with("version", member.version())
            .with("feature_level", member.featureLevel())
            .with("replicas", member.replicas())
            .with("answers", health == null ? new Json.Null() : new Json.Flag(health.answers()));
    return health == null || !health.answers()
        ? json
        : json.with("ready", health.ready())
            .with("not_ready_reason", health.why())
            .with("leads", health.leaders());
  }
}
