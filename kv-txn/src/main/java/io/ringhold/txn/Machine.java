package io.ringhold.txn;

import java.util.List;

/// Turns replies into the next commands. The shell may drop one at any moment, and nothing is lost.
public sealed interface Machine permits Coordinator, Resolver {
  List<Action> start();

  /// Once for each command that it has sent.
  List<Action> on(Command sent, Reply reply);
}
