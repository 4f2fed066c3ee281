package io.ringhold.txn;

/// A side effect that a [TxnStateMachine] asks of its shell, the server code that runs it.
public sealed interface TxnAction {
  /// Sends a command to the shard that owns its first target key.
  record Send(TxnLogCommand command) implements TxnAction {}

  /// Sends a command after a short pause, in which locks can be released and routes refreshed.
  record SendLater(TxnLogCommand command) implements TxnAction {}

  /// Starts a resolver, which runs independently of the state machine and may outlive it.
  record Run(TxnResolver resolver) implements TxnAction {}

  /// Reports the outcome of the call to the client.
  record Report(TxnOutcome outcome) implements TxnAction {}
}
