package io.ringhold.available;

import io.ringhold.bytes.Bytes;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Fetches what one other replica has, round after round, by descending where the Merkle trees
/// differ. After a round this replica has everything that the other had when the round began.
final class AntiEntropyPull {
  /// The most requests in flight. One at a time would cost a round trip for each differing leaf.
  private static final int REQUESTS_AT_ONCE = 32;

  /// The limit on the bytes in flight, because the requests of clients share the connection.
  private static final long BYTES_AT_ONCE = 256 << 10;

  /// After a repair round has skipped a key for lack of disk space, the next round waits for this
  /// many calls of [#step], or until the key fits, because it would fetch the same values again.
  private static final int STEPS_WITHOUT_ROOM = 60;

  private record Skipped(Bytes key, Siblings siblings) {}

  /// @param theirs the hash that the peer has given for the node in this round
  /// @param from in a leaf, the first key that is still to compare
  private record Difference(int node, long theirs, Bytes from) {}

  private final ReplicaSetClient group;
  private final Actor peer;
  private final ReplicaData contents;
  private final Deque<Difference> differences = new ArrayDeque<>();
  private int awaited;

  /// The estimated size of the next request for keys plus its reply, from the largest recent ones.
  private long pageBytes = BYTES_AT_ONCE;

  /// The last key that this round skipped for lack of disk space. If set, the round is incomplete.
  private @Nullable Skipped skipped;

  private int stepsToWait;
  private boolean hasFailed;
  private boolean isStopped;
  private Reply.@Nullable Status begun;
  private Reply.@Nullable Status completed;
  private boolean hasNewRound;

  AntiEntropyPull(ReplicaSetClient group, Actor peer, ReplicaData contents) {
    this.group = group;
    this.peer = peer;
    this.contents = contents;
  }

  /// Returns the peer's status from the start of the last complete repair round, or null if none.
  Reply.@Nullable Status completed() {
    return completed;
  }

  boolean hasNewRound() {
    return hasNewRound;
  }

  void forgetRound() {
    hasNewRound = false;
  }

  /// Begins a repair round if none runs, or else retries failed requests. Replies drive the rest.
  void step() {
    hasFailed = false;
    if (awaited == 0 && differences.isEmpty()) {
      if (stepsToWait > 0
          && skipped instanceof Skipped(var key, var siblings)
          && !group.peers().hasRoomFor(key, siblings)) {
        stepsToWait--;
      } else {
        ask(new Request.GetStatus(), this::begin);
      }
    } else {
      goOn();
    }
  }

  /// Ignores all further replies, because data from an old epoch must not be merged.
  void stop() {
    isStopped = true;
  }

  private void ask(Request request, Consumer<Reply> then) {
    awaited++;
    group.ask(
        peer,
        request,
        reply -> {
          awaited--;
          if (!isStopped) {
            then.accept(reply);
          }
        });
  }

  private void begin(Reply reply) {
    if (reply instanceof Reply.Status status) {
      begun = status;
      skipped = null;
      pageBytes = BYTES_AT_ONCE;
      descend(0, status.root());
      goOn();
    }
  }

  private void askForDifferences() {
    long atOnce = Math.clamp(BYTES_AT_ONCE / pageBytes, 1, REQUESTS_AT_ONCE);
    while (!hasFailed && awaited < atOnce && differences.poll() instanceof Difference next) {
      // Under load trees differ by the writes that are on their way, which may have come by now.
      if (contents.tree().hash(next.node()) == next.theirs()) {
        continue;
      }
      int leaf = contents.tree().leafAt(next.node());
      if (leaf < 0) {
        ask(new Request.GetHashes(next.node()), reply -> receive(next, reply));
      } else if (contents.prefetch(leaf, () -> prefetched(next, leaf))) {
        awaited++;
      } else {
        askForPage(next, leaf);
      }
    }
  }

  private void prefetched(Difference difference, int leaf) {
    awaited--;
    if (!isStopped) {
      askForPage(difference, leaf);
    }
  }

  private void askForPage(Difference difference, int leaf) {
    Request request = contents.askForPage(leaf, difference.from());
    ask(
        request,
        reply -> {
          if (reply instanceof Reply.Page) {
            pageBytes = Math.max(pageBytes - pageBytes / 8, request.bytes() + reply.bytes());
          }
          receive(difference, reply);
        });
  }

  private void receive(Difference asked, Reply reply) {
    if (reply instanceof Reply.Hashes(var theirs)) {
      contents.tree().forEachDiffering(asked.node(), theirs, this::descend);
    } else if (reply instanceof Reply.Page(var keys, var next)) {
      keys.forEach(this::mergeIfRoom);
      if (next != null) {
        differences.push(new Difference(asked.node(), asked.theirs(), next));
      }
    } else {
      differences.push(asked);
      hasFailed = true;
    }
    goOn();
  }

  private void mergeIfRoom(Bytes key, Siblings theirs) {
    if (group.peers().hasRoomFor(key, theirs)) {
      contents.merge(key, theirs);
    } else {
      skipped = new Skipped(key, theirs);
      stepsToWait = STEPS_WITHOUT_ROOM;
    }
  }

  private void goOn() {
    askForDifferences();
    if (awaited == 0 && differences.isEmpty() && skipped == null) {
      completed = begun;
      hasNewRound = true;
    }
  }

  private void descend(int node, long theirs) {
    differences.push(new Difference(node, theirs, Bytes.EMPTY));
  }
}
