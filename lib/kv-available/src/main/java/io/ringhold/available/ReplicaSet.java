package io.ringhold.available;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The membership of an AVAILABLE shard in one epoch. The meta group decides it; a replica answers
/// only requests of its own epoch.
///
/// While the set changes, a quorum is one of the old replicas and one of the new, as in Raft's
/// joint consensus. So reads meet writes before, during and after the change.
///
/// @param epoch that of the cluster document in which this set last changed
/// @param from the replicas before the change; the same as `to` when there is none
public record ReplicaSet(long epoch, List<Actor> from, List<Actor> to) {
  public ReplicaSet {
    from = from.stream().sorted().distinct().toList();
    to = to.stream().sorted().distinct().toList();
  }

  public static ReplicaSet first(long epoch, Collection<String> stores) {
    var actors = stores.stream().map(store -> new Actor(store, epoch)).toList();
    return new ReplicaSet(epoch, actors, actors);
  }

  /// Returns the membership that moves to exactly `stores`. A running move may only gain stores.
  public ReplicaSet moveTo(long nextEpoch, Collection<String> stores) {
    var wanted =
        stores.stream().map(store -> actorOn(store).orElse(new Actor(store, nextEpoch))).toList();
    if (isChanging() && !wanted.containsAll(to)) {
      throw new IllegalStateException("a replica cannot leave before the running change has ended");
    }
    return next(nextEpoch, from, wanted);
  }

  /// Ends a change by keeping only the replicas in `to`. They must have all earlier writes by then.
  public ReplicaSet finish(long nextEpoch) {
    return next(nextEpoch, to, to);
  }

  /// Returns the set without a lost or damaged disk, giving up the writes that only that disk has.
  public ReplicaSet without(long nextEpoch, String store) {
    Predicate<Actor> stays = actor -> !actor.store().equals(store);
    return next(
        nextEpoch, from.stream().filter(stays).toList(), to.stream().filter(stays).toList());
  }

  public boolean isChanging() {
    return !from.equals(to);
  }

  public List<Actor> members() {
    return isChanging() ? Stream.concat(from.stream(), to.stream()).distinct().toList() : to;
  }

  public Optional<Actor> actorOn(String store) {
    return members().stream().filter(actor -> actor.store().equals(store)).findFirst();
  }

  /// Whether `answered` has `needed` replicas of the new set, and a quorum of the old set too.
  /// While N is lowered, that quorum grows by the difference, as older writes had the larger one.
  public boolean isQuorum(Collection<Actor> answered, int needed) {
    int ofTheOld = Math.min(from.size(), needed + Math.max(0, from.size() - to.size()));
    return count(to, answered) >= needed && count(from, answered) >= ofTheOld;
  }

  private static int count(List<Actor> replicas, Collection<Actor> answered) {
    int count = 0;
    for (var replica : replicas) {
      count += answered.contains(replica) ? 1 : 0;
    }
    return count;
  }

  /// Returns the next membership. It may keep the epoch only if this one was never published.
  private ReplicaSet next(long nextEpoch, List<Actor> nextFrom, List<Actor> nextTo) {
    if (nextEpoch < epoch) {
      throw new IllegalArgumentException("epoch " + nextEpoch + " does not follow " + epoch);
    }
    return new ReplicaSet(nextEpoch, nextFrom, nextTo);
  }
}
