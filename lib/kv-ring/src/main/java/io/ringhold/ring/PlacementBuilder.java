package io.ringhold.ring;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/// Assigns replicas to nodes: it keeps those that can stay, adds the missing ones, and then moves
/// replicas from nodes with many to nodes with few.
///
/// As in consistent hashing with bounded loads (Mirrokni et al., SODA 2018), a replica goes to the
/// first node on its shard's walk around the ring that has room. No zone ever holds more replicas
/// of a shard than it must. Nodes and zones are numbered, and each node has a set of its shards, so
/// that planning stays fast with a thousand nodes.
///
/// When an existing placement changes, a replica prefers nodes that already share shards with its
/// other replicas. So the shards come to lie on few distinct sets of nodes, without more moves.
final class PlacementBuilder {
  private final List<Node> nodes;
  private final int[] zones;
  private final int replication;
  private final int perZone;
  private final HashRing ring;
  private final char[][] walks; // by shard, where needed
  private final List<List<Integer>> replicas = new ArrayList<>();
  private final BitSet[] held; // by node: its shards
  private final BitSet[] full; // by node: zones known to have no room for any shard of it
  private final int[] loads;

  /// The number of shards that each pair of nodes shares.
  private final int[][] shared;

  /// True until an existing replica is kept. The founders of a cluster each compute its first
  /// placement, also at a restart, so that placement must not change between releases.
  private boolean isNewCluster = true;

  PlacementBuilder(List<Node> unsorted, int shards, int replication) {
    this.nodes = unsorted.stream().sorted(Comparator.comparing(Node::name)).toList();
    this.replication = replication;
    this.perZone = Zones.replicasMax(nodes, replication);
    ring = new HashRing(nodes);
    walks = new char[shards][];
    var zoneNumbers = new HashMap<String, Integer>();
    zones =
        nodes.stream()
            .mapToInt(node -> zoneNumbers.computeIfAbsent(node.zone(), zone -> zoneNumbers.size()))
            .toArray();
    held = bitSets(nodes.size());
    full = bitSets(nodes.size());
    loads = new int[nodes.size()];
    shared = new int[nodes.size()][nodes.size()];
    for (int shard = 0; shard < shards; shard++) {
      replicas.add(new ArrayList<>(replication));
    }
  }

  private static BitSet[] bitSets(int count) {
    return IntStream.range(0, count).mapToObj(node -> new BitSet()).toArray(BitSet[]::new);
  }

  List<List<String>> replicas() {
    return replicas.stream()
        .map(shard -> shard.stream().map(node -> nodes.get(node).name()).toList())
        .toList();
  }

  /// Keeps the replicas on nodes that are still there, except where a zone would hold too many.
  void keep(List<List<String>> previous) {
    Map<String, Integer> byName = new HashMap<>();
    nodes.forEach(node -> byName.put(node.name(), byName.size()));
    for (int shard = 0; shard < previous.size(); shard++) {
      for (String name : previous.get(shard)) {
        Integer node = byName.get(name);
        if (node != null
            && replicas.get(shard).size() < replication
            && !held[node].get(shard)
            && hasRoom(shard, zones[node])) {
          add(shard, node);
          isNewCluster = false;
        }
      }
    }
  }

  void fill() {
    int wanted = replicas.size() * replication;
    int average = wanted / nodes.size();
    for (int shard = 0; shard < replicas.size(); shard++) {
      while (replicas.get(shard).size() < replication) {
        int node = firstWithRoom(shard, average);
        add(shard, node);
      }
    }
  }

  // Picks a node below the rounded down average, so that little is left to even out: the first one
  // with the highest affinity. If there is none, it picks the least loaded node.
  private int firstWithRoom(int shard, int average) {
    int best = -1;
    int least = -1;
    for (char node : walk(shard)) {
      if (!held[node].get(shard) && hasRoom(shard, zones[node])) {
        if (loads[node] < average
            && (best < 0 || affinity(shard, node, -1) > affinity(shard, best, -1))) {
          best = node;
        }
        if (least < 0 || loads[node] < loads[least]) {
          least = node;
        }
      }
    }
    return best >= 0 ? best : least;
  }

  /// Returns how many shards `node` shares with each of this shard's nodes but `leaving`, in sum.
  private int affinity(int shard, int node, int leaving) {
    int sum = 0;
    for (int other : replicas.get(shard)) {
      sum += isNewCluster || other == leaving ? 0 : shared[node][other];
    }
    return sum;
  }

  /// Moves replicas from nodes with many to nodes with few until no move makes the counts more
  /// equal. Each move, or pair of moves, lowers the sum of the squared counts, so the loop ends.
  void level() {
    var byLoad = new ArrayList<>(IntStream.range(0, nodes.size()).boxed().toList());
    boolean hasMoved;
    do {
      hasMoved = moveOne(byLoad) || (!isNewCluster && moveTwoForEmptyNode(byLoad));
    } while (hasMoved);
  }

  /// Fills an empty node in two moves where the zones forbid a single one. A node with one replica
  /// hands it over, and then takes one from a node with several.
  private boolean moveTwoForEmptyNode(List<Integer> byLoad) {
    if (loads[byLoad.get(byLoad.size() - 1)] < 2) {
      return false;
    }
    for (int to = 0; to < loads.length; to++) {
      for (int via = 0; via < loads.length && loads[to] == 0; via++) {
        int shard = loads[via] == 1 && zones[via] != zones[to] ? movable(via, to) : -1;
        if (shard >= 0) {
          move(shard, via, to);
          if (moveOne(byLoad)) {
            return true;
          }
          move(shard, to, via);
        }
      }
    }
    return false;
  }

  private boolean moveOne(List<Integer> byLoad) {
    // The list is nearly sorted already, so this costs about one comparison per node.
    byLoad.sort(Comparator.<Integer>comparingInt(node -> loads[node]).thenComparing(n -> n));
    for (int i = byLoad.size() - 1; i >= 0; i--) {
      int from = byLoad.get(i);
      for (int to : byLoad) {
        if (loads[from] - loads[to] < 2) {
          break;
        }
        int shard = takes(zones[to], from) ? movable(from, to) : -1;
        if (shard >= 0) {
          move(shard, from, to);
          return true;
        }
      }
    }
    return false;
  }

  // Returns the movable shard that gains the most affinity, or -1. Among equals, it is the one on
  // whose walk the new node comes earliest.
  private int movable(int from, int to) {
    BitSet loose = held[from];
    int best = -1;
    int bestGain = Integer.MIN_VALUE;
    int bestRank = Integer.MAX_VALUE;
    for (int shard = loose.nextSetBit(0); shard >= 0; shard = loose.nextSetBit(shard + 1)) {
      if (!held[to].get(shard) && (zones[from] == zones[to] || hasRoom(shard, zones[to]))) {
        int gain = affinity(shard, to, from) - affinity(shard, from, from);
        int rank = rank(shard, to, gain > bestGain ? Integer.MAX_VALUE : bestRank);
        if (gain > bestGain || (gain == bestGain && rank < bestRank)) {
          best = shard;
          bestGain = gain;
          bestRank = rank;
        }
      }
    }
    return best;
  }

  private boolean takes(int zone, int from) {
    if (zones[from] == zone) {
      return true;
    }
    if (!full[from].get(zone) && held[from].stream().noneMatch(shard -> hasRoom(shard, zone))) {
      full[from].set(zone);
    }
    return !full[from].get(zone);
  }

  private boolean hasRoom(int shard, int zone) {
    int there = 0;
    for (int node : replicas.get(shard)) {
      there += zones[node] == zone ? 1 : 0;
    }
    return there < perZone;
  }

  private char[] walk(int shard) {
    char[] walk = walks[shard];
    if (walk == null) {
      walk = ring.walk(placeOf(shard, walks.length));
      walks[shard] = walk;
    }
    return walk;
  }

  /// Returns the point of the hash ring from which nodes are sought for a shard's replicas. These
  /// points are evenly spaced, whatever key hashes the shards own.
  private static long placeOf(int shard, int shards) {
    return Long.divideUnsigned(-1L, 2L * shards) * (2L * shard + 1);
  }

  // Returns how many nodes come before this one on the shard's walk, but at most `enough`.
  private int rank(int shard, int node, int enough) {
    char[] walk = walk(shard);
    int rank = 0;
    while (rank < enough && walk[rank] != node) {
      rank++;
    }
    return rank;
  }

  private void add(int shard, int node) {
    countShared(shard, node, 1);
    replicas.get(shard).add(node);
    held[node].set(shard);
    loads[node]++;
  }

  private void countShared(int shard, int node, int change) {
    for (int other : replicas.get(shard)) {
      if (other != node) {
        shared[node][other] += change;
        shared[other][node] += change;
      }
    }
  }

  private void move(int shard, int from, int to) {
    var nodesOfShard = replicas.get(shard);
    nodesOfShard.forEach(node -> full[node].clear());
    countShared(shard, from, -1);
    nodesOfShard.set(nodesOfShard.indexOf(from), to);
    countShared(shard, to, 1);
    full[to].clear();
    loads[from]--;
    loads[to]++;
    held[from].clear(shard);
    held[to].set(shard);
  }
}
