package io.ringhold.txn;

import java.util.List;

/// Turns shard replies into the next [TxnAction]s, without I/O. It can safely be dropped at any
/// time.
public sealed interface TxnStateMachine permits Coordinator, TxnResolver {
  List<TxnAction> start();

  /// Once for each command that it has sent.
  List<TxnAction> on(TxnLogCommand sent, TxnReply reply);
}
