package io.ringhold.available;

/// Says whether a keyspace is replicated by Raft or by leaderless quorums. It is chosen once.
public enum Mode {
  STRONG,
  AVAILABLE
}
