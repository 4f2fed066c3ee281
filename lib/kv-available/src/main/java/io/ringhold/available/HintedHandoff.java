package io.ringhold.available;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/// Queues the writes that replicas missed, for a [QuorumCoordinator] to deliver later.
///
/// A hint only saves time: it never counts for W, and anti-entropy does without it. So hints stay
/// in memory, and may be dropped.
public final class HintedHandoff {
  private record Hint(long epoch, Request.Merge write, long writtenMs) {
    long bytes() {
      return write.key().length() + write.siblings().bytes();
    }
  }

  private final long bytesMax;
  private final long ageMaxMs;
  private final Map<Actor, Deque<Hint>> waiting = new TreeMap<>();
  private final Set<Actor> beingAsked = new HashSet<>();
  private long bytes;
  private long dropped;

  public HintedHandoff(long bytesMax, long ageMaxMs) {
    this.bytesMax = bytesMax;
    this.ageMaxMs = ageMaxMs;
  }

  public long bytes() {
    return bytes;
  }

  /// Returns the number of hints dropped for lack of room, for their age, or after a new epoch.
  public long dropped() {
    return dropped;
  }

  void keep(Actor replica, long epoch, Request.Merge write, long nowMs) {
    var hint = new Hint(epoch, write, nowMs);
    if (bytes + hint.bytes() > bytesMax) {
      dropped++;
    } else {
      bytes += hint.bytes();
      waiting.computeIfAbsent(replica, _ -> new ArrayDeque<>()).add(hint);
    }
  }

  void handOff(ReplicaSetClient group, long nowMs) {
    // The absolute difference, so that a clock that was put back does not keep hints for ever.
    Predicate<Hint> stale =
        hint -> hint.epoch() < group.set().epoch() || Math.abs(nowMs - hint.writtenMs()) > ageMaxMs;
    waiting.forEach((replica, queue) -> {
      for (var hint : queue) {
        if (stale.test(hint)) {
          bytes -= hint.bytes();
          dropped++;
        }
      }
      queue.removeIf(stale);
      deliver(group.peers(), replica, queue);
    });
    waiting.values().removeIf(Deque::isEmpty);
  }

  /// Sends a replica its hints one at a time, so that it is not flooded when it comes back.
  private void deliver(ReplicaTransport peers, Actor replica, Deque<Hint> queue) {
    if (queue.peek() instanceof Hint hint && beingAsked.add(replica)) {
      peers.ask(
          replica,
          hint.epoch(),
          hint.write(),
          reply -> {
            beingAsked.remove(replica);
            if (reply instanceof Reply.Merged && queue.remove(hint)) {
              bytes -= hint.bytes();
              deliver(peers, replica, queue);
            }
          });
    }
  }
}
