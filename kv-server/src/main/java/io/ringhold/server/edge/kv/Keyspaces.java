package io.ringhold.server.edge.kv;

import io.ringhold.available.Verb;
import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.cluster.Keyspace;
import io.ringhold.server.edge.calls.MetaLeader;
import io.ringhold.server.node.ServingNode;
import io.ringhold.server.wire.Errors;
import io.ringhold.server.wire.Limits;
import java.util.Optional;

/// Finds keyspaces by their names.
public final class Keyspaces {
  /// The one that every cluster has.
  public static final Keyspace DEFAULT =
      new Keyspace(Keyspace.DEFAULT, 1, Limits.KEY_BYTES_MAX, Limits.VALUE_BYTES_MAX, false);

  private Keyspaces() {}

  /// Throws if the mode of the keyspace refuses the verb.
  static Keyspace named(ServingNode node, String name, Verb verb) throws InterruptedException {
    Keyspace keyspace = named(node, name);
    if (keyspace.refusal(verb).orElse(null) instanceof String refusal) {
      throw Errors.wrongMode(refusal);
    }
    return keyspace;
  }

  /// A node that has not heard of a keyspace asks before it says that there is none: it may just
  /// have been created.
  public static Keyspace named(ServingNode node, String name) throws InterruptedException {
    Optional<Keyspace> known = find(node.view().state(), name);
    if (known.isPresent()) {
      return known.get();
    }
    if (!MetaLeader.refreshed(node)) {
      throw Errors.metaUnavailable(
          "node %s knows no keyspace '%s', and cannot ask the meta group whether there is one by now; nothing was changed, try again later"
              .formatted(node.name(), name));
    }
    return named(node.view().state(), name);
  }

  static Keyspace named(ClusterState state, String name) {
    return find(state, name).orElseThrow(() -> Errors.unknownKeyspace(name));
  }

  /// An empty name is the first keyspace of a cluster.
  private static Optional<Keyspace> find(ClusterState state, String name) {
    return state.keyspace(name.isEmpty() ? Keyspace.DEFAULT : name);
  }
}
