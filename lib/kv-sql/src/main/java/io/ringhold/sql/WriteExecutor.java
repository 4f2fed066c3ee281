package io.ringhold.sql;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.ringhold.bytes.Bytes;
import io.ringhold.json.JsonText;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Gatherers;

/// Runs INSERT, UPSERT, UPDATE and DELETE by computing the write for each row.
record WriteExecutor(SqlStore store, Cursor cursor, CallBudget budget, MistakeDetector mistakes) {

  private static final Bytes EMPTY_OBJECT = Bytes.utf8("{}");

  CallResult insert(Statement.Insert insert) throws InterruptedException {
    var constants = new Row(List.of(), budget);
    Map<Bytes, SqlStore.Change> changes = new LinkedHashMap<>();
    long bytes = 0;
    for (Map<Expr, Expr> row : insert.rows()) {
      Bytes key = key(constants.compute(requireNonNull(row.get(Expr.Column.KEY))));
      SqlStore.Change change =
          assigned(
              new SqlStore.Entry(
                  key,
                  EMPTY_OBJECT,
                  insert.replaces() ? SqlStore.Change.ANY : SqlStore.Change.ABSENT,
                  0),
              row,
              constants);
      if (changes.put(key, change) != null) {
        throw SqlException.invalid("key %s is in two rows".formatted(Explanation.literal(key)));
      }
      bytes += requireNonNullElse(change.value(), Bytes.EMPTY).length();
      CallBudget.requireRoom(changes.size(), bytes);
    }
    return put(List.copyOf(changes.values()));
  }

  private CallResult put(List<SqlStore.Change> changes) throws InterruptedException {
    long bytes = changes.stream().mapToLong(SqlStore.Change::bytes).sum();
    Optional<NonAtomicReason> why =
        NonAtomicReason.of(changes.size(), bytes, store.hasTransactions());
    if (why.isEmpty()) {
      requireNew(store.writeAtomically(changes));
      return CallResult.atomic(changes.size());
    }
    for (List<SqlStore.Change> some :
        changes.stream().gather(Gatherers.windowFixed(store.changesAtOnce())).toList()) {
      requireNew(store.write(some).stream().findFirst());
    }
    return CallResult.lastOfRowByRow(changes.size(), why.get());
  }

  private static void requireNew(Optional<SqlStore.Change> refused) {
    if (refused.isPresent()) {
      throw new SqlException(
          SqlException.Reason.KEY_EXISTS,
          "key %s exists already. UPSERT replaces its value"
              .formatted(Explanation.literal(refused.get().key())));
    }
  }

  private static Bytes key(Value value) {
    if (value instanceof Value.Text || Value.ofKey(value.asKey()).equals(value)) {
      return value.asKey();
    }
    throw SqlException.invalid("a key must be a text, or an integer from -2^48 to 2^62");
  }

  CallResult update(Statement.Update update) throws InterruptedException {
    return change(update.where(), row -> assigned(row.entry(), update.assignments(), row));
  }

  CallResult delete(Statement.Delete delete) throws InterruptedException {
    return change(
        delete.where(),
        row -> new SqlStore.Change(row.entry().key(), null, 0, row.entry().version(), false));
  }

  private CallResult change(Expr where, Function<Row, SqlStore.Change> change)
      throws InterruptedException {
    return new UpdateDeleteExecutor(store, budget, mistakes, where, change).run(cursor);
  }

  private SqlStore.Change assigned(SqlStore.Entry old, Map<Expr, Expr> assignments, Row row) {
    Bytes value = old.value();
    long expiresAtMs = old.expiresAtMs();
    for (var assignment : assignments.entrySet()) {
      Value next = row.compute(assignment.getValue());
      if (assignment.getKey() instanceof Expr.Member(var path)) {
        JsonText object =
            JsonText.tryParse(value).orElseThrow(() -> noObject(old.key(), List.of()));
        value = CallBudget.requireSmall(with(object, path, 0, next.json(), old.key()).bytes());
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
    requireReadable(new SqlStore.Entry(old.key(), value, 0, 0), assignments.keySet());
    boolean keepsExpiry = expiresAtMs != 0 && expiresAtMs == old.expiresAtMs();
    return new SqlStore.Change(old.key(), value, expiresAtMs, old.version(), keepsExpiry);
  }

  /// Throws if the members that were set have made the JSON too deep or too wide to be read again.
  private void requireReadable(SqlStore.Entry entry, Set<Expr> targets) {
    var written = new Row(entry, budget);
    for (Expr target : targets) {
      if (target instanceof Expr.Member) {
        var _ = written.compute(target);
      }
    }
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

  /// Returns `object`, which is at the first `depth` names of `path`, with `value` at the path's
  /// end.
  private static JsonText with(
      JsonText object, List<String> path, int depth, JsonText value, Bytes key) {
    if (depth == path.size()) {
      return value;
    }
    // A member that is null counts as missing, here as in every expression.
    if (object.kind() != JsonText.Kind.OBJECT
        && !(depth > 0 && object.kind() == JsonText.Kind.NULL)) {
      throw noObject(key, path.subList(0, depth));
    }
    Map<String, JsonText> members = object.members();
    String name = Row.spelling(members, path.get(depth));
    members.put(
        name, with(members.getOrDefault(name, JsonText.of(null)), path, depth + 1, value, key));
    return JsonText.of(members);
  }

  private static SqlException noObject(Bytes key, List<String> parent) {
    return SqlException.invalid(
        parent.isEmpty()
            ? "key %s has no JSON object in which the member could be set. Set the column value instead"
                .formatted(Explanation.literal(key))
            : "the member %s of key %s is no JSON object, so nothing can be set within it. Set it to JSON('{}') first"
                .formatted(String.join(".", parent), Explanation.literal(key)));
  }
}
