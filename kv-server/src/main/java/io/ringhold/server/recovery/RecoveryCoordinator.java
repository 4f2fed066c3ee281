package io.ringhold.server.recovery;

import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.cluster.Member;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.failure.Failure;
import io.ringhold.server.membership.ParallelCalls;
import io.ringhold.server.recovery.RecoveryPeers.Answer;
import io.ringhold.server.recovery.RecoveryStatus.Stage;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Plans a recovery, and takes a confirmed one to its decision or to the end of its confirmation.
/// Every survivor that has stopped runs the same loop, so the recovery needs neither the
/// administrator nor the node that was asked first.
///
/// This is a two-phase commit. A survivor's final report is its vote, and the first survivor
/// decides. So a survivor that has reported opens its replicas again only after the first one has
/// said that it has no decision, and will make none.
public final class RecoveryCoordinator {
  private static final Logger LOG = System.getLogger(RecoveryCoordinator.class.getName());
  private static final Duration ASK_AGAIN = Duration.ofSeconds(1);
  private static final String RESTARTS =
      "each surviving node exits once, and must be started again";

  private final Survivor self;
  private final ConfirmationStore confirmations;
  private final RecoveryPeers peers;
  private final InstantSource clock;
  private volatile String waitingFor = RESTARTS;

  public RecoveryCoordinator(Survivor self, RecoveryPeers peers, InstantSource clock) {
    this.self = self;
    this.confirmations = self.confirmations();
    this.peers = peers;
    this.clock = clock;
  }

  public Survivor survivor() {
    return self;
  }

  public String waitingFor() {
    return waitingFor;
  }

  /// Computes the recovery plan without stopping any node. Throws if there is nothing to recover.
  public RecoveryPlan plan() throws IOException, InterruptedException {
    List<DiskReport> reports = complete(survey(Set.of()));
    RecoveryPlan plan = RecoveryPlanner.plan(reports, clock.millis());
    if (plan.sources().stream().allMatch(RecoveryPlan.Source::hasMajority)
        && reports.stream().allMatch(report -> report.stoppedFor().isEmpty())) {
      throw majorityAnswers();
    }
    return plan;
  }

  public static Failure majorityAnswers() {
    return Errors.verbRefused(
        "MAJORITY_ANSWERS",
        "a majority of every shard answers, so there is nothing to recover; nothing was changed. See kv health, and use kv node replace for a lost disk");
  }

  /// Whether this recovery plan has been applied here, so that the node has the new cluster's id.
  public boolean isRecoveredBy(String planId) {
    return self.state().clusterId().equals(RecoveryPlan.clusterIdAfter(planId));
  }

  /// Returns the recovery plan with this id, if this disk stores the decision to carry it out.
  public Optional<RecoveryPlan> decidedPlan(String planId) throws IOException {
    return self.decidedPlan(planId);
  }

  /// Returns when the administrator's consent to the plan expires here, or empty if there is none.
  ///
  /// @throws Failure if the consent was cancelled or has expired
  public Optional<Instant> confirmedUntil(String planId) throws IOException {
    return confirmations.valid(planId).map(Confirmation::expiresAt);
  }

  /// Throws if any member reports that consent to this recovery plan was cancelled or has expired.
  public void requireNotEnded(String planId) throws IOException, InterruptedException {
    if (statuses().whyEnded(planId).orElse(null) instanceof String why) {
      throw ConfirmationStore.planEnded(planId, why);
    }
  }

  /// Stores consent and tells all survivors to stop. Throws if a new dry run gives another plan id.
  public void confirm(String planId) throws IOException, InterruptedException {
    RecoveryPlan plan = plan();
    if (!plan.id().equals(planId)) {
      requireNotEnded(planId);
      throw Errors.verbRefused(
          "PLAN_CHANGED",
          "that is not the plan for the nodes and copies that answer now; this request changed nothing. If a survivor of that plan is down, start it first: it may have stored an earlier confirmation, and then continues the recovery. Otherwise run kv recover again, and read the new plan");
    }
    self.stopFor(planId, plan.survivors());
    stopOthers(plan);
  }

  /// Cancels a confirmed recovery plan on all members that answer. It can be repeated.
  ///
  /// @return the names of the nodes that may have committed the plan already
  public List<String> cancel(String planId) throws IOException, InterruptedException {
    MemberStatuses statuses = endEverywhere(planId, "it was cancelled");
    if (isRecoveredBy(planId) || statuses.anyIs(Stage.DECIDED)) {
      throw Errors.verbRefused(
          "ALREADY_DECIDED",
          "the recovery is decided, and cannot be cancelled any more. Start all its survivors, and they finish it");
    }
    return statuses.inDoubt(planId);
  }

  /// Tells the other survivors to stop. [#awaitOutcome] repeats the call if a node misses it.
  private void stopOthers(RecoveryPlan plan) throws InterruptedException {
    var _ =
        ParallelCalls.ask(
            others(plan.after()),
            member -> peers.stop(plan.before().clusterId(), member, plan.id(), plan.survivors()));
  }

  private List<Member> others(ClusterState state) {
    return state.belonging().filter(member -> !member.storeId().equals(self.storeId())).toList();
  }

  /// Blocks a node that has stopped for a recovery until its disk stores the decision, or the
  /// recovery is called off and the node may open its replicas again.
  public void awaitOutcome() throws IOException, InterruptedException {
    while (advance() instanceof String obstacle) {
      if (!obstacle.equals(waitingFor)) {
        LOG.log(Level.INFO, "the recovery waits: {0}", obstacle);
      }
      waitingFor = obstacle;
      Thread.sleep(ASK_AGAIN);
    }
  }

  /// Takes the next step, and returns what the recovery waits for, or null once it has an outcome.
  @Nullable String advance() throws IOException, InterruptedException {
    try {
      Confirmation confirmation = confirmations.stored().orElseThrow();
      endIfOutdated(confirmation);
      if (confirmations.endedPlans().get(confirmation.planId()) instanceof String why) {
        return resume(confirmation, why);
      }
      Collection<Answer> answers = survey(Set.of());
      return adopt(answers)
          ? null
          : propose(confirmation, new RecoveryDecision(clock.millis(), complete(answers)));
    } catch (Failure e) {
      return e.facts().message();
    }
  }

  private void endIfOutdated(Confirmation confirmation) throws IOException, InterruptedException {
    if (statuses().reasonToEnd(confirmation).orElse(null) instanceof String why) {
      confirmations.end(confirmation.planId(), why);
    }
  }

  private boolean adopt(Collection<Answer> answers) throws IOException {
    for (Answer answer : answers) {
      if (answer instanceof RecoveryPeers.Decided(var decision)) {
        self.adopt(decision);
        return true;
      }
    }
    return false;
  }

  private @Nullable String propose(Confirmation confirmation, RecoveryDecision decision)
      throws IOException, InterruptedException {
    RecoveryPlan plan = decision.plan();
    Optional<DiskReport> running =
        decision.reports().stream()
            .filter(report -> plan.survivors().contains(report.storeId()))
            .filter(report -> !report.stoppedFor().equals(confirmation.planId()))
            .findFirst();
    if (!plan.id().equals(confirmation.planId())) {
      // Without the list of survivors, any disk that has not stopped may be one that was given up.
      if (confirmation.survivors().isEmpty() && running.isPresent()) {
        String node = plan.before().nameOf(running.get().storeId());
        confirmations.end(confirmation.planId(), MemberStatuses.hasReturned(node));
      }
      return "the nodes that answer (%s) or their copies are not those of the confirmed plan %s. Start all its survivors, or run kv recover again and confirm the new plan"
          .formatted(
              plan.after().belonging().map(Member::name).collect(Collectors.joining(", ")),
              confirmation.planId());
    }
    if (running.isPresent()) {
      stopOthers(plan);
      return RESTARTS;
    }
    String first = plan.survivors().getFirst();
    if (first.equals(self.storeId())) {
      // The replays may have taken minutes, in which a lost node can have returned.
      endIfOutdated(confirmation.withSurvivors(plan.survivors()));
      if (confirmations.decide(decision)) {
        return null;
      }
    }
    return "node %s decides next".formatted(plan.after().nameOf(first));
  }

  /// Lets the node serve in the old cluster again after a plan was called off, or adopts the plan
  /// if another node had committed it first. Returns what it still waits for, or null when done.
  private @Nullable String resume(Confirmation ended, String why)
      throws IOException, InterruptedException {
    MemberStatuses statuses = endEverywhere(ended.planId(), why);
    Set<String> inDoubt = new TreeSet<>(statuses.inDoubt(self.status()));
    for (String planId : ended.replaced().planIds()) {
      inDoubt.addAll(endEverywhere(planId, "another plan has replaced it").inDoubt(self.status()));
    }
    if (inDoubt.isEmpty() && !statuses.anyIs(Stage.DECIDED)) {
      return confirmations.release(ended.planId()) ? null : RESTARTS;
    }
    // Nodes that serve are spared the replay of their logs, unless their reports are needed.
    Set<String> spared =
        statuses.byStore().keySet().stream()
            .filter(statuses::isUndecided)
            .filter(storeId ->
                !ended.survivors().isEmpty() || !statuses.hasEnded(storeId, ended.planId()))
            .collect(Collectors.toSet());
    Collection<Answer> answers = survey(spared);
    if (adopt(answers)) {
      return null;
    }
    if (ended.survivors().isEmpty()) {
      learnSurvivors(ended.planId(), reports(answers));
    }
    return "the confirmation of plan %s has ended, because %s. This node stays stopped until it learns whether %s decided the recovery. Start those nodes with this version, or run kv recover again and confirm the new plan"
        .formatted(ended.planId(), why, String.join(", ", inDoubt));
  }

  /// Reconstructs and stores the list of a plan's survivors, which older versions do not store. If
  /// the disks that had stopped for the plan yield its id again, they are all of its survivors.
  private void learnSurvivors(String planId, List<DiskReport> reports) throws IOException {
    List<DiskReport> asConfirmed =
        reports.stream()
            .filter(one -> one.stoppedFor().equals(planId) || one.endedPlans().containsKey(planId))
            .map(one -> one.with(planId, Map.of()))
            .toList();
    RecoveryPlan plan = RecoveryPlanner.plan(asConfirmed, clock.millis());
    if (plan.id().equals(planId)) {
      confirmations.learnSurvivors(planId, plan.survivors());
    }
  }

  private MemberStatuses statuses() throws IOException, InterruptedException {
    return askAll(member -> peers.status(self.state().clusterId(), member));
  }

  private MemberStatuses endEverywhere(String planId, String why)
      throws IOException, InterruptedException {
    confirmations.end(planId, why);
    return askAll(member -> peers.end(self.state().clusterId(), member, planId, why));
  }

  private MemberStatuses askAll(ParallelCalls.Call<Member, Optional<RecoveryStatus>> call)
      throws IOException, InterruptedException {
    ClusterState state = self.state();
    Map<String, RecoveryStatus> statuses = new TreeMap<>();
    ParallelCalls.ask(others(state), call)
        .forEach((member, status) -> status.ifPresent(one -> statuses.put(member.storeId(), one)));
    statuses.put(self.storeId(), self.status());
    return new MemberStatuses(state, statuses);
  }

  /// Asks all members for their disk reports, also members listed only in other nodes' documents.
  ///
  /// @param spared the store ids of members that are not asked
  private Collection<Answer> survey(Set<String> spared) throws IOException, InterruptedException {
    Map<String, Answer> answers = new TreeMap<>();
    spared.forEach(storeId -> answers.put(storeId, new RecoveryPeers.Lost()));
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

  /// Returns the disk reports. Throws if a node answered with a failure or with a decided recovery.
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
