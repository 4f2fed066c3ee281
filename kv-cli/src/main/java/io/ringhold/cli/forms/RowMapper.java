package io.ringhold.cli.forms;

import static java.util.Objects.requireNonNullElse;

import io.ringhold.cli.csv.Cell;
import io.ringhold.cli.records.MalformedException;
import io.ringhold.cli.records.RecordForm;
import io.ringhold.cli.records.RecordForm.Parsed;
import io.ringhold.tooling.console.Utf8;
import io.ringhold.tooling.json.Json;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Turns a CSV row or JSON object with any field names into a record, by `--key` and `--value`.
final class RowMapper {
  private static final Set<String> TIMES = Set.of("ttl", "ttl_ms", "expires_at", "expires_at_ms");
  private static final Pattern LIKE_AN_EXPIRY =
      Pattern.compile("(?i:expir|valid.?until|time.?to.?live|^exp$|(^|[^a-z])p?ttl)|[a-z]T(tl|TL)");

  private final boolean isAskedFor;
  private final KeyTemplate key;
  private final @Nullable String value;
  private final Notices notices;
  private final LossOptions losses;

  RowMapper(
      @Nullable KeyTemplate key, @Nullable String value, LossOptions losses, Notices notices) {
    this.losses = losses;
    isAskedFor = key != null || value != null;
    this.key = key == null ? KeyTemplate.of("key") : key;
    this.value = value;
    this.notices = notices;
  }

  boolean isAskedFor() {
    return isAskedFor;
  }

  List<String> keyColumns() {
    return key.columns();
  }

  boolean fitsRecords() {
    return key.usesOnlyKey() && value == null;
  }

  Parsed renamed(Parsed record) throws MalformedException {
    return isAskedFor
        ? new Parsed(key.fill(_ -> record.key()), record.value(), record.expiresAt())
        : record;
  }

  /// Whether a column becomes a field of the stored JSON value. With `--value` none does. If the
  /// key is made from the column `key` alone, that column and `expires_at_ms` do not.
  boolean isMember(String name) {
    return value == null && !isExpiry(name) && !(key.usesOnlyKey() && name.equalsIgnoreCase("key"));
  }

  private boolean isExpiry(String name) {
    return key.usesOnlyKey() && name.equalsIgnoreCase("expires_at_ms");
  }

  /// @param names all column names, including those of empty cells, which `row` lacks
  /// @param bytes returns a column's raw bytes by its name, without conversion to a JSON type
  Parsed parse(long line, Collection<String> names, Json.Struct row, KeyTemplate.Columns bytes)
      throws MalformedException {
    byte[] made =
        key.fill(column -> {
          Json part = MemberPaths.find(row, column);
          if (part instanceof Json.Struct(var inner) && !inner.isEmpty()) {
            throw new MalformedException(
                "%s is an object, so there is no key; name one of its members in --key, such as %s"
                    .formatted(
                        Names.quoted(column),
                        Names.quoted(column + "." + inner.keySet().iterator().next())));
          }
          if (part instanceof Json.Struct
              || part instanceof Json.Array
              || part instanceof Json.Null) {
            String name = requireNonNullElse(Names.find(names, column), column);
            throw new MalformedException(
                Names.quoted(name) + " is not a text or a number, so there is no key");
          }
          if (part instanceof Json.Numeral(var literal)
              && (literal.endsWith(".0") || literal.contains("E+"))) {
            notices.add(
                "rounded",
                "line %d has %s in its key, as written; a spreadsheet may have changed this number"
                    .formatted(line, Names.quoted(literal)));
          }
          return column(column, "--key", names, row, bytes);
        });
    if (value != null) {
      requireNoLostExpiry(value, row);
    }
    Json.Struct members = Json.sorted();
    Json.Struct time = Json.object();
    row.members()
        .forEach((name, member) -> {
          if (TIMES.contains(name) && isMember(name)) {
            notices.add(
                name
                    + " sets no time to live in rows of your own; only expires_at_ms beside key does");
          }
          if (isMember(name)) {
            members.with(name, member);
          } else if (isExpiry(name) && !(member instanceof Json.Null)) {
            time.with(
                "expires_at_ms",
                member instanceof Json.Text(var cell) ? Cell.member(cell) : member);
          }
        });
    return new Parsed(
        made,
        value == null
            ? Utf8.bytes(members.toString())
            : column(value, "--value", names, row, bytes),
        RecordForm.expiry(time, Instant.EPOCH));
  }

  private static byte[] column(
      String path,
      String option,
      Collection<String> names,
      Json.Struct row,
      KeyTemplate.Columns bytes)
      throws MalformedException {
    if (Names.find(names, path) instanceof String name) {
      return bytes.get(name);
    }
    if (MemberPaths.find(row, path) instanceof Json nested) {
      return RecordForm.stored(nested);
    }
    throw new MalformedException(
        Names.missing(names, path, option) + MemberPaths.adviceOnRows(row));
  }

  /// Refuses a member that looks like an expiry, if `--value` would drop it.
  private void requireNoLostExpiry(String value, Json.Struct row) throws MalformedException {
    for (var member : row.members().entrySet()) {
      String name = member.getKey();
      if (LIKE_AN_EXPIRY.matcher(name).find()
          && !(member.getValue() instanceof Json.Null)
          && !isExpiry(name)
          && !losses.drops(name)
          && !name.equalsIgnoreCase(value)
          && key.columns().stream().noneMatch(name::equalsIgnoreCase)) {
        throw new MalformedException(
            "--value would drop %s, so the value would never expire; give --drop '%s' if that is meant, or write records with key, value and ttl or expires_at_ms"
                .formatted(Names.quoted(name), name));
      }
    }
  }
}
