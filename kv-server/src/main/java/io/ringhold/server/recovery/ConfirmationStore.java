package io.ringhold.server.recovery;

import io.ringhold.server.failure.Errors;
import io.ringhold.server.failure.Failure;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/// Keeps this disk's [Confirmation], and ensures that it either leads to a decision or ends for
/// good. Every change is on the disk before its method returns.
final class ConfirmationStore {
  private static final Logger LOG = System.getLogger(ConfirmationStore.class.getName());

  private final RecoveryFiles files;
  private final InstantSource clock;
  private boolean isReleased;

  ConfirmationStore(RecoveryFiles files, InstantSource clock) {
    this.files = files;
    this.clock = clock;
  }

  /// Returns the stored consent to the recovery plan that stopped this node, even if expired.
  synchronized Optional<Confirmation> stored() throws IOException {
    // A slow call can outlast the release, and must not speak for a disk whose replicas run again.
    if (isReleased) {
      throw Errors.notReady("the node opens its replicas again; try again in a moment");
    }
    return files.confirmation();
  }

  /// Returns why each cancelled or expired plan has ended, by plan id. It first checks for expiry.
  synchronized Map<String, String> endedPlans() throws IOException {
    if (stored().orElse(null) instanceof Confirmation held && held.isExpiredAt(clock.instant())) {
      end(
          held.planId(),
          held.storedAt().equals(Instant.EPOCH)
              ? "its age is unknown, so it counts as expired. An older version stored it, or the node crashed while it stored another plan"
              : "it was not carried out within %d minutes"
                  .formatted(Confirmation.LIFETIME.toMinutes()));
    }
    return files.endedPlans();
  }

  /// Returns the stored consent to this recovery plan, if any. Throws if cancelled or expired.
  synchronized Optional<Confirmation> valid(String planId) throws IOException {
    if (endedPlans().get(planId) instanceof String why) {
      throw planEnded(planId, why);
    }
    return stored().filter(held -> held.planId().equals(planId));
  }

  static Failure planEnded(String planId, String why) {
    return Errors.verbRefused(
        "PLAN_ENDED",
        "the confirmation of plan %s has ended, because %s. This request changed nothing. If the cluster still needs a recovery, run kv recover again, and confirm the new plan"
            .formatted(planId, why));
  }

  /// Stores an administrator's consent to a recovery plan. Repeating it does not extend its life.
  ///
  /// @param damaged the shards whose replicas here are damaged, which a restart would forget
  /// @param replace gives what must be remembered of the stored consent to an earlier plan
  synchronized Confirmation confirm(
      String planId,
      List<String> survivors,
      Set<Integer> damaged,
      Function<Confirmation, Confirmation.Replaced> replace)
      throws IOException {
    if (files.hasDecision()) {
      throw Errors.notReady("a recovery is decided already, and this node is about to apply it");
    }
    if (valid(planId).orElse(null) instanceof Confirmation held) {
      return held;
    }
    Confirmation.Replaced replaced = stored().map(replace).orElse(Confirmation.Replaced.NONE);
    // The report is the same for each plan, so a node that has it can also decide the new one.
    boolean isReported = stored().filter(Confirmation::isReported).isPresent();
    Instant now = clock.instant().truncatedTo(ChronoUnit.SECONDS);
    var confirmation = new Confirmation(planId, now, survivors, isReported, replaced);
    files.store(confirmation);
    files.store(new RecoveryFiles.Stop(planId, damaged));
    return confirmation;
  }

  synchronized void learnSurvivors(String planId, List<String> survivors) throws IOException {
    if (stored().orElse(null) instanceof Confirmation held && held.planId().equals(planId)) {
      files.store(held.withSurvivors(survivors));
    }
  }

  /// Adds to this disk's report the ids of the confirmed plan and of cancelled or expired plans.
  ///
  /// @param isForPeer whether it goes to another node as a vote, which the disk first records
  synchronized DiskReport complete(DiskReport finalReport, boolean isForPeer) throws IOException {
    Map<String, String> ended = endedPlans();
    Confirmation held = stored().orElseThrow();
    if (isForPeer && !held.isReported() && !ended.containsKey(held.planId())) {
      files.store(held.reported());
    }
    return finalReport.with(held.planId(), ended);
  }

  /// Commits a recovery to disk. Returns false instead if consent to its plan has ended meanwhile.
  synchronized boolean decide(RecoveryDecision decision) throws IOException {
    String planId = decision.plan().id();
    boolean isValid = !endedPlans().containsKey(planId) && holds(planId);
    if (isValid) {
      files.store(decision);
    }
    return isValid;
  }

  /// Cancels this node's consent to the plan for good, unless a recovery decision is stored here.
  synchronized void end(String planId, String why) throws IOException {
    Map<String, String> ended = new TreeMap<>(files.endedPlans());
    if (holds(planId) && !files.hasDecision() && ended.putIfAbsent(planId, why) == null) {
      files.storeEndedPlans(ended);
      LOG.log(Level.WARNING, "the confirmation of plan {0} has ended, because {1}", planId, why);
    }
  }

  /// Deletes the file `stop`, so that the replicas may open again after the recovery plan was
  /// called off without a decision. Returns false if another plan has been confirmed meanwhile.
  synchronized boolean release(String planId) throws IOException {
    if (holds(planId)) {
      files.deleteStop();
      isReleased = true;
    }
    return isReleased;
  }

  private boolean holds(String planId) throws IOException {
    return stored().filter(held -> held.planId().equals(planId)).isPresent();
  }
}
