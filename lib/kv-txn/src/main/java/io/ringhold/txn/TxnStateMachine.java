package io.ringhold.txn;

import java.util.List;

/// Turns shard replies into the next [TxnAction]s, without I/O. It is safe to drop at any time.
public sealed interface TxnStateMachine permits Coordinator, TxnResolver {
  List<TxnAction> start();

  /// Takes the reply to a command of this machine, once per command, and returns what to do next.
  List<TxnAction> on(TxnLogCommand sent, TxnReply reply);
}
