/// The operator, which creates the cluster that a `KvCluster` describes and keeps it that way.
///
/// [KvClusterReconciler#reconcile] is the whole loop: observe, plan, act, report. It is called
/// again and again, keeps no essential state, and takes one step at a time. Pure functions in
/// [io.ringhold.operator.plan] choose each step from what was just observed, so the operator may be
/// killed between any two steps.
@NullMarked
package io.ringhold.operator;

import org.jspecify.annotations.NullMarked;
