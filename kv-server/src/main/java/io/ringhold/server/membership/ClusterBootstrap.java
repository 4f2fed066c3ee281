package io.ringhold.server.membership;

import io.ringhold.ring.Node;
import io.ringhold.server.cluster.Split;
import io.ringhold.server.disk.DataDirectory;
import io.ringhold.server.disk.InitFile;
import io.ringhold.server.disk.StartRefused;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// Bootstraps a new cluster from nodes with empty disks, exactly once.
///
/// The first configured member founds the cluster: it waits until a file `init` permits that and
/// every member has reported its store id, and then writes the roster. The others wait until some
/// node has a roster, and adopt it if it names their disk. There is one founder, so there is one
/// roster. A node whose disk is not in it was wiped or is foreign, and can enter only by
/// [ClusterJoin].
///
/// @param waiting is told what the node waits for, each time before it asks again
public record ClusterBootstrap(
    Plan plan,
    DataDirectory data,
    Introductions introductions,
    ClusterInfo clusterInfo,
    Consumer<String> waiting) {
  private static final Logger LOG = System.getLogger(ClusterBootstrap.class.getName());
  private static final Duration ASK_AGAIN = Duration.ofMillis(200);
  private static final int ASKS_PER_REPORT = 50;

  /// What another node reports about itself.
  ///
  /// @param founded whether its disk belongs to an existing cluster
  /// @param roster the roster of that cluster; empty also if the node joined it later
  /// @param members the founding members in its configuration, as [ConfiguredMember#text]
  public record Introduction(
      String cluster,
      String node,
      String storeId,
      String zone,
      boolean founded,
      Optional<InitialCluster> roster,
      String members) {}

  /// Asks a node for its [Introduction]. The result is empty if the node does not answer.
  public interface Introductions {
    Optional<Introduction> ask(ConfiguredMember member);
  }

  /// @param shards if empty, a new cluster gets as many as it needs; a founded one keeps its own
  /// @param replication the replication factor of a new cluster; a founded one uses its document
  /// @param members the configured founding members, including this node
  public record Plan(
      String cluster,
      String node,
      String zone,
      OptionalInt shards,
      int replication,
      List<ConfiguredMember> members) {
    public Plan {
      members = List.copyOf(members);
    }

    ConfiguredMember self() {
      return members.stream().filter(m -> m.name().equals(node)).findFirst().orElseThrow();
    }

    boolean founds() {
      return members.getFirst().name().equals(node);
    }
  }

  /// Blocks until the cluster is founded, and returns its founding nodes. Returns empty if this
  /// disk is not among them, and so must join like any other. Either way the disk's permission to
  /// found a cluster is used up.
  public Optional<InitialCluster> awaitRoster()
      throws IOException, StartRefused, InterruptedException {
    Optional<InitialCluster> roster = foundOrAdopt();
    // The roster is stored first. After a crash in between, the next start comes here again.
    InitFile.useUp(data.root());
    return roster;
  }

  private Optional<InitialCluster> foundOrAdopt()
      throws IOException, StartRefused, InterruptedException {
    Optional<InitialCluster> known = InitialCluster.read(data.root());
    boolean isStored = known.isPresent();
    for (long asked = 0; known.isEmpty(); asked++) {
      Map<ConfiguredMember, Introduction> heard = ask();
      known = heard.values().stream().flatMap(other -> other.roster().stream()).findFirst();
      if (known.isEmpty()) {
        if (heard.values().stream().anyMatch(Introduction::founded)) {
          // The founders are gone or have lost their disks. The cluster must not be founded twice.
          return Optional.empty();
        }
        List<ConfiguredMember> silent = silent(heard);
        boolean isPermitted = InitFile.isIn(data.root()) || clusterInfo.hasInit();
        boolean isDue = plan.founds() && silent.isEmpty();
        if (isDue) {
          requireSameMembers(heard);
          requireNotFoundedBefore();
        }
        if (isDue && isPermitted) {
          known = Optional.of(found(heard));
        } else {
          report(asked, isPermitted, silent);
          Thread.sleep(ASK_AGAIN);
        }
      }
    }
    InitialCluster roster = known.get();
    if (!roster.cluster().equals(plan.cluster())) {
      throw new StartRefused(
          "the roster is of cluster %s, this node is configured for %s"
              .formatted(roster.cluster(), plan.cluster()));
    }
    if (roster.node(plan.node()).filter(me -> me.storeId().equals(data.storeId())).isEmpty()) {
      return Optional.empty();
    }
    requireAsFounded(roster);
    // A restart must not need a write, because the disk may be full.
    if (!isStored) {
      roster.write(data.root());
    }
    return Optional.of(roster);
  }

  private Map<ConfiguredMember, Introduction> ask() throws StartRefused {
    Map<ConfiguredMember, Introduction> heard = new LinkedHashMap<>();
    for (ConfiguredMember member : plan.members()) {
      if (!member.name().equals(plan.node())) {
        introductions.ask(member).ifPresent(other -> heard.put(member, other));
      }
    }
    for (Map.Entry<ConfiguredMember, Introduction> answer : heard.entrySet()) {
      requireMember(answer.getKey(), answer.getValue());
    }
    return heard;
  }

  private List<ConfiguredMember> silent(Map<ConfiguredMember, Introduction> heard) {
    return plan.members().stream()
        .filter(member -> !member.name().equals(plan.node()) && !heard.containsKey(member))
        .toList();
  }

  private void report(long asked, boolean isPermitted, List<ConfiguredMember> silent) {
    boolean needsInit = plan.founds() && !isPermitted;
    String why =
        needsInit
            ? "the data directory %s holds no cluster, and the node founds none by itself. For a new cluster, run once with this data directory: kv-server init. If cluster %s had data, do not: stop the node, and give it its old directory (is the disk mounted?)"
                .formatted(data.root(), plan.cluster())
            : "the node waits for the founding of cluster %s, which needs all members running, and kv-server init on %s"
                .formatted(plan.cluster(), plan.members().getFirst().name());
    if (!silent.isEmpty()) {
      why +=
          ". No answer from: %s. If the cluster exists already, name nodes in ringhold.members that belong to it today"
              .formatted(
                  silent.stream()
                      .map(member -> member.name() + " at " + member.grpcAddress())
                      .collect(Collectors.joining(", ")));
    }
    waiting.accept(why);
    // A wait for other nodes is usual at first, but one for the administrator is logged at once.
    if (asked % ASKS_PER_REPORT == (needsInit ? 0 : ASKS_PER_REPORT - 1)) {
      LOG.log(needsInit ? Level.WARNING : Level.INFO, "{0}", why);
    }
  }

  /// Requires that the node which answered is the member that was asked. Otherwise two addresses of
  /// one node would found a cluster in which one disk stands for two nodes.
  private void requireMember(ConfiguredMember member, Introduction other) throws StartRefused {
    if (!other.cluster().equals(plan.cluster()) || !other.node().equals(member.name())) {
      throw new StartRefused(
          "%s belongs to node %s of cluster %s, not to node %s of cluster %s. Correct ringhold.members"
              .formatted(
                  member.grpcAddress(),
                  other.node(),
                  other.cluster(),
                  member.name(),
                  plan.cluster()));
    }
  }

  /// Requires the same member list on all nodes. The first member founds, so with different orders
  /// two nodes would found a cluster each, and each could find a majority for some shards.
  private void requireSameMembers(Map<ConfiguredMember, Introduction> heard) throws StartRefused {
    String mine = ConfiguredMember.text(plan.members());
    for (Introduction other : heard.values()) {
      if (!other.members().equals(mine)) {
        throw new StartRefused(
            "ringhold.members is %s here and %s on node %s. Nothing was founded: give all nodes the same list in the same order"
                .formatted(mine, other.members(), other.node()));
      }
    }
  }

  /// Refuses if `cluster-id` shows an earlier founding: a new cluster would hide the loss of data.
  private void requireNotFoundedBefore() throws IOException, StartRefused {
    Optional<String> clusterId = clusterInfo.clusterId();
    if (clusterId.isPresent()) {
      throw new StartRefused(
          "cluster %s was founded before (cluster-id %s), but the disks of all its founders %s are empty: lost, wiped, or not those that it had. An empty cluster must not take its place unnoticed, so nothing was founded and nothing was written. If the disks still exist, attach them again (in Kubernetes: bind the claims to the old PersistentVolumes); the data is all there. If they are gone, the data is gone: remove the file cluster-id from the directory in ringhold.cluster-info-dir (in Kubernetes: delete the KvCluster and its claims and create it again), and found an empty cluster as you did the first, to be loaded from a backup"
              .formatted(
                  plan.cluster(),
                  clusterId.get(),
                  plan.members().stream()
                      .map(ConfiguredMember::name)
                      .collect(Collectors.joining(", "))));
    }
  }

  private InitialCluster found(Map<ConfiguredMember, Introduction> heard) {
    List<InitialCluster.Entry> nodes = new ArrayList<>();
    for (ConfiguredMember member : plan.members()) {
      Introduction other = heard.get(member);
      String storeId = other == null ? data.storeId() : other.storeId();
      String zone = other == null ? plan.zone() : other.zone();
      nodes.add(
          new InitialCluster.Entry(
              member.name(), storeId, member.grpcAddress(), member.raftAddress(), zone));
    }
    List<Node> zoned = nodes.stream().map(node -> new Node(node.name(), node.zone())).toList();
    return new InitialCluster(
        plan.cluster(),
        UUID.randomUUID().toString(),
        plan.shards().orElse(Split.shardsFor(zoned, plan.replication())),
        plan.replication(),
        nodes);
  }

  private void requireAsFounded(InitialCluster roster) throws StartRefused {
    InitialCluster.Entry me = roster.node(plan.node()).orElseThrow();
    ConfiguredMember configured = plan.self();
    requireUnchanged("gRPC address of " + plan.node(), me.grpcAddress(), configured.grpcAddress());
    requireUnchanged("Raft address of " + plan.node(), me.raftAddress(), configured.raftAddress());
  }

  private static void requireUnchanged(String what, Object founded, Object configured)
      throws StartRefused {
    if (!founded.equals(configured)) {
      throw new StartRefused(
          "the cluster was founded with %s %s, the configuration says %s; this cannot be changed by configuration"
              .formatted(what, founded, configured));
    }
  }
}
