package io.ringhold.available;

import io.ringhold.bytes.Bytes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Coordinates one quorum read: it gets values from the nearest replica, digests from the others,
/// and their values only if they differ. It answers at R, and then repairs stale replicas.
final class QuorumRead {
  private final ReplicaSetClient group;
  private final Bytes key;
  private final int r;
  private final Runnable onRepair;
  private final Consumer<Outcome> then;

  /// The replicas whose state of the key is known, and so count toward R, each with its digest.
  private final Map<Actor, Long> counted = new TreeMap<>();

  /// The replicas that answered with a hash that matches none of the values received so far.
  private final Map<Actor, Reply.Digest> unmatched = new TreeMap<>();

  private final Map<Long, List<Sibling>> byDigest = new HashMap<>();
  private Siblings merged = Siblings.NONE;
  private int awaited;
  private boolean answered;

  QuorumRead(ReplicaSetClient group, Bytes key, int r, Runnable onRepair, Consumer<Outcome> then) {
    this.group = group;
    this.key = key;
    this.r = r;
    this.onRepair = onRepair;
    this.then = then;
  }

  void begin() {
    for (var replica : group.nearestFirst()) {
      ask(replica, awaited == 0 ? new Request.Get(key) : new Request.GetDigest(key));
    }
    decide();
  }

  private void ask(Actor replica, Request request) {
    awaited++;
    group.ask(
        replica,
        request,
        reply -> {
          awaited--;
          if (reply instanceof Reply.State(var siblings)) {
            long digest = siblings.digest(key);
            byDigest.put(digest, siblings.all());
            count(replica, digest, siblings);
          } else if (reply instanceof Reply.Digest digest) {
            unmatched.put(replica, digest);
          }
          match();
          decide();
        });
  }

  private void match() {
    for (var replica : List.copyOf(unmatched.keySet())) {
      if (unmatched.get(replica) instanceof Reply.Digest(long hash, var vector)
          && byDigest.get(hash) instanceof List<Sibling> same) {
        unmatched.remove(replica);
        // Use the replica's own vector, which tells a collected delete from a write it never got.
        count(replica, hash, new Siblings(vector, same));
      }
    }
  }

  private void count(Actor replica, long digest, Siblings siblings) {
    counted.put(replica, digest);
    merged = group.policy().merge(merged, siblings);
  }

  private void decide() {
    if (group.set().isQuorum(counted.keySet(), r)) {
      answer(new Outcome.Done(merged));
    }
    var heard = new ArrayList<>(counted.keySet());
    heard.addAll(unmatched.keySet());
    // A slow replica is not waited for when the others can make a quorum.
    if (awaited == 0 || (!answered && group.set().isQuorum(heard, r))) {
      unmatched.keySet().forEach(replica -> ask(replica, new Request.Get(key)));
      unmatched.clear();
    }
    if (awaited == 0) {
      if (!answered) {
        answer(new Outcome.NotApplied(Refusal.unavailable("fewer than R = " + r + " answered")));
      }
      repair();
    }
  }

  private void repair() {
    long newest = merged.digest(key);
    counted.forEach((replica, digest) -> {
      if (digest != newest) {
        onRepair.run();
        group.ask(replica, new Request.Merge(key, merged), _ -> {});
      }
    });
  }

  private void answer(Outcome outcome) {
    if (!answered) {
      answered = true;
      then.accept(outcome);
    }
  }
}
