package io.ringhold.txn;

import java.util.List;

/// Turns shard replies into the next [TxnAction]s, without I/O. It is safe to drop at any time.
public sealed interface TxnStateMachine permits Coordinator, TxnResolver {
  List<TxnAction> start();

  /// Handles the reply to a command that this machine sent. Call it once for each command.
  List<TxnAction> on(TxnLogCommand sent, TxnReply reply);
}
