package io.ringhold.operator.plan;

import io.ringhold.operator.observe.ObservedState;
import java.util.Optional;

/// One rule of the [Planner]. It returns no plan if it has nothing to do and nothing to wait for.
interface PlannerStep {
  Optional<Plan> next(ObservedState seen);
}
