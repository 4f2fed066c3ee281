package io.ringhold.available;

import io.ringhold.bytes.Bytes;
import java.util.LinkedHashSet;
import java.util.SequencedSet;

/// One node's replica of an AVAILABLE shard. It answers [Request]s and runs anti-entropy.
///
/// Whatever [#answer] and [#isSettled] return may leave the node only when all earlier writes to
/// the [ReplicaStore] are synced. That holds for reads, too: they could show a dot which a crash
/// would free for another write.
public final class Replica {
  private static final int TICKETS_MAX = 4096;
  private static final int SIBLINGS_MAX = 1000;
  private static final long KEY_BYTES_MAX = 3 << 20;
  private static final Refusal TOO_LARGE =
      new Refusal(
          Refusal.Kind.LIMIT_EXCEEDED,
          "a key holds at most %d siblings or elements, and %d bytes"
              .formatted(SIBLINGS_MAX, KEY_BYTES_MAX),
          "read the key and write with its context, or use more keys");

  /// The most bytes that a key restored from a backup may hold, so that it fits one RPC message.
  private static final long RESTORED_KEY_BYTES_MAX = 15 << 20;

  private static final Refusal TOO_LARGE_TO_RESTORE =
      new Refusal(
          Refusal.Kind.LIMIT_EXCEEDED,
          "a restored key holds at most %d bytes".formatted(RESTORED_KEY_BYTES_MAX),
          "divide its values among more keys");
  private static final Refusal OUT_OF_RANGE =
      new Refusal(
          Refusal.Kind.LIMIT_EXCEEDED,
          "a counter holds a number from -2^63 to 2^63 - 1",
          "count in larger units, or use more keys");

  private final Actor self;
  private final ReplicaData contents;
  private final SequencedSet<Long> tickets = new LinkedHashSet<>();
  private long nextTicket;
  private ReplicaSetClient group;
  private AntiEntropy antiEntropy;

  /// Opens the replica, and reads all its keys to build the Merkle tree for anti-entropy.
  ///
  /// @param store has never belonged to another actor
  /// @param treeDepth the tree has 16 to this power leaves; the same for all replicas, for ever
  /// @param firstTicket random, so that no ticket from before a restart is valid
  public Replica(
      Actor self,
      ConflictPolicy policy,
      ReplicaSet set,
      ReplicaTransport peers,
      ReplicaStore store,
      int treeDepth,
      long firstTicket) {
    this.self = self;
    contents = new ReplicaData(self, policy, store, treeDepth);
    nextTicket = firstTicket;
    group = new ReplicaSetClient(policy, withMember(self, set), peers);
    antiEntropy = new AntiEntropy(self, group, contents);
  }

  public Reply answer(long epoch, Request request) {
    // Spend the ticket first, so that only one copy of a request can be told "not applied".
    if (request instanceof Request.Issue issue && !tickets.remove(issue.ticket())) {
      return new Reply.Unknown();
    }
    if (epoch != group.set().epoch()) {
      return new Reply.WrongEpoch(group.set().epoch());
    }
    return switch (request) {
      case Request.Reserve _ -> reserve();
      case Request.Issue issue -> issue(issue);
      case Request.Merge(var key, var siblings) -> {
        contents.merge(key, siblings);
        yield new Reply.Merged();
      }
      case Request.Get(var key) -> new Reply.State(contents.get(key));
      case Request.GetDigest(var key) -> {
        var siblings = contents.get(key);
        yield new Reply.Digest(siblings.digest(key), siblings.vector());
      }
      case Request.GetStatus _ -> contents.status();
      case Request.GetHashes(int node) -> new Reply.Hashes(contents.tree().children(node));
      case Request.GetPage page -> contents.page(page);
      case Request.GetRange range -> contents.range(range);
      case Request.GetChanges(var after, var from) -> contents.changes(after, from);
      case Request.GetKeys(var keys) -> contents.page(keys, (_, _) -> true);
    };
  }

  /// Begins an anti-entropy round with each peer with which none runs, and collects some
  /// tombstones. A round has only a few requests in flight, so delaying their replies throttles it.
  public void runAntiEntropy() {
    antiEntropy.step();
  }

  /// Whether an anti-entropy round with each peer has completed since this last returned true.
  public boolean takeRound() {
    return antiEntropy.takeRound();
  }

  /// Whether the replica has yet to pull from every peer since it was opened. Until then it may
  /// lack some of its own writes, because its disk may have been restored from an older copy.
  public boolean isCatchingUp() {
    return contents.isCatchingUp();
  }

  public boolean hasValue(Bytes key) {
    return contents.get(key).live().findAny().isPresent();
  }

  /// Whether `theirs` has a live value of the key whose write this replica has never seen.
  public boolean lacksValueOf(Bytes key, Siblings theirs) {
    VersionVector known = contents.get(key).vector();
    return theirs.live().anyMatch(value -> !known.covers(value.dot()));
  }

  /// Returns the Merkle tree's root hash, which is equal on replicas with the same writes.
  public long digest() {
    return contents.tree().root();
  }

  /// Stops anti-entropy, so that the replies to its pending requests are ignored.
  public void stop() {
    antiEntropy.stop();
  }

  /// Whether every member has all writes of earlier epochs, so that a membership change can finish.
  public boolean isSettled() {
    return antiEntropy.isSettled();
  }

  /// Switches to `set` if its epoch is newer. Persist it first, so that a restart cannot undo this.
  public void adopt(ReplicaSet set) {
    if (set.epoch() > group.set().epoch()) {
      group = new ReplicaSetClient(group.policy(), withMember(self, set), group.peers());
      antiEntropy.stop();
      antiEntropy = new AntiEntropy(self, group, contents);
    }
  }

  private Reply reserve() {
    if (tickets.size() == TICKETS_MAX) {
      tickets.removeFirst();
    }
    tickets.add(++nextTicket);
    return new Reply.Ticket(nextTicket, isCatchingUp());
  }

  private Reply issue(Request.Issue issue) {
    var before = contents.get(issue.key());
    if (issue.change() instanceof Change.Increment(long by)
        && (by < 0) != (before.count() + by < before.count())) {
      return new Reply.Refused(OUT_OF_RANGE);
    }
    var after =
        group
            .policy()
            .apply(before, issue.change(), contents.nextDot(issue.nowMs()), issue.nowMs());
    if (issue.change() instanceof Change.Restore) {
      if (after.bytes() > RESTORED_KEY_BYTES_MAX) {
        return new Reply.Refused(TOO_LARGE_TO_RESTORE);
      }
    } else if (growsBeyondLimits(before, after)) {
      return new Reply.Refused(TOO_LARGE);
    }
    contents.replace(issue.key(), before, after);
    return new Reply.State(after);
  }

  /// Whether a write raises a key's number of values, or its size, to above the respective limit.
  private static boolean growsBeyondLimits(Siblings before, Siblings after) {
    return after.live().count() > Math.max(SIBLINGS_MAX, before.live().count())
        || after.bytes() > Math.max(KEY_BYTES_MAX, before.bytes());
  }

  private static ReplicaSet withMember(Actor self, ReplicaSet set) {
    if (!set.members().contains(self)) {
      throw new IllegalArgumentException(self + " has retired: its replica must be deleted");
    }
    return set;
  }
}
