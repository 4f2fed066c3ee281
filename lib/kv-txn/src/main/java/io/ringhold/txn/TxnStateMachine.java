package io.ringhold.txn;

import java.util.List;

/// Turns shard replies into the next [Action]s, without I/O. It can safely be dropped at any time.
public sealed interface TxnStateMachine permits Coordinator, TxnResolver {
  List<Action> start();

  /// Once for each command that it has sent.
  List<Action> on(TxnLogCommand sent, TxnReply reply);
}
