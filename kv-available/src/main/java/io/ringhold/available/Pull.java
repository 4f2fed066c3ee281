package io.ringhold.available;

import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/// Fetches what one other replica has, round after round, by descending where the Merkle trees
/// differ. After a round this replica has everything that the other had when the round began.
final class Pull {
  /// @param from in a leaf, the first key that is still to compare
  private record Difference(int node, Blob from) {}

  private enum State {
    READY,
    ASKING,
    STOPPED
  }

  private final Group group;
  private final Actor peer;
  private final Contents contents;
  private final Deque<Difference> differences = new ArrayDeque<>();
  private State state = State.READY;
  private Reply.@Nullable Status begun;
  private Reply.@Nullable Status completed;
  private boolean hasNewRound;

  Pull(Group group, Actor peer, Contents contents) {
    this.group = group;
    this.peer = peer;
    this.contents = contents;
  }

  /// What the peer said at the beginning of the last complete round.
  Reply.@Nullable Status completed() {
    return completed;
  }

  boolean hasNewRound() {
    return hasNewRound;
  }

  void forgetRound() {
    hasNewRound = false;
  }

  /// Begins a round, or repeats the request that has failed. Each reply leads to the next request.
  void step() {
    if (state == State.READY) {
      state = State.ASKING;
      group.ask(peer, nextRequest(), this::receive);
    }
  }

  /// A page of an old epoch is as dangerous as a request of one.
  void stop() {
    state = State.STOPPED;
  }

  private Request nextRequest() {
    if (!(differences.peek() instanceof Difference(int node, var from))) {
      return new Request.GetStatus();
    }
    int leaf = contents.tree().leafAt(node);
    return leaf < 0 ? new Request.GetHashes(node) : contents.askForPage(leaf, from);
  }

  private void receive(Reply reply) {
    if (state == State.STOPPED) {
      return;
    }
    state = State.READY;
    if (reply instanceof Reply.Status status) {
      begun = status;
      if (status.root() != contents.tree().root()) {
        descend(0);
      }
    } else if (reply instanceof Reply.Hashes(var theirs)) {
      contents.tree().differing(differences.pop().node(), theirs).forEach(this::descend);
    } else if (reply instanceof Reply.Page(var keys, var next)) {
      keys.forEach(contents::merge);
      int node = differences.pop().node();
      if (next != null) {
        differences.push(new Difference(node, next));
      }
    } else {
      return;
    }
    if (differences.isEmpty()) {
      completed = begun;
      hasNewRound = true;
    } else {
      step();
    }
  }

  private void descend(int node) {
    differences.push(new Difference(node, Blob.EMPTY));
  }
}
