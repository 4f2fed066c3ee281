/// Reports what the operator does to people and tools: status, conditions, events and metrics.
@NullMarked
package io.ringhold.operator.report;

import org.jspecify.annotations.NullMarked;
