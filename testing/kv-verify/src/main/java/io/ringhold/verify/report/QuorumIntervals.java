package io.ringhold.verify.report;

import io.ringhold.verify.nemesis.FaultLog;
import io.ringhold.verify.nemesis.Outage;
import io.ringhold.verify.nemesis.PlacementRecorder.Placement;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Computes the intervals in which a majority of a shard's voters was running, not frozen, and
/// connected. It need not be the same majority throughout.
final class QuorumIntervals {
  /// An uninterrupted interval of time.
  record Span(long beginNanos, long endNanos) {}

  private QuorumIntervals() {}

  static List<Span> of(
      int shard,
      List<Placement> placements,
      List<FaultLog.OutageSpan> outages,
      long begin,
      long end) {
    var moments = new TreeSet<>(List.of(begin, end));
    Stream.concat(
            placements.stream().flatMap(p -> Stream.of(p.beginNanos(), p.endNanos())),
            outages.stream().flatMap(s -> Stream.of(s.beginNanos(), s.endNanos())))
        .filter(moment -> moment > begin && moment < end)
        .forEach(moments::add);
    List<Span> spans = new ArrayList<>();
    long from = begin;
    for (long to : moments.tailSet(begin, false)) {
      if (hasMajorityInEach(voters(shard, placements, from, to), outage(outages, from, to))) {
        boolean goesOn = !spans.isEmpty() && spans.getLast().endNanos == from;
        spans.add(new Span(goesOn ? spans.removeLast().beginNanos : from, to));
      }
      from = to;
    }
    return spans;
  }

  /// Returns the union of the nodes that were down and the links that were cut in an interval.
  static Outage outage(List<FaultLog.OutageSpan> outages, long from, long to) {
    Set<String> down = new HashSet<>();
    Set<Set<String>> apart = new HashSet<>();
    for (FaultLog.OutageSpan span : outages) {
      if (span.beginNanos() < to && span.endNanos() > from) {
        down.addAll(span.outage().down());
        apart.addAll(span.outage().apart());
      }
    }
    return new Outage(down, apart);
  }

  /// Returns each set of voters that the shard may have had in an interval.
  static List<Set<String>> voters(int shard, List<Placement> placements, long from, long to) {
    return placements.stream()
        .filter(placement -> placement.beginNanos() < to && placement.endNanos() > from)
        .flatMap(placement -> placement.voters().getOrDefault(shard, Set.of()).stream())
        .distinct()
        .toList();
  }

  private static boolean hasMajorityInEach(List<Set<String>> voters, Outage outage) {
    return !voters.isEmpty() && voters.stream().allMatch(all -> hasMajority(all, outage));
  }

  static boolean hasMajority(Set<String> voters, Outage outage) {
    List<String> up = voters.stream().filter(node -> !outage.down().contains(node)).toList();
    return hasGroup(up, Set.of(), voters.size() / 2 + 1, outage);
  }

  /// Whether adding some of `nodes` to `chosen` gives `size` nodes with no cut link between them.
  private static boolean hasGroup(List<String> nodes, Set<String> chosen, int size, Outage outage) {
    if (chosen.size() >= size) {
      return true;
    }
    if (nodes.isEmpty()) {
      return false;
    }
    String node = nodes.getFirst();
    List<String> others = nodes.subList(1, nodes.size());
    if (chosen.stream().noneMatch(other -> outage.apart().contains(Set.of(node, other)))) {
      var more = new HashSet<>(chosen);
      more.add(node);
      if (hasGroup(others, more, size, outage)) {
        return true;
      }
    }
    return hasGroup(others, chosen, size, outage);
  }
}
