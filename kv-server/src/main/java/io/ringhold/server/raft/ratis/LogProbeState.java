package io.ringhold.server.raft.ratis;

import org.jspecify.annotations.Nullable;

/// A leader's search for the last entry that it has in common with one follower. It lasts from a
/// mismatch until the follower confirms a new entry.
final class LogProbeState {
  private record Mismatch(long nextIndex, long matchIndex) {}

  private volatile @Nullable Mismatch last;

  /// Notes a follower's rejection of an append, with the index that it asks for next and the one
  /// that it has confirmed. Returns whether either differs from the previous rejection.
  boolean noteMismatch(long nextIndex, long matchIndex) {
    var mismatch = new Mismatch(nextIndex, matchIndex);
    boolean hasMoved = !mismatch.equals(last);
    last = mismatch;
    return hasMoved;
  }

  boolean isActive(long matchIndex) {
    return last instanceof Mismatch mismatch && mismatch.matchIndex() == matchIndex;
  }
}
