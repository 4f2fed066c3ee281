package io.ringhold.available;

import io.ringhold.bytes.Bytes;
import java.util.List;
import java.util.function.Consumer;

/// The transport that sends requests to the replicas of one shard, including that on this node.
public interface ReplicaTransport {
  /// Calls back exactly once, and not before it has returned. A deadline that passes, and every
  /// error, is a [Reply.Unknown].
  void ask(Actor replica, long epoch, Request request, Consumer<Reply> then);

  /// All of them: this node first, those that seem to be down last. Only speed depends on it.
  List<Actor> nearestFirst(List<Actor> replicas);

  /// Whether it is not worth waiting for when another replica has answered.
  boolean seemsDown(Actor replica);

  /// Whether the replica on this node has room for what anti-entropy has fetched for a key.
  default boolean hasRoomFor(Bytes key, Siblings fetched) {
    return true;
  }
}
