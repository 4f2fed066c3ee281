package io.ringhold.cli.access;

import io.ringhold.cli.options.RangeOption;
import io.ringhold.client.Access.Grant;
import io.ringhold.client.Access.Permission;
import io.ringhold.tooling.console.Failure;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The arguments of `kv role grant` and `revoke`: role, permissions, keyspace and key range.
final class GrantOptions {
  @Parameters(index = "0", paramLabel = "ROLE", description = "The role.")
  private String role = "";

  @Parameters(
      index = "1",
      arity = "1",
      paramLabel = "PERMISSION,...",
      hideParamSyntax = true,
      split = ",",
      description = {
        "read, write: for keys. A delete, or a put with a condition, needs both, because its answer",
        "tells whether the key exists. observe: see how the cluster is. admin: everything.",
        "audit: permits nothing, but logs each read and write of the keys."
      })
  private List<String> permissions = List.of();

  @Option(
      names = "--keyspace",
      paramLabel = "NAME",
      description = "The keyspace; '*' means all of them (default: default).")
  private @Nullable String keyspace;

  @Mixin private final RangeOption range = new RangeOption();

  String role() {
    return role;
  }

  List<Grant> grants() {
    List<Grant> grants = new ArrayList<>();
    for (String name : permissions) {
      Permission permission = permission(name);
      boolean forKeys = permission != Permission.OBSERVE && permission != Permission.ADMIN;
      if (!forKeys && (keyspace != null || !range.isAll())) {
        throw Failure.usage(name + " is for the whole cluster, not for a keyspace or its keys");
      }
      grants.add(
          forKeys
              ? new Grant(permission, keyspace == null ? "default" : keyspace, range.range())
              : Grant.of(permission));
    }
    return grants;
  }

  private static Permission permission(String name) {
    return switch (name.toLowerCase(Locale.ROOT)) {
      case "read" -> Permission.READ;
      case "write" -> Permission.WRITE;
      case "audit" -> Permission.AUDIT;
      case "observe" -> Permission.OBSERVE;
      case "admin" -> Permission.ADMIN;
      default ->
          throw Failure.usage(
              "'" + name + "' is no permission; there are read, write, audit, observe and admin");
    };
  }
}
