package io.ringhold.available;

import io.ringhold.bytes.Bytes;
import java.util.List;
import java.util.function.Consumer;

/// The transport that sends requests to the replicas of one shard, including that on this node.
public interface ReplicaTransport {
  /// Sends a request, and calls `then` exactly once, after this method has returned. A timeout or
  /// any other error becomes a [Reply.Unknown].
  void ask(Actor replica, long epoch, Request request, Consumer<Reply> then);

  /// Sorts replicas with this node first and those that seem down last. Only speed depends on it.
  List<Actor> nearestFirst(List<Actor> replicas);

  /// Whether a replica appears to be down, so that it is not worth waiting for if another answered.
  boolean seemsDown(Actor replica);

  /// Whether the replica on this node has room for what anti-entropy has fetched for a key.
  default boolean hasRoomFor(Bytes key, Siblings fetched) {
    return true;
  }
}
