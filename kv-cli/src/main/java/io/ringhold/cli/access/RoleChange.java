package io.ringhold.cli.access;

import io.ringhold.client.Access;
import io.ringhold.client.Access.Grant;
import io.ringhold.client.Access.Role;
import io.ringhold.client.KvAccess;
import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.json.Json;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Mixin;

/// Base of `kv role grant` and `revoke`: reads a role, changes its grants and stores it.
abstract class RoleChange extends AccessChange {
  @Mixin private final GrantOptions options = new GrantOptions();

  private Role changed = new Role("", List.of());

  RoleChange(Console console) {
    super(console);
  }

  /// Returns all grants that the role has after the change.
  ///
  /// @param before the role as it is now; empty if it does not exist
  /// @param asked the command-line options that name the permissions to grant or to revoke
  abstract List<Grant> grants(Optional<Role> before, GrantOptions asked);

  @Override
  final Access.Change change(KvAccess access, long epoch) {
    Optional<Role> before = RoleCommand.role(access.list(), options.role());
    changed = new Role(options.role(), grants(before, options));
    return access.setRole(changed, epoch);
  }

  @Override
  protected final Json json(Access.Change made) {
    return GrantForm.json(changed);
  }

  @Override
  protected final String line(Access.Change made) {
    return "role %s may: %s".formatted(changed.name(), GrantForm.text(changed.grants()));
  }
}
