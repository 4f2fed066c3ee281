package io.ringhold.txn;

/// Says whether the intents of an attempt are applied, with their commit time, or discarded.
public sealed interface IntentResolution {
  record Committed(long timeMs) implements IntentResolution {}

  record Aborted() implements IntentResolution {}
}
