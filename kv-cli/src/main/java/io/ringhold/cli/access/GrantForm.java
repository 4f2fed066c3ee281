package io.ringhold.cli.access;

import io.ringhold.cli.records.RecordForm;
import io.ringhold.client.Access.Grant;
import io.ringhold.client.Access.Role;
import io.ringhold.client.ScanRange;
import io.ringhold.tooling.console.Utf8;
import io.ringhold.tooling.json.Json;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/// Formats the permissions of a role as text and as JSON.
final class GrantForm {
  private GrantForm() {}

  /// Formats grants as text, such as `read order:* in shop; observe`.
  static String text(List<Grant> grants) {
    return grants.isEmpty()
        ? "nothing"
        : grants.stream().map(GrantForm::text).collect(Collectors.joining("; "));
  }

  private static String text(Grant grant) {
    return grant.keyspace().isEmpty()
        ? permission(grant)
        : "%s %s in %s".formatted(permission(grant), keys(grant.keys()), grant.keyspace());
  }

  private static String permission(Grant grant) {
    return grant.permission().name().toLowerCase(Locale.ROOT);
  }

  private static String keys(ScanRange keys) {
    String from = Utf8.visible(keys.from());
    if (Arrays.equals(keys.to(), ScanRange.prefix(keys.from()).to())) {
      return from + "*";
    }
    String to = keys.to().length == 0 ? "the end" : Utf8.visible(keys.to());
    return "%s to %s".formatted(from.isEmpty() ? "the first key" : from, to);
  }

  static Json json(Role role) {
    return Json.object()
        .with("role", role.name())
        .with("grants", Json.array(role.grants(), GrantForm::json));
  }

  private static Json json(Grant grant) {
    Json.Struct json = Json.object().with("permission", permission(grant));
    if (grant.keyspace().isEmpty()) {
      return json;
    }
    json.with("keyspace", grant.keyspace());
    RecordForm.with(json, "from", grant.keys().from());
    return RecordForm.with(json, "to", grant.keys().to());
  }

  static boolean isSame(Grant left, Grant right) {
    return left.permission() == right.permission()
        && left.keyspace().equals(right.keyspace())
        && Arrays.equals(left.keys().from(), right.keys().from())
        && Arrays.equals(left.keys().to(), right.keys().to());
  }
}
