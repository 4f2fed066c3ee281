/// Chooses the next action by pure functions of the observed state, without clock, calls or memory.
/// [Planner#STEPS] lists all steps: the first one that has something to do wins.
@NullMarked
package io.ringhold.operator.plan;

import org.jspecify.annotations.NullMarked;
