/// The control plane: it bootstraps or joins the cluster, keeps the cluster document in the meta
/// group, and reconciles the replicas with that document.
@NullMarked
package io.ringhold.server.membership;

import org.jspecify.annotations.NullMarked;
