package io.ringhold.available;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/// Records which writes have been seen: for each [Actor], all up to a counter.
///
/// @param epoch an actor that began in it or earlier, and is not listed, has retired: all of its
///   writes are covered. So vectors do not grow when replicas come and go
/// @param newest one dot for each listed actor, in their order
public record VersionVector(long epoch, List<Dot> newest) {
  /// The context of a client that has read nothing.
  public static final VersionVector EMPTY = new VersionVector(0, List.of());

  public VersionVector {
    newest = List.copyOf(newest);
    for (int i = 1; i < newest.size(); i++) {
      if (newest.get(i - 1).actor().compareTo(newest.get(i).actor()) >= 0) {
        throw new IllegalArgumentException("actors are out of order at " + newest.get(i));
      }
    }
  }

  boolean covers(Dot dot) {
    return dot.counter() <= counter(dot.actor());
  }

  boolean covers(VersionVector other) {
    return join(other).equals(this);
  }

  VersionVector with(Dot dot) {
    return join(new VersionVector(0, List.of(dot)));
  }

  VersionVector join(VersionVector other) {
    var joined = new ArrayList<Dot>();
    for (var theirs : other.newest) {
      if (!covers(theirs)) {
        joined.add(theirs);
      }
    }
    if (joined.isEmpty() && other.epoch == epoch) {
      return this;
    }
    for (var mine : newest) {
      if (mine.counter() >= other.counter(mine.actor())) {
        joined.add(mine);
      }
    }
    Collections.sort(joined);
    return new VersionVector(Math.max(epoch, other.epoch), joined);
  }

  /// Returns the highest write number that the vector lists for a replica, or 0 if it lists none.
  long listed(Actor actor) {
    long counter = counter(actor);
    return counter == Long.MAX_VALUE ? 0 : Math.max(0, counter);
  }

  /// Returns the highest write number of an actor that the vector covers. For an unlisted actor it
  /// is [Long#MAX_VALUE] if the actor has retired, and otherwise -1. It is not 0, because a join
  /// would then drop an actor that is listed with 0, which could later count as retired.
  private long counter(Actor actor) {
    for (var dot : newest) {
      if (dot.actor().compareTo(actor) == 0) {
        return dot.counter();
      }
    }
    return actor.incarnation() <= epoch ? Long.MAX_VALUE : -1;
  }
}
