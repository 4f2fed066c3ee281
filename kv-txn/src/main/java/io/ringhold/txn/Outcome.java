package io.ringhold.txn;

/// How one call of a transaction ends.
public sealed interface Outcome {
  record Answered(Answer answer) implements Outcome {}

  /// This call has applied nothing, and never will.
  record NotApplied(Reason reason) implements Outcome {}

  /// This call may have been applied, or may be later.
  record Unknown(Reason reason) implements Outcome {}
}
