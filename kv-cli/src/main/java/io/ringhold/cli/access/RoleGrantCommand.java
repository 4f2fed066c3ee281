package io.ringhold.cli.access;

import io.ringhold.client.Access.Grant;
import io.ringhold.client.Access.Role;
import io.ringhold.tooling.console.Console;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;

@Command(
    name = "grant",
    header = "Lets a role do more. Creates the role if there is none.",
    description = "Example: kv role grant orders read,write --keyspace shop --prefix order:")
final class RoleGrantCommand extends RoleChange {
  RoleGrantCommand(Console console) {
    super(console);
  }

  @Override
  List<Grant> grants(Optional<Role> before, GrantOptions asked) {
    List<Grant> grants = new ArrayList<>();
    before.ifPresent(role -> grants.addAll(role.grants()));
    for (Grant more : asked.grants()) {
      if (grants.stream().noneMatch(grant -> GrantForm.isSame(grant, more))) {
        grants.add(more);
      }
    }
    return grants;
  }
}
