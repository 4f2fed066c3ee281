package io.ringhold.cli.access;

import io.ringhold.client.Access.Grant;
import io.ringhold.client.Access.Role;
import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.Failure;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;

@Command(
    name = "revoke",
    header = "Takes a permission away from a role.",
    description = {
      "Use the same options as for kv role grant. Example:",
      "kv role revoke orders read --keyspace shop --prefix order:"
    })
final class RoleRevokeCommand extends RoleChange {
  RoleRevokeCommand(Console console) {
    super(console);
  }

  @Override
  List<Grant> grants(Optional<Role> before, GrantOptions asked) {
    Role role = before.orElseThrow(() -> Failure.refused("there is no role " + asked.role()));
    List<Grant> grants = new ArrayList<>(role.grants());
    for (Grant less : asked.grants()) {
      if (!grants.removeIf(grant -> GrantForm.isSame(grant, less))) {
        throw Failure.refused(
            "role %s was not granted '%s'; it may: %s"
                .formatted(
                    role.name(), GrantForm.text(List.of(less)), GrantForm.text(role.grants())));
      }
    }
    return grants;
  }
}
