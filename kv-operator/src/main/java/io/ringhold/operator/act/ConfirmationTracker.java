package io.ringhold.operator.act;

import io.javaoperatorsdk.operator.processing.event.ResourceID;
import io.ringhold.operator.observe.ObservedState;
import io.ringhold.operator.plan.Action;
import io.ringhold.operator.plan.Recovery;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Tracks whether a member may have stored the plan of a recovery without the status showing it.
///
/// The status alone cannot tell, because the operator can stop during a call, or fail to write the
/// result. So a plan counts as not stored only if this process has seen its request from the start,
/// and the members have declined every call that sent it.
public final class ConfirmationTracker {
  private record Key(ResourceID cluster, String planId) {
    Key(ObservedState seen, String planId) {
      this(ResourceID.fromResource(seen.cluster()), planId);
    }
  }

  /// For each plan that was new to this process, the number of calls that may have had an effect.
  private final Map<Key, Integer> calls = new ConcurrentHashMap<>();

  /// Must be called in each round that can write the status, as a plan is new only until then.
  public void observe(ObservedState seen) {
    Recovery.newPlanId(seen).ifPresent(planId -> calls.putIfAbsent(new Key(seen, planId), 0));
  }

  /// Must be called before an action is carried out.
  public void begin(ObservedState seen, Action action) {
    if (action instanceof Action.ConfirmRecovery(var planId)) {
      calls.computeIfPresent(new Key(seen, planId), (_, count) -> count + 1);
    }
  }

  /// Records that the action has failed, and returns whether a member may have stored its plan.
  ///
  /// @param isUnanswered whether a member may have received this action without answering
  public boolean recordFailure(ObservedState seen, Action action, boolean isUnanswered) {
    if (!(action instanceof Action.ConfirmRecovery(var planId))) {
      return false;
    }
    Integer left =
        calls.computeIfPresent(
            new Key(seen, planId), (_, count) -> isUnanswered ? count : count - 1);
    return left == null || left > 0;
  }

  /// Drops the plans of a cluster that was deleted.
  public void forget(ResourceID cluster) {
    calls.keySet().removeIf(key -> key.cluster().equals(cluster));
  }
}
