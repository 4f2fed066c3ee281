package io.ringhold.server.transaction;

import io.ringhold.ring.Arc;
import io.ringhold.ring.Sharding;
import io.ringhold.server.failure.BlockingTask;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.failure.Failure;
import io.ringhold.server.routing.DispatchContext;
import io.ringhold.server.routing.FanOut;
import io.ringhold.server.routing.PinDispatcher;
import io.ringhold.server.routing.PinStep;
import io.ringhold.server.shard.Query;
import io.ringhold.server.shard.QueryResult;
import io.ringhold.server.shard.Refusal;
import io.ringhold.server.time.Deadline;
import io.ringhold.server.time.Time;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Takes, reads and releases consistent read snapshots across all shards (ADR 37).
///
/// All shards are pinned, and then each confirms that it has not changed since. So at the moment
/// between the two steps, the cluster was as the pins show it. A snapshot of one key or tag pins
/// only its shard (ADR 42).
public final class ClusterSnapshots {
  private static final Duration TRYING_MAX = Duration.ofSeconds(5);
  private static final Duration DROP_WITHIN = Duration.ofSeconds(2);
  private static final int PAUSE_MS_MAX = 100;

  private final PinDispatcher calls;
  private final SnapshotBatcher shared;

  public ClusterSnapshots(PinDispatcher calls) {
    this.calls = calls;
    shared = new SnapshotBatcher(calls.shards().time(), this::takeAllShards, this::end);
  }

  public PinDispatcher calls() {
    return calls;
  }

  /// Takes a snapshot, with retries for a few seconds.
  ///
  /// @param nextKeyspace the id that the next new keyspace will get
  /// @param hash if present, the snapshot need only cover the keys with that hash
  /// @param mayShare whether all nodes can count the readers of a pin
  public SnapshotToken take(
      long nextKeyspace, OptionalLong hash, boolean mayShare, DispatchContext context)
      throws InterruptedException {
    Time time = calls.shards().time();
    long nanos = Math.min(TRYING_MAX.toNanos(), time.until(context.deadline()) / 2);
    Deadline lastTry = time.after(Duration.ofNanos(nanos));
    while (true) {
      try {
        Deadline deadline = context.deadline();
        if (hash.isPresent()
            && calls.shards().sharding().shards() > 1
            && takeOneShard(hash.getAsLong(), deadline) instanceof SnapshotToken token) {
          return token.before(nextKeyspace);
        }
        return (mayShare
                ? BlockingTask.await(shared.join(deadline))
                : takeAllShards(List.of(), deadline))
            .before(nextKeyspace);
      } catch (Failure why) {
        if (time.until(lastTry) == 0 || context.call().hasGone()) {
          throw why.facts().retryAfter() == null ? notTaken(why) : why;
        }
        time.pass(Duration.ofMillis(ThreadLocalRandom.current().nextInt(PAUSE_MS_MAX)));
      }
    }
  }

  private static Failure notTaken(Failure why) {
    return Errors.refused(
        Refusal.of(
            Refusal.Reason.NO_LEADER,
            "no snapshot was taken, because a shard did not answer; nothing was read, try again. The cause: "
                + Errors.asCause(why)));
  }

  /// Takes a snapshot of only the shard that owns `hash`. It returns null if a cross-shard
  /// transaction is writing such keys, as waiting for that might never end.
  private @Nullable SnapshotToken takeOneShard(long hash, Deadline deadline)
      throws InterruptedException {
    int shard = calls.shards().sharding().shardAt(hash);
    String pin = UUID.randomUUID().toString();
    String node = calls.ready(pin, shard, deadline);
    var token =
        new SnapshotToken(
            pin, "", Sharding.equal(1), List.of(node), 0, new SnapshotToken.OneHash(hash, shard));
    try {
      var _ = calls.step(node, pin, shard, new PinStep.TakeHash(hash), deadline);
    } catch (Failure why) {
      if (why.isRefusal(Refusal.Reason.LOCKED)) {
        return null;
      }
      end(token); // The node may have pinned the shard although its answer was lost.
      throw why;
    }
    return token;
  }

  private SnapshotToken takeAllShards(List<String> readers, Deadline deadline)
      throws InterruptedException {
    Sharding sharding = calls.shards().sharding();
    String pin = UUID.randomUUID().toString();
    // This step comes first, so that no shard is paused while another one has no leader.
    List<String> nodes =
        FanOut.run(
            all(sharding),
            shard -> calls.shards().routes().forWrite(shard, false).otherNode(),
            shard -> calls.ready(pin, shard, deadline));
    var token = new SnapshotToken(pin, sharding, nodes, 0);
    boolean holds = sharding.shards() > 1;
    try {
      IntFunction<PinStep> take =
          shard ->
              new PinStep.Take(
                  sharding.wasSplit() ? sharding.arcOf(shard) : Arc.ALL, holds, readers);
      Set<Long> committed = onAll(token, take, deadline);
      if (holds) {
        var _ = onAll(token, _ -> new PinStep.Confirm(committed), deadline);
      }
      return token;
    } catch (InterruptedException | RuntimeException e) {
      end(token, readers);
      throw e;
    }
  }

  public QueryResult.Page page(
      SnapshotToken token, int part, Query.Scan query, DispatchContext context) {
    return calls.page(
        token.nodes().get(part), token.pin(), token.shardOf(part), query, context.deadline());
  }

  /// Releases a snapshot's pins in the background, unless others still read them. A pin that this
  /// does not reach expires later.
  public void end(SnapshotToken token) {
    end(token, List.of(token.reader()));
  }

  private void end(SnapshotToken token, List<String> readers) {
    Thread.startVirtualThread(() -> {
      try {
        var _ =
            onAll(token, _ -> new PinStep.Drop(readers), calls.shards().time().after(DROP_WITHIN));
      } catch (Failure | InterruptedException _) {
        // The pins end by themselves.
      }
    });
  }

  private Set<Long> onAll(SnapshotToken token, IntFunction<PinStep> step, Deadline deadline)
      throws InterruptedException {
    FanOut.Task<Integer, List<Long>> ask =
        part ->
            calls.step(
                token.nodes().get(part),
                token.pin(),
                token.shardOf(part),
                step.apply(part),
                deadline);
    return FanOut.run(all(token.sharding()), part -> otherNode(token, part), ask).stream()
        .flatMap(List::stream)
        .collect(Collectors.toSet());
  }

  /// Returns the node that has pinned the snapshot's n-th shard, or empty if that is this node.
  public Optional<String> otherNode(SnapshotToken token, int part) {
    return Optional.of(token.nodes().get(part)).filter(node -> !node.equals(calls.shards().self()));
  }

  private static List<Integer> all(Sharding sharding) {
    return IntStream.range(0, sharding.shards()).boxed().toList();
  }
}
