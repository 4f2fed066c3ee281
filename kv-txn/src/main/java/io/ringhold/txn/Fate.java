package io.ringhold.txn;

/// What becomes of the intents of an attempt.
public sealed interface Fate {
  record Committed(long timeMs) implements Fate {}

  record Aborted() implements Fate {}
}
