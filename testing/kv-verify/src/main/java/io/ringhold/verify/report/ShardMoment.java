package io.ringhold.verify.report;

import io.ringhold.verify.nemesis.Outage;
import io.ringhold.verify.nemesis.ProcessEvent.Changed;
import io.ringhold.verify.nemesis.ProcessEvent.Condition;
import io.ringhold.verify.nemesis.ProcessStallRecorder;
import io.ringhold.verify.report.Pause.Cause;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/// The evidence about a shard at one moment of a pause, from which follows what it waited for.
///
/// @param voters each set of voters that it may have had
/// @param replicas by node, the last condition that each had logged
/// @param silenced the nodes that have logged nothing since a fault took them down, so that their
///   last condition may be outdated
/// @param stalled the processes that stood still
/// @param isBeingSplitOff whether the cluster document may not have named the shard yet
record ShardMoment(
    List<Set<String>> voters,
    Outage outage,
    Map<String, Changed> replicas,
    Set<String> silenced,
    Set<String> stalled,
    boolean isBeingSplitOff) {
  record Wait(Cause cause, List<String> nodes) {}

  /// Returns why the shard is not answering. It takes the first cause that applies: stalled
  /// processes, closed replicas, the leader's state, isolated replicas, or the lack of a leader.
  Wait waitsFor() {
    if (stalled.contains(ProcessStallRecorder.PROCESS)) {
      return new Wait(Cause.PROCESS_STALL, List.of(ProcessStallRecorder.PROCESS));
    }
    if (!hasMajorityWithout(running(node -> !replicas.containsKey(node)))) {
      return new Wait(Cause.UNEXPLAINED, List.of());
    }
    return needed(Cause.PROCESS_STALL, running(stalled::contains))
        .or(() -> needed(Cause.START, running(Condition.CLOSED)))
        .or(() -> newestLeader().flatMap(this::waitFor))
        .or(() -> needed(Cause.CONNECTION, running(Condition.ISOLATED)))
        .orElseGet(this::election);
  }

  /// Returns what a shard without a working leader waits for, judged by the voters whose nodes are
  /// up: an election if one has logged that it hears no leader; else failure detection if one's
  /// replica is not open, as after a restart. Otherwise the wait is unexplained.
  private Wait election() {
    List<String> electing = running(Condition.ELECTING);
    if (electing.isEmpty() && !running(Condition.CLOSED).isEmpty()) {
      return new Wait(Cause.FAILURE_DETECTION, running(Condition.CLOSED));
    }
    return new Wait(electing.isEmpty() ? Cause.UNEXPLAINED : Cause.ELECTION, electing);
  }

  private Optional<Changed> newestLeader() {
    return replicas.values().stream()
        .filter(replica -> replica.condition().leads())
        .max(Comparator.comparingLong(Changed::term));
  }

  /// Returns what the shard waits for under this leader; empty if too few replicas still follow it.
  private Optional<Wait> waitFor(Changed leader) {
    String name = leader.process();
    List<String> deposing = running(node -> is(node, other -> other.term() > leader.term()));
    if (!hasMajorityWithout(deposing)) {
      return Optional.empty();
    }
    List<String> cutOff = running(node -> !node.equals(name) && areApart(node, name));
    boolean isCutOff = !hasMajorityWithout(cutOff);
    if ((isCutOff || outage.down().contains(name))
        && hasMajorityWithout(running(node -> node.equals(name) || follows(node)))) {
      return Optional.empty();
    }
    if (isCutOff || silenced.contains(name)) {
      return Optional.of(new Wait(Cause.FAILURE_DETECTION, List.of(name)));
    }
    Cause cause = stalled.contains(name) ? Cause.PROCESS_STALL : causeOf(leader.condition());
    boolean awaitsDocument = cause == Cause.UNEXPLAINED && isBeingSplitOff;
    return Optional.of(new Wait(awaitsDocument ? Cause.SPLIT : cause, List.of(name)));
  }

  private static Cause causeOf(Condition leader) {
    return switch (leader) {
      case CONNECTING -> Cause.CONNECTION;
      case FIRST_COMMIT -> Cause.FIRST_COMMIT;
      case COMMITTING -> Cause.COMMIT;
      case REPLAYING -> Cause.REPLAY;
      case HANDING_OVER -> Cause.HANDOVER;
      case OVERLOADED -> Cause.ADMISSION;
      case QUEUEING -> Cause.WRITE_QUEUE;
      case IDLE, SERVING, CLOSED, FOLLOWING, ISOLATED, ELECTING -> Cause.UNEXPLAINED;
    };
  }

  private Optional<Wait> needed(Cause cause, List<String> nodes) {
    return hasMajorityWithout(nodes) ? Optional.empty() : Optional.of(new Wait(cause, nodes));
  }

  /// Whether a connected majority of voters remains if these nodes are down too. During a move the
  /// voter set in force is unknown, so a majority in any possible set counts.
  private boolean hasMajorityWithout(List<String> nodes) {
    Set<String> down = new HashSet<>(outage.down());
    down.addAll(nodes);
    var without = new Outage(down, outage.apart());
    return voters.stream().anyMatch(set -> QuorumIntervals.hasMajority(set, without));
  }

  private boolean areApart(String node, String other) {
    return outage.apart().contains(Set.of(node, other));
  }

  private boolean follows(String node) {
    return is(node, replica -> replica.condition() == Condition.FOLLOWING);
  }

  private boolean is(String node, Predicate<Changed> test) {
    return replicas.get(node) instanceof Changed replica && test.test(replica);
  }

  private List<String> running(Condition condition) {
    return running(node -> is(node, replica -> replica.condition() == condition));
  }

  /// Returns the names of the shard's voters that pass a test and that no fault has taken down.
  private List<String> running(Predicate<String> test) {
    return voters.stream()
        .flatMap(Set::stream)
        .filter(node -> !outage.down().contains(node) && test.test(node))
        .distinct()
        .sorted()
        .toList();
  }
}
