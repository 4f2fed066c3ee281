package io.ringhold.available;

import java.util.List;
import java.util.function.Consumer;

/// Sends requests to a shard's replicas in one membership epoch. Work begun in it stays in it.
record ReplicaSetClient(ConflictPolicy policy, ReplicaSet set, ReplicaTransport peers) {
  void ask(Actor replica, Request request, Consumer<Reply> then) {
    peers.ask(replica, set.epoch(), request, then);
  }

  List<Actor> nearestFirst() {
    return peers.nearestFirst(set.members());
  }
}
