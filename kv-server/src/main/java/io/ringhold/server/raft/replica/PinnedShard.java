package io.ringhold.server.raft.replica;

import io.ringhold.bytes.KeyRange;
import io.ringhold.ring.Arc;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.failure.Failure;
import io.ringhold.server.shard.Command;
import io.ringhold.server.shard.Query;
import io.ringhold.server.shard.QueryResult;
import io.ringhold.server.shard.ReadLevel;
import io.ringhold.server.shard.Refusal;
import io.ringhold.server.shard.ShardMachine;
import io.ringhold.server.shard.ShardView;
import io.ringhold.server.shard.StorageKeys;
import io.ringhold.server.time.Deadline;
import io.ringhold.txn.Attempt;
import io.ringhold.txn.TxnRow;
import io.ringhold.txn.TxnWrite;
import io.ringhold.txn.TxnWriteResult;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// A pinned read view of one shard, as its part of a consistent snapshot across shards (ADR 37).
public final class PinnedShard implements AutoCloseable {
  private final Replica replica;
  private final Arc arc;
  private final ShardView view;
  private final Hold hold;

  /// The latest that the real time can have been at the pinned log entry, if nodes' clocks differ.
  private final long latestMs;

  /// The transactions under way in the pinned state. [#confirm] clears them to free their values.
  private volatile Open open;

  private record Open(List<TxnRow.Intent> intents, Set<Attempt> unsettled) {
    static final Open NONE = new Open(List.of(), Set.of());
  }

  /// Identifies one snapshot among those that pause a shard's writes.
  private static final class Hold {
    final long sinceNanos = System.nanoTime();
  }

  private PinnedShard(Replica replica, Arc arc, ShardView view, Open open, Hold hold) {
    this.replica = replica;
    this.arc = arc;
    this.view = view;
    this.open = open;
    this.hold = hold;
    this.latestMs = replica.machine().latestMs();
  }

  /// Prepares for a snapshot with an empty write, which proves leadership and lets values expire.
  /// Then it waits until the shard's writers have had their share of the time.
  public static void ready(Replica replica, Deadline deadline) throws InterruptedException {
    var _ = Errors.written(replica.write(Command.Write.NOTHING, deadline));
    replica.commitQueue().awaitRest();
  }

  /// Pins a read view. With `holds`, writes pause until [#confirm], [#release] or a short timeout.
  public static PinnedShard take(Replica replica, Arc arc, boolean holds)
      throws InterruptedException {
    ShardMachine machine = replica.machine();
    Hold hold = holds ? pauseWrites(replica) : new Hold();
    PinnedShard pinned;
    synchronized (machine) {
      Open open =
          machine.ask(
              shard -> new Open(shard.intents(KeyRange.all()).toList(), shard.unsettled()),
              Open.NONE);
      pinned = new PinnedShard(replica, arc, machine.view(KeyRange.all()), open, hold);
    }
    try {
      pinned.requireWhole();
      return pinned;
    } catch (Failure why) {
      pinned.close();
      throw why;
    }
  }

  private static Hold pauseWrites(Replica replica) throws InterruptedException {
    var hold = new Hold();
    replica.commitQueue().hold(hold, longestPause(replica));
    // The entry that was in flight until now may have granted a short lease.
    replica.commitQueue().shortenHold(hold, longestPause(replica));
    return hold;
  }

  private static Duration longestPause(Replica replica) {
    // The shard's time stands still between entries, but its leases run out all the same.
    long idleMs = Duration.ofNanos(System.nanoTime() - replica.appliedAtNanos()).toMillis();
    long leaseEndsInMs = replica.machine().nextLeaseEndMs() - replica.appliedAtMs() - idleMs;
    return replica.snapshotPause().get(leaseEndsInMs);
  }

  /// Takes a read view of the keys with one hash, without pausing writes. It fails with `LOCKED` if
  /// one has a transaction's pending write, as only another shard may know whether that committed.
  public static PinnedShard takeHash(Replica replica, long hash) throws InterruptedException {
    PinnedShard pinned = take(replica, new Arc(hash, hash + 1), false);
    if (pinned.open.intents().stream()
        .anyMatch(intent -> intent.write() != null && StorageKeys.hash(intent.key()) == hash)) {
      pinned.close();
      throw Errors.refused(Refusal.locked(replica.shard()));
    }
    pinned.open = Open.NONE;
    return pinned;
  }

  /// Fails if the shard no longer owns the hash range, or if a value locked by a transaction is
  /// past its expiry. It expires only after that transaction, which the snapshot may not include.
  private void requireWhole() {
    replica.requireOwner(arc);
    long nowMs = view.snapshot().position().timestampMs();
    if (open.intents().stream()
        .anyMatch(intent ->
            intent.expiresAtMs() <= nowMs && arc.contains(StorageKeys.hash(intent.key())))) {
      throw Errors.refused(Refusal.locked(replica.shard()));
    }
  }

  /// Returns hashed ids of transactions committed here whose writes may be pending in other shards.
  public List<Long> committed() {
    return open.unsettled().stream().map(PinnedShard::fingerprint).toList();
  }

  private static long fingerprint(Attempt attempt) {
    return attempt.call() + attempt.number(); // the first is random
  }

  /// Fails if the shard was written since this view was taken, and resumes its writes either way.
  /// Only that check makes a snapshot consistent across shards; the pause just helps it to pass.
  ///
  /// @param committed all shards' [#committed] lists. Their pending writes join this view
  public void confirm(Set<Long> committed, Deadline deadline) throws InterruptedException {
    try {
      requireUnchanged(deadline);
    } finally {
      release();
      replica.snapshotPause().needed(Duration.ofNanos(System.nanoTime() - hold.sinceNanos));
    }
    for (TxnRow.Intent intent : open.intents()) {
      if (intent.write() instanceof TxnWrite write
          && committed.contains(fingerprint(intent.attempt()))) {
        replica.awaitState(() -> !isStaged(intent), deadline);
        view.amend(
            write,
            written(intent).orElseThrow(() -> Errors.refused(Refusal.locked(replica.shard()))));
      }
    }
    open = Open.NONE;
  }

  private void requireUnchanged(Deadline deadline) throws InterruptedException {
    if (replica.reader().awaitFresh(new ReadLevel.Linearizable(), deadline)
        instanceof Refusal refusal) {
      throw Errors.refused(refusal);
    }
    replica.requireOwner(arc);
    if (replica.lastVersion() != view.snapshot().sequence()
        || replica.appliedAtMs() != view.snapshot().position().timestampMs()) {
      throw Errors.overloaded(
          "the shards could not be held still at one moment: shard %d was written meanwhile. Nothing was read; try again"
              .formatted(replica.shard()));
    }
  }

  /// Whether this transaction intent still exists. It can vanish without a write on this shard: in
  /// a split, or when its transaction is too old to be remembered.
  private boolean isStaged(TxnRow.Intent intent) {
    var key = new KeyRange(intent.key(), intent.key().next());
    return replica.machine().ask(shard -> shard.intents(key).anyMatch(intent::equals), false);
  }

  private Optional<TxnWriteResult> written(TxnRow.Intent intent) {
    return replica
        .machine()
        .ask(
            shard -> Optional.ofNullable(shard.writtenBy(intent.attempt(), intent.key())),
            Optional.empty());
  }

  /// Reads a page. Fails with `CLOCKS_DIFFER` if one of its values may already have expired in the
  /// pinned state, which is in doubt when the nodes' clocks differ.
  public QueryResult.Page page(Query.Scan query) {
    QueryResult.Page page = view.page(query);
    if (page.expiresAtMs() <= latestMs) {
      long doubtMs = latestMs - view.snapshot().position().timestampMs();
      throw Errors.refused(Refusal.clocksDiffer(replica.shard(), doubtMs));
    }
    return page;
  }

  public ShardView view() {
    return view;
  }

  public void release() {
    replica.commitQueue().release(hold);
  }

  @Override
  public void close() {
    release();
    view.close();
  }
}
