package io.ringhold.cli.access;

import io.ringhold.cli.cluster.ChangeCommand;
import io.ringhold.client.Access;
import io.ringhold.client.KvAccess;
import io.ringhold.client.KvAdmin;
import io.ringhold.tooling.console.Console;

/// Base of the commands that change users or roles. Warns of nodes that may not know the change.
abstract class AccessChange extends ChangeCommand<Access.Change> {
  AccessChange(Console console) {
    super(console);
  }

  abstract Access.Change change(KvAccess access, long epoch);

  @Override
  protected final Access.Change make(KvAdmin admin, long epoch) {
    Access.Change change = change(admin.access(), epoch);
    if (!change.notTold().isEmpty()) {
      console.say(
          "kv: %s did not answer. They may go by the old users and roles until the other nodes can reach them"
              .formatted(String.join(", ", change.notTold())));
    }
    return change;
  }
}
