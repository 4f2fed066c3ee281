package io.ringhold.client;

import io.ringhold.client.AttemptFailure.Verdict;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;

/// Decides what a failed attempt means for its [Link]: whether the connection is replaced, and
/// whether the node or the endpoints must show again which cluster they belong to.
final class LinkFailurePolicy {
  private final OpenLinks links;
  private final ClusterIdVerifier verifier;
  private final Duration connectTimeout;
  private final AtomicBoolean asksEndpoints = new AtomicBoolean();

  /// The addresses of all nodes in the cluster map; empty until the first map has been fetched.
  private volatile Set<String> members = Set.of();

  LinkFailurePolicy(OpenLinks links, ClusterIdVerifier verifier, Duration connectTimeout) {
    this.links = links;
    this.verifier = verifier;
    this.connectTimeout = connectTimeout;
  }

  void setMembers(Set<String> addresses) {
    members = addresses;
  }

  /// Updates the link after a failed attempt, and returns the exception for the caller to throw.
  AttemptException failed(AttemptException e, Link link) {
    String address = link.slot().address();
    if (e.failure().isInterruption()) {
      return e;
    }
    if (!e.failure().isTimeout()) {
      link.heard();
    } else if (mayLeadToSeveralNodes(address)
        && link.hasBeenSilentFor(connectTimeout.dividedBy(2))) {
      // The node behind this connection may be frozen, and only a new one can lead to another.
      links.remove(link);
    }
    if (e.failure().mayBeAnotherNodeNext()) {
      verifier.disconnected(address);
    }
    if (e.failure().reason().equals(AttemptFailure.WRONG_CLUSTER)) {
      // The name may have other addresses, which only a new connection can reach.
      links.remove(link);
      if (verifier.isEndpoint(address) && asksEndpoints.compareAndSet(false, true)) {
        DaemonThreads.start("ringhold-endpoints", this::endIfReplaced);
      }
      // A refusal that tells of a recovery is newer than the endpoints' last answers.
      if (verifier.isEndpoint(address)
          && verifier.isDisplaced()
          && !e.failure().metadata().containsKey("recovered_from")) {
        link.sent();
        return new AttemptException(displaced(address, e.failure()));
      }
    }
    if (e.failure().verdict() != Verdict.UNREACHABLE) {
      link.sent();
      return e;
    }
    // gRPC would wait longer and longer before it connects again; a new channel tries at once, when
    // we decide to.
    if (!link.isWorthKeeping(connectTimeout)) {
      links.remove(link);
    }
    return e;
  }

  private AttemptFailure displaced(String address, AttemptFailure refusal) {
    return new AttemptFailure(
        Verdict.REFUSED,
        AttemptFailure.WRONG_CLUSTER,
        "%s leads to another cluster, which is no recovery of this client's cluster %s; nothing was read or changed there. Check the endpoints and the disks of the nodes. If the other cluster is meant, connect a new client"
            .formatted(address, verifier.id()),
        refusal.metadata(),
        Duration.ZERO,
        null);
  }

  /// Whether an address may be a load balancer, because it is not a node's own address.
  private boolean mayLeadToSeveralNodes(String address) {
    Set<String> known = members;
    return !known.isEmpty() && !known.contains(address);
  }

  private void endIfReplaced() {
    try {
      if (verifier.leadToRecovery()) {
        links.endAsReplaced();
      }
    } finally {
      asksEndpoints.set(false);
    }
  }
}
