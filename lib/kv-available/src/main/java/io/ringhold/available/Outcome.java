package io.ringhold.available;

/// The result of a quorum read or write, as the [QuorumCoordinator] reports it to the client.
public sealed interface Outcome {
  /// @param siblings the key's values, also after a write, because the new context covers them all
  record Done(Siblings siblings) implements Outcome {}

  /// Nothing was changed, and nothing will be.
  record NotApplied(Refusal refusal) implements Outcome {}

  /// The write may have been applied, or may be later.
  record Indeterminate(String message) implements Outcome {}
}
