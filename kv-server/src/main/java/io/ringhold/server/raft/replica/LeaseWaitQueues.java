package io.ringhold.server.raft.replica;

import static java.util.Objects.requireNonNull;

import io.ringhold.bytes.Bytes;
import io.ringhold.server.shard.Command;
import io.ringhold.server.shard.Operation;
import io.ringhold.server.shard.Outcome;
import io.ringhold.server.shard.RequestIdentity;
import io.ringhold.server.time.Deadline;
import io.ringhold.server.time.Time;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Queues the calls that wait to acquire each lease of a shard, by when their clients first asked.
///
/// A call waits for a few seconds only, and then its client asks again. Its place is kept for that.
/// But nobody waits for a client that is between two calls, because it may have given up.
final class LeaseWaitQueues {
  static final Duration PLACE_KEPT = Duration.ofSeconds(2);
  static final int KEPT_PLACES_MAX = 1_024;

  /// Identifies a waiting client across its calls. It holds a hash, because a value can be large.
  record Name(Bytes lease, @Nullable Bytes client, int holderHash) {}

  /// @param claimed set by whoever sends the write to the log, so that only one does
  /// @param wakeup released when the waiter may be the first, was claimed, or its write has ended
  /// @param outcome the outcome of its write, if a release has claimed it
  record Waiter(
      Name name,
      long place,
      Command.Write write,
      BooleanSupplier hasGone,
      AtomicBoolean claimed,
      Semaphore wakeup,
      AtomicReference<@Nullable Outcome> outcome) {
    boolean claim() {
      return claimed.compareAndSet(false, true);
    }

    /// Gives the waiter its write's outcome and wakes it. After a refusal it may propose again.
    void tell(Outcome ofItsWrite) {
      if (ofItsWrite instanceof Outcome.Refused) {
        claimed.set(false);
      } else {
        outcome.set(ofItsWrite);
      }
      wakeup.release();
    }
  }

  private record Kept(Name name, long place, Deadline until) {}

  private final Map<Bytes, NavigableSet<Waiter>> queues = new HashMap<>();
  private final ArrayDeque<Kept> kept = new ArrayDeque<>();
  private final Time time;
  private long nextPlace;

  LeaseWaitQueues(Time time) {
    this.time = time;
  }

  synchronized Waiter join(Command.Write write, BooleanSupplier hasGone) {
    var put = (Operation.Put) write.operations().getFirst();
    Bytes client = write.identity() instanceof RequestIdentity known ? known.clientId() : null;
    var name = new Name(put.key(), client, put.value().hashCode());
    var waiter =
        new Waiter(
            name,
            placeFor(name),
            write,
            hasGone,
            new AtomicBoolean(),
            new Semaphore(0),
            new AtomicReference<>());
    queues
        .computeIfAbsent(put.key(), _ -> new TreeSet<>(Comparator.comparingLong(Waiter::place)))
        .add(waiter);
    return waiter;
  }

  private long placeFor(Name name) {
    while (!kept.isEmpty() && time.until(kept.getFirst().until()) == 0) {
      kept.removeFirst();
    }
    for (var places = kept.iterator(); places.hasNext(); ) {
      Kept one = places.next();
      if (one.name().equals(name)) {
        places.remove();
        return one.place();
      }
    }
    return nextPlace++;
  }

  synchronized boolean isFirst(Waiter waiter) {
    return queueOf(waiter).first().place() == waiter.place();
  }

  /// Returns a lease's first waiter that is still connected and has no write in flight, or null.
  synchronized @Nullable Waiter next(Bytes lease) {
    for (Waiter waiter : queues.getOrDefault(lease, Collections.emptyNavigableSet())) {
      if (!waiter.claimed().get() && !waiter.hasGone().getAsBoolean()) {
        return waiter;
      }
    }
    return null;
  }

  synchronized void leave(Waiter waiter, boolean keepsPlace) {
    NavigableSet<Waiter> queue = queueOf(waiter);
    queue.remove(waiter);
    if (queue.isEmpty()) {
      queues.remove(waiter.name().lease());
    } else {
      queue.first().wakeup().release();
    }
    if (keepsPlace) {
      if (kept.size() == KEPT_PLACES_MAX) {
        kept.removeFirst();
      }
      kept.add(new Kept(waiter.name(), waiter.place(), time.after(PLACE_KEPT)));
    }
  }

  private NavigableSet<Waiter> queueOf(Waiter waiter) {
    return requireNonNull(queues.get(waiter.name().lease()));
  }
}
