package io.ringhold.available;

/// One incarnation of a replica, as version vectors name it. A disk that has lost its data, or gets
/// a shard for the second time, is another actor, so it cannot repeat a [Dot].
///
/// @param store the id of the disk
/// @param incarnation the epoch in which the disk was given the shard
public record Actor(String store, long incarnation) implements Comparable<Actor> {
  public Actor {
    if (incarnation < 1) {
      throw new IllegalArgumentException("epochs begin at 1, not at " + incarnation);
    }
  }

  @Override
  public int compareTo(Actor other) {
    int order = Long.compare(incarnation, other.incarnation);
    return order != 0 ? order : store.compareTo(other.store);
  }
}
