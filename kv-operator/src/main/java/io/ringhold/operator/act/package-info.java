/// Executes the actions that the planner has chosen.
@NullMarked
package io.ringhold.operator.act;

import org.jspecify.annotations.NullMarked;
