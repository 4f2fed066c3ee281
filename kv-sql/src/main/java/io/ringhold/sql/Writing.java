package io.ringhold.sql;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.ringhold.bytes.Bytes;
import io.ringhold.json.JsonText;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Gatherers;

/// Runs INSERT, UPSERT, UPDATE and DELETE. A row is changed only if it still has the version that
/// was read. Otherwise it is read again, so no update is lost.
record Writing(Store store, Cursor cursor, Budget budget, MissingMembers missing) {

  private static final Bytes EMPTY_OBJECT = Bytes.utf8("{}");

  Step insert(Statement.Insert insert) throws InterruptedException {
    var constants = new Row(List.of(), budget);
    Map<Bytes, Store.Change> changes = new LinkedHashMap<>();
    long bytes = 0;
    for (Map<Expr, Expr> row : insert.rows()) {
      Bytes key = key(constants.compute(requireNonNull(row.get(Expr.Column.KEY))));
      Store.Change change =
          assigned(
              new Store.Entry(
                  key, EMPTY_OBJECT, insert.replaces() ? Store.Change.ANY : Store.Change.ABSENT, 0),
              row,
              constants);
      if (changes.put(key, change) != null) {
        throw SqlException.invalid("key %s is in two rows".formatted(Explanation.literal(key)));
      }
      bytes += bytes(change);
      Budget.requireRoom(changes.size(), bytes);
    }
    for (List<Store.Change> some :
        changes.values().stream().gather(Gatherers.windowFixed(store.changesAtOnce())).toList()) {
      List<Store.Change> refused = store.write(some);
      if (!refused.isEmpty()) {
        throw new SqlException(
            SqlException.Reason.KEY_EXISTS,
            "key %s exists already. UPSERT replaces its value"
                .formatted(Explanation.literal(refused.getFirst().key())));
      }
    }
    return new Step(List.of(), List.of(), changes.size(), null);
  }

  private static Bytes key(Value value) {
    if (value instanceof Value.Text || Value.ofKey(value.asKey()).equals(value)) {
      return value.asKey();
    }
    throw SqlException.invalid("a key must be a text, or an integer from -2^48 to 2^62");
  }

  Step update(Statement.Update update) throws InterruptedException {
    return change(update.where(), row -> assigned(row.entry(), update.assignments(), row));
  }

  Step delete(Statement.Delete delete) throws InterruptedException {
    return change(
        delete.where(), row -> new Store.Change(row.entry().key(), null, 0, row.entry().version()));
  }

  private Step change(Expr where, Function<Row, Store.Change> change) throws InterruptedException {
    var reader = new Reader(store, where, false, cursor.position(), budget, missing);
    long changed = 0;
    for (var some = next(reader, change); !some.isEmpty(); some = next(reader, change)) {
      changed += some.size();
      for (Store.Change conflict : store.write(some)) {
        if (!retry(conflict.key(), where, change)) {
          changed--;
        }
      }
    }
    return new Step(
        List.of(), List.of(), changed, reader.isAtEnd() ? null : reader.cursor(0, List.of()));
  }

  private List<Store.Change> next(Reader reader, Function<Row, Store.Change> change)
      throws InterruptedException {
    List<Store.Change> changes = new ArrayList<>();
    long bytes = 0;
    while (changes.size() < store.changesAtOnce()
        && bytes < Budget.PAGE_BYTES
        && reader.next() instanceof Row row) {
      changes.add(change.apply(row));
      bytes += bytes(changes.getLast());
    }
    return changes;
  }

  private static long bytes(Store.Change change) {
    return requireNonNullElse(change.value(), Bytes.EMPTY).length();
  }

  /// @return false if the row is gone or no longer matches
  private boolean retry(Bytes key, Expr where, Function<Row, Store.Change> change)
      throws InterruptedException {
    while (true) {
      Optional<Store.Change> again =
          store.get(key).stream()
              .findFirst()
              .map(entry -> new Row(entry, budget))
              .filter(row -> row.compute(where).isTrue())
              .map(change);
      if (again.isEmpty() || store.write(List.of(again.get())).isEmpty()) {
        return again.isPresent();
      }
    }
  }

  private static Store.Change assigned(Store.Entry old, Map<Expr, Expr> assignments, Row row) {
    Bytes value = old.value();
    long expiresAtMs = old.expiresAtMs();
    for (var assignment : assignments.entrySet()) {
      Value next = row.compute(assignment.getValue());
      if (assignment.getKey() instanceof Expr.Member(var path)) {
        value =
            Budget.requireSmall(
                with(
                        JsonText.tryParse(value).orElseThrow(() -> noObject(old.key())),
                        path,
                        next.json(),
                        old.key())
                    .bytes());
      } else if (assignment.getKey() == Expr.Column.EXPIRES_AT) {
        expiresAtMs = expiry(next);
      } else if (assignment.getKey() == Expr.Column.VALUE) {
        if (next instanceof Value.Null) {
          throw SqlException.invalid(
              "the value of key %s cannot be NULL. Put a text in single quotes: 'text'"
                  .formatted(Explanation.literal(old.key())));
        }
        value = next.bytes();
      }
    }
    return new Store.Change(old.key(), value, expiresAtMs, old.version());
  }

  private static long expiry(Value value) {
    return switch (value) {
      case Value.Null _ -> 0;
      // A smaller number is probably seconds or a duration, and would delete the key.
      case Value.Int(var ms) when ms >= 1_000_000_000_000L -> ms;
      default ->
          throw SqlException.invalid(
              "expires_at must be NULL or milliseconds since 1970, such as NOW() + 60000");
    };
  }

  private static JsonText with(JsonText object, List<String> path, JsonText value, Bytes key) {
    if (path.isEmpty()) {
      return value;
    }
    if (object.kind() != JsonText.Kind.OBJECT) {
      throw noObject(key);
    }
    Map<String, JsonText> members = object.members();
    String name = Row.spelling(members, path.getFirst());
    members.put(
        name,
        with(
            members.getOrDefault(name, JsonText.of(Map.of())),
            path.subList(1, path.size()),
            value,
            key));
    return JsonText.of(members);
  }

  private static SqlException noObject(Bytes key) {
    return SqlException.invalid(
        "key %s has no JSON object in which the member could be set. Set the column value instead"
            .formatted(Explanation.literal(key)));
  }
}
