package io.ringhold.available;

/// How a keyspace is replicated. It is chosen once.
public enum Mode {
  STRONG,
  AVAILABLE
}
