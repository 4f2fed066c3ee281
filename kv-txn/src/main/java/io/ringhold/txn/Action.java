package io.ringhold.txn;

/// What a [Machine] asks of its shell.
public sealed interface Action {
  /// To the shard of the command's first target key.
  record Send(Command command) implements Action {}

  /// The same after a short pause, in which keys can become free and routes be renewed.
  record SendLater(Command command) implements Action {}

  /// Beside the machine that asks, and beyond its end.
  record Run(Resolver resolver) implements Action {}

  /// The coordinator's last word, for the client.
  record Report(Outcome outcome) implements Action {}
}
