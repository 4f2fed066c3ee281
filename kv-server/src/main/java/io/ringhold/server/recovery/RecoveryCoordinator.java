package io.ringhold.server.recovery;

import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.cluster.Member;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.failure.Failure;
import io.ringhold.server.membership.ParallelCalls;
import io.ringhold.server.recovery.RecoveryPeers.Answer;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Plans a recovery, and takes a confirmed one to its decision. Every survivor that has stopped
/// runs the same loop, so the recovery needs neither the administrator nor the node that was asked
/// first.
public final class RecoveryCoordinator {
  private static final Logger LOG = System.getLogger(RecoveryCoordinator.class.getName());
  private static final Duration ASK_AGAIN = Duration.ofSeconds(1);
  private static final String RESTARTS =
      "each surviving node exits once, and must be started again";

  private final Survivor self;
  private final RecoveryPeers peers;
  private final InstantSource clock;
  private volatile String waitingFor = RESTARTS;

  public RecoveryCoordinator(Survivor self, RecoveryPeers peers, InstantSource clock) {
    this.self = self;
    this.peers = peers;
    this.clock = clock;
  }

  public Survivor survivor() {
    return self;
  }

  public String waitingFor() {
    return waitingFor;
  }

  /// The dry run.
  public RecoveryPlan plan() throws IOException, InterruptedException {
    List<DiskReport> reports = complete(survey());
    RecoveryPlan plan = RecoveryPlanner.plan(reports, clock.millis());
    if (plan.sources().stream().allMatch(RecoveryPlan.Source::hasMajority)
        && reports.stream().allMatch(report -> report.stoppedFor().isEmpty())) {
      throw Errors.verbRefused(
          "MAJORITY_ANSWERS",
          "a majority of every shard answers, so there is nothing to recover; nothing was changed. See kv health, and use kv node replace for a lost disk");
    }
    return plan;
  }

  /// Whether this node belongs to the cluster that the plan has made.
  public boolean isRecoveredBy(String planId) {
    return self.state().clusterId().equals(RecoveryPlan.clusterIdAfter(planId));
  }

  /// Is empty unless this disk has survived that recovery.
  public Optional<RecoveryPlan> decidedPlan(String planId) throws IOException {
    return self.decidedPlan(planId);
  }

  /// Stops the survivors if a dry run still gives this plan. It can be repeated.
  public void confirm(String planId) throws IOException, InterruptedException {
    if (self.planId().equals(planId)) {
      return;
    }
    RecoveryPlan plan = plan();
    if (!plan.id().equals(planId)) {
      throw Errors.verbRefused(
          "PLAN_CHANGED",
          "that is not the plan for the nodes and copies that answer now; this request changed nothing. Run kv recover again, and read the new plan");
    }
    self.stopFor(planId);
    stopOthers(plan);
  }

  /// A node that misses the call gets it again from [#awaitDecision].
  private void stopOthers(RecoveryPlan plan) throws InterruptedException {
    var others =
        plan.after()
            .belonging()
            .filter(member -> !member.storeId().equals(self.storeId()))
            .toList();
    var _ =
        ParallelCalls.ask(
            others, member -> peers.stop(plan.before().clusterId(), member, plan.id()));
  }

  /// Blocks a node that has stopped until its disk has the decision.
  public void awaitDecision() throws IOException, InterruptedException {
    while (advance() instanceof String obstacle) {
      if (!obstacle.equals(waitingFor)) {
        LOG.log(Level.INFO, "the recovery waits: {0}", obstacle);
      }
      waitingFor = obstacle;
      Thread.sleep(ASK_AGAIN);
    }
  }

  /// Returns what it waits for, or null when the decision is stored.
  private @Nullable String advance() throws IOException, InterruptedException {
    try {
      Collection<Answer> answers = survey();
      for (Answer answer : answers) {
        if (answer instanceof RecoveryPeers.Decided(var decision)) {
          self.adopt(decision);
          return null;
        }
      }
      return propose(new RecoveryDecision(clock.millis(), complete(answers)));
    } catch (Failure e) {
      return e.facts().message();
    }
  }

  private @Nullable String propose(RecoveryDecision decision)
      throws IOException, InterruptedException {
    RecoveryPlan plan = decision.plan();
    List<Member> survivors = plan.after().active();
    if (!plan.id().equals(self.planId())) {
      return "the nodes that answer (%s) or their copies are not those of the confirmed plan %s. Start all its survivors, or run kv recover again and confirm the new plan"
          .formatted(
              survivors.stream().map(Member::name).collect(Collectors.joining(", ")),
              self.planId());
    }
    if (decision.reports().stream()
        .anyMatch(report ->
            plan.after().member(report.storeId()).isPresent()
                && !report.stoppedFor().equals(plan.id()))) {
      stopOthers(plan);
      return RESTARTS;
    }
    Member first = survivors.getFirst();
    return first.storeId().equals(self.storeId()) && self.decide(decision)
        ? null
        : "node %s decides next".formatted(first.name());
  }

  /// Asks all members, and then those that only the documents of others name.
  private Collection<Answer> survey() throws IOException, InterruptedException {
    Map<String, Answer> answers = new TreeMap<>();
    answers.put(self.storeId(), new RecoveryPeers.Reported(self.report()));
    while (true) {
      ClusterState newest = RecoveryPlanner.newestDocument(reports(answers.values()));
      List<Member> unasked =
          newest.belonging().filter(member -> !answers.containsKey(member.storeId())).toList();
      if (unasked.isEmpty()) {
        return answers.values();
      }
      ParallelCalls.ask(unasked, member -> peers.ask(newest.clusterId(), member))
          .forEach((member, answer) -> answers.put(member.storeId(), answer));
    }
  }

  private static List<DiskReport> reports(Collection<Answer> answers) {
    return answers.stream()
        .flatMap(answer ->
            answer instanceof RecoveryPeers.Reported(var report)
                ? Stream.of(report)
                : Stream.empty())
        .toList();
  }

  /// Returns the reports, unless a node that is not lost has given none.
  private static List<DiskReport> complete(Collection<Answer> answers) {
    for (Answer answer : answers) {
      switch (answer) {
        case RecoveryPeers.Failed(var why) -> throw why;
        case RecoveryPeers.Decided _ ->
            throw Errors.notReady(
                "a recovery is decided already, and this node has not applied it; try again in a moment");
        case RecoveryPeers.Lost _, RecoveryPeers.Reported _ -> {}
      }
    }
    return reports(answers);
  }
}
