package io.ringhold.server.raft.group;

import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftConfiguration;

/// Reads the voters from a Raft configuration and checks majorities, also during joint consensus.
public final class RaftVoters {
  private RaftVoters() {}

  /// Returns the voters' peer ids: one set, or the new and the old set of a joint configuration.
  public static List<Set<String>> halves(RaftConfiguration conf) {
    Collection<RaftPeer> before = conf.getPreviousPeers();
    return before.isEmpty()
        ? List.of(ids(conf.getCurrentPeers()))
        : List.of(ids(conf.getCurrentPeers()), ids(before));
  }

  /// Returns the sorted voters as text, so that two replicas can compare their configurations.
  public static String text(RaftConfiguration conf) {
    return halves(conf).stream().map(TreeSet::new).toList().toString();
  }

  public static boolean isJoint(RaftConfiguration conf) {
    return !conf.getPreviousPeers().isEmpty();
  }

  private static Set<String> ids(Collection<RaftPeer> peers) {
    return peers.stream().map(peer -> peer.getId().toString()).collect(Collectors.toSet());
  }

  /// Whether `some` has a majority of each voter set. A joint configuration has two such `halves`.
  public static boolean majorityIn(List<Set<String>> halves, Set<String> some) {
    return halves.stream()
        .allMatch(voters -> voters.stream().filter(some::contains).count() * 2 > voters.size());
  }

  /// Returns the sorted peer ids of the voters. During a change, these are the new voters.
  public static List<String> peerIds(RaftConfiguration configuration) {
    return configuration.getCurrentPeers().stream()
        .map(peer -> peer.getId().toString())
        .sorted()
        .toList();
  }
}
