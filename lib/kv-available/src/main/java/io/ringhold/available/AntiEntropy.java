package io.ringhold.available;

import java.util.ArrayList;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Background repair of a replica in one epoch: pulls from all others, then collects tombstones.
final class AntiEntropy {
  private final Actor self;
  private final long epoch;
  private final ReplicaData contents;
  private final Map<Actor, AntiEntropyPull> pulls = new TreeMap<>();
  private boolean isStopped;

  AntiEntropy(Actor self, ReplicaSetClient group, ReplicaData contents) {
    this.self = self;
    this.epoch = group.set().epoch();
    this.contents = contents;
    for (var peer : group.set().members()) {
      if (!peer.equals(self)) {
        pulls.put(peer, new AntiEntropyPull(group, peer, contents));
      }
    }
  }

  void step() {
    pulls.values().forEach(AntiEntropyPull::step);
    statusOfAll().ifPresent(all -> contents.caughtUp(all.values()));
    statusOfAll().ifPresent(this::collect);
  }

  boolean isSettled() {
    return statusOfAll()
        .filter(all -> all.values().stream().allMatch(status -> status.seen().epoch() == epoch))
        .isPresent();
  }

  boolean takeRound() {
    boolean isComplete = pulls.values().stream().allMatch(AntiEntropyPull::hasNewRound);
    if (isComplete) {
      pulls.values().forEach(AntiEntropyPull::forgetRound);
    }
    return isComplete;
  }

  void stop() {
    isStopped = true;
    pulls.values().forEach(AntiEntropyPull::stop);
  }

  private void collect(Map<Actor, Reply.Status> all) {
    // Each member has given us its own writes up to its counter. It has also given us what it had
    // of retired actors, and gets no more of that, because it refuses older epochs.
    var counters = new ArrayList<Dot>();
    all.forEach((actor, status) -> counters.add(new Dot(actor, status.counter())));
    contents.haveSeen(new VersionVector(epoch, counters));
    // A member that confirms a tombstone has issued whatever that defeats before it said so. Our
    // `seen` covers all that now, and takes the tombstone's place.
    contents.sweep(
        dot -> all.values().stream().allMatch(status -> status.seen().covers(dot)),
        () -> isStopped);
  }

  /// Returns each replica's status, or empty until a pull from every peer has ended in this epoch.
  private Optional<Map<Actor, Reply.Status>> statusOfAll() {
    var all = new TreeMap<Actor, Reply.Status>();
    all.put(self, contents.status());
    pulls.forEach((peer, pull) -> {
      if (pull.completed() instanceof Reply.Status status) {
        all.put(peer, status);
      }
    });
    return all.size() > pulls.size() ? Optional.of(all) : Optional.empty();
  }
}
