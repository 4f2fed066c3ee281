/// Observes Kubernetes' objects, from the API server or from caches, and the cluster as its nodes
/// report it. What cannot be observed is marked as unknown.
@NullMarked
package io.ringhold.operator.observe;

import org.jspecify.annotations.NullMarked;
