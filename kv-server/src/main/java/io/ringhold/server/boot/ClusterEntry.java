package io.ringhold.server.boot;

import io.quarkus.runtime.LaunchMode;
import io.ringhold.server.cluster.ClusterDecision;
import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.cluster.Member;
import io.ringhold.server.cluster.NodeRegistration;
import io.ringhold.server.disk.DataDirectory;
import io.ringhold.server.disk.InitFile;
import io.ringhold.server.disk.StartRefused;
import io.ringhold.server.edge.peer.GrpcPeerCalls;
import io.ringhold.server.edge.peer.HelloCalls;
import io.ringhold.server.membership.ClusterBootstrap;
import io.ringhold.server.membership.ClusterJoin;
import io.ringhold.server.membership.ClusterView;
import io.ringhold.server.membership.ConfiguredMember;
import io.ringhold.server.membership.InitialCluster;
import io.ringhold.server.membership.ReplicaManifest;
import io.ringhold.server.node.NodeHolder;
import io.ringhold.server.raft.group.ShardGroup;
import io.ringhold.server.request.KeyspaceResolver;
import io.ringhold.server.routing.PeerClients;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Optional;

/// Finds the zone of a starting node, and lets it found, join or return to its cluster.
record ClusterEntry(ServerConfig config, NodeHolder holder) {
  private static final Logger LOG = System.getLogger(ClusterEntry.class.getName());

  /// How long a node waits for its zone. A mounted ConfigMap is updated within about a minute.
  private static final Duration ZONE_TIMEOUT = Duration.ofSeconds(60);

  /// Returns the configured zone, or else waits for [ClusterInfo] to name the machine's zone. On a
  /// timeout it uses the zone in the cluster document, so the node still counts in zone spreading.
  String zone(NodeSettings settings, ClusterView view, String storeId)
      throws IOException, InterruptedException {
    if (!settings.zone().isEmpty() || config.machine().isEmpty()) {
      return settings.zone();
    }
    String machine = config.machine().get();
    holder.waiting("the node waits to be told the zone of machine " + machine);
    Optional<String> told = settings.clusterInfo().awaitZone(machine, ZONE_TIMEOUT);
    if (told.isPresent()) {
      return told.get();
    }
    String before = view.isKnown() ? view.state().store(storeId).map(Member::zone).orElse("") : "";
    LOG.log(
        Level.WARNING,
        "nobody says in which zone machine {0} is; going on {1}",
        machine,
        before.isEmpty() ? "without one" : "in " + before + " as before");
    return before;
  }

  /// Returns the zone that [ClusterInfo] names for the node's machine now, unless a zone is
  /// configured. A machine can get its zone label after the node has started.
  Optional<String> listedZone(NodeSettings configured) {
    if (!configured.zone().isEmpty() || config.machine().isEmpty()) {
      return Optional.empty();
    }
    try {
      return configured
          .clusterInfo()
          .zoneOf(config.machine().get())
          .filter(zone -> !zone.isEmpty());
    } catch (IOException e) {
      LOG.log(
          Level.WARNING,
          "the list of zones cannot be read, so the node keeps its zone: {0}",
          e.getMessage());
      return Optional.empty();
    }
  }

  /// Blocks until the node has founded or joined the cluster, unless it is a member already.
  /// Returns the cluster's initial membership if this disk was one of the founders, else empty.
  Optional<InitialCluster> enter(
      NodeSettings settings,
      Member self,
      DataDirectory data,
      ClusterView view,
      ReplicaManifest manifest,
      GrpcPeerCalls peerCalls,
      PeerClients peers)
      throws IOException, StartRefused, InterruptedException {
    // Dev mode has no launcher that could take the step, and its data is there to be thrown away.
    if (LaunchMode.current() == LaunchMode.DEVELOPMENT) {
      InitFile.create(data.root());
    }
    Optional<InitialCluster> written = InitialCluster.read(data.root());
    holder.introduce(introduction(self, settings, view, written));
    Optional<InitialCluster> roster = Optional.empty();
    if (settings.founds() && (!view.isKnown() || written.isPresent())) {
      var others = new HelloCalls(peers, settings.cluster(), settings.node());
      roster =
          new ClusterBootstrap(
                  settings.founding(), data, others, settings.clusterInfo(), holder::waiting)
              .awaitRoster();
      holder.introduce(introduction(self, settings, view, roster));
    } else {
      InitFile.useUp(data.root());
    }
    if (roster.isPresent()) {
      if (!manifest.isWritten()) {
        manifest.found(
            roster.get().groupsOf(settings.node()).stream().map(ShardGroup::shard).toList());
      }
      view.offer(roster.get().firstState(KeyspaceResolver.DEFAULT));
    }
    if (view.isKnown()) {
      requireWelcome(view.state(), self, manifest);
    } else {
      holder.waiting("the node waits to be let into the cluster");
      view.offer(new ClusterJoin(self, settings.seeds(), peerCalls).await());
    }
    return roster;
  }

  /// Refuses the start if the stored document already shows that the cluster would refuse the node.
  /// A removed disk may start while it holds replicas, because shards may still need its vote.
  private static void requireWelcome(ClusterState state, Member self, ReplicaManifest manifest)
      throws StartRefused {
    if (state.has(self.storeId(), Member.State.REMOVED)) {
      if (manifest.held().isEmpty()) {
        throw new StartRefused(ClusterJoin.removed(state, self));
      }
      return;
    }
    if (NodeRegistration.introduce(state, self)
        instanceof ClusterDecision.Refused(var reason, var message)) {
      throw new StartRefused(reason + ": " + message);
    }
  }

  static ClusterBootstrap.Introduction introduction(
      Member self, NodeSettings settings, ClusterView view, Optional<InitialCluster> roster) {
    return new ClusterBootstrap.Introduction(
        settings.cluster(),
        settings.node(),
        self.storeId(),
        self.zone(),
        view.isKnown() || roster.isPresent(),
        roster,
        ConfiguredMember.text(settings.founders()));
  }
}
