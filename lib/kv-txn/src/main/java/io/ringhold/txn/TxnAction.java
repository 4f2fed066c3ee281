package io.ringhold.txn;

/// A side effect that a [TxnStateMachine] asks of its shell, the server code that runs it.
public sealed interface TxnAction {
  /// To the shard of the command's first target key.
  record Send(TxnLogCommand command) implements TxnAction {}

  /// The same after a short pause, in which keys can become free and routes be renewed.
  record SendLater(TxnLogCommand command) implements TxnAction {}

  /// Beside the machine that asks, and beyond its end.
  record Run(TxnResolver resolver) implements TxnAction {}

  /// The coordinator's last word, for the client.
  record Report(TxnOutcome outcome) implements TxnAction {}
}
