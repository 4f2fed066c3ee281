package io.ringhold.available;

/// The unique id of one write in a version vector. An actor has one counter for all keys of its
/// shard: a counter for each key would begin again when the key's tombstone is collected, and old
/// contexts would cover new writes.
public record Dot(Actor actor, long counter) implements Comparable<Dot> {
  @Override
  public int compareTo(Dot other) {
    int order = actor.compareTo(other.actor);
    return order != 0 ? order : Long.compare(counter, other.counter);
  }
}
