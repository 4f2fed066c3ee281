package io.ringhold.operator.plan;

import java.time.Duration;

/// The planner's result: the next action, the operation that it is part of, and the requeue delay.
public record Plan(Action action, Operation operation, Duration requeueDelay) {
  private static final Duration AT_ONCE = Duration.ofMillis(100);
  static final Duration SOON = Duration.ofSeconds(1);
  static final Duration LATER = Duration.ofSeconds(15);

  /// The requeue delay during a restore. It is short, as the job's end triggers no reconciliation.
  static final Duration WHILE_RESTORING = Duration.ofSeconds(3);

  static Plan act(Action action, Operation.Type type, String target, String step, String message) {
    return new Plan(
        action,
        new Operation(type, target, step, message),
        action instanceof Action.Apply ? AT_ONCE : SOON);
  }

  /// Returns a plan that only waits for something that is under way.
  static Plan await(Operation.Type type, String target, String step, String message) {
    return act(new Action.Nothing(), type, target, step, message);
  }

  /// Returns a plan with a long requeue delay, because nothing changes until a person acts.
  static Plan idle(Operation.Type type, String target, String step, String message) {
    return new Plan(new Action.Nothing(), new Operation(type, target, step, message), LATER);
  }
}
