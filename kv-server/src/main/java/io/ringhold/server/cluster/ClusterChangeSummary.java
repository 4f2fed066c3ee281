package io.ringhold.server.cluster;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Describes in log lines how nodes, replication and keyspaces differ between two documents.
public final class ClusterChangeSummary {
  private ClusterChangeSummary() {}

  public static List<String> between(ClusterState before, ClusterState after) {
    List<String> lines = new ArrayList<>();
    for (Member member : after.members()) {
      if (!before.has(member.storeId(), member.state())) {
        lines.add("node=" + member.name() + " " + words(member.state()));
      }
    }
    if (before.replication() != after.replication()) {
      lines.add(
          "replication=%d was set; it was %d".formatted(after.replication(), before.replication()));
    }
    missingIn(after, before).forEach(name -> lines.add("keyspace=" + name + " was dropped"));
    missingIn(before, after).forEach(name -> lines.add("keyspace=" + name + " was created"));
    return lines;
  }

  private static Stream<String> missingIn(ClusterState state, ClusterState other) {
    return other.keyspaces().stream()
        .filter(keyspace -> !keyspace.dropped())
        .map(Keyspace::name)
        .filter(name -> state.keyspace(name).isEmpty());
  }

  private static String words(Member.State state) {
    return switch (state) {
      case ACTIVE -> "is in service";
      case DRAINING -> "is being drained";
      case MAINTENANCE -> "is in maintenance";
      case REMOVED -> "has had its disk removed from the cluster";
      case WAITING -> "has a new disk, and waits for: kv node replace";
    };
  }
}
