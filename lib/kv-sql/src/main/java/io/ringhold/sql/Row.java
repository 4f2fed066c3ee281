package io.ringhold.sql;

import io.ringhold.bytes.Bytes;
import io.ringhold.json.JsonText;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Evaluates SQL expressions against one stored entry, or one group of a GROUP BY.
final class Row {
  private final SqlStore.@Nullable Entry entry;
  private final List<Value> group;
  private final CallBudget budget;
  private final List<Mistake> doubts = new ArrayList<>();
  private @Nullable Map<String, JsonText> members;

  Row(SqlStore.Entry entry, CallBudget budget) {
    this.entry = entry;
    this.group = List.of();
    this.budget = budget;
  }

  Row(List<Value> group, CallBudget budget) {
    this.entry = null;
    this.group = group;
    this.budget = budget;
  }

  SqlStore.Entry entry() {
    if (entry == null) {
      throw SqlException.invalid("VALUES cannot use columns. Put a text in single quotes: 'text'");
    }
    return entry;
  }

  /// Returns the mistakes on which a value that was computed for this row may depend.
  List<Mistake> doubts() {
    return doubts;
  }

  List<Value> compute(List<Expr> expressions) {
    List<Value> values = new ArrayList<>();
    long bytes = 0;
    for (Expr expression : expressions) {
      values.add(compute(expression));
      bytes += CallBudget.bytes(values.getLast());
      CallBudget.requireRoom(1, bytes);
    }
    return values;
  }

  Value compute(Expr expression) {
    budget.checkTime();
    return switch (expression) {
      case Expr.Constant(var value) -> value;
      case Expr.Column column -> column(column);
      case Expr.Member(var path) ->
          member(path) instanceof JsonText found ? Value.of(found) : new Value.Null();
      case Expr.Binary binary -> binary(binary);
      case Expr.Like like -> like(like);
      case Expr.Call(var function, var arguments) -> call(function, arguments);
      case Expr.OfGroup(var index) -> group.get(index);
    };
  }

  private Value binary(Expr.Binary binary) {
    Value left = compute(binary.left());
    Value right = compute(binary.right());
    if (!binary.operator().isComparison()
        || left instanceof Value.Null
        || right instanceof Value.Null) {
      return binary.operator().apply(left, right);
    }
    Value result =
        binary
            .operator()
            .apply(comparable(binary.left(), left, right), comparable(binary.right(), right, left));
    if (result instanceof Value.Null) {
      doubts.add(Mistake.MixedTypes.in(binary));
    }
    return result;
  }

  /// The column `value` is a text whatever it holds. Against an array or object it counts as JSON.
  private static Value comparable(Expr operand, Value value, Value other) {
    return operand == Expr.Column.VALUE && other instanceof Value.Json
        ? JsonText.tryParse(value.bytes()).map(Value::of).orElse(value)
        : value;
  }

  private Value like(Expr.Like like) {
    Value text = compute(like.text());
    Value pattern = compute(like.pattern());
    if (text instanceof Value.Null || pattern instanceof Value.Null) {
      return new Value.Null();
    }
    var written = new LikePattern(pattern.bytes(), like.escape());
    written.requireShort();
    boolean matches = written.matches(text.bytes());
    if (like.escape().length() == 0
        && written.hasAnyCharacter()
        && matches != LikePattern.withLiteralUnderscores(pattern.bytes()).matches(text.bytes())) {
      doubts.add(new Mistake.Wildcard(like.pattern()));
    }
    return Value.of(matches);
  }

  private Value column(Expr.Column column) {
    return switch (column) {
      case KEY -> Value.ofKey(entry().key());
      case KEY_BYTES -> new Value.Text(entry().key());
      case VALUE -> new Value.Text(entry().value());
      case VERSION -> new Value.Int(entry().version());
      case EXPIRES_AT ->
          entry().expiresAtMs() == 0 ? new Value.Null() : new Value.Int(entry().expiresAtMs());
    };
  }

  /// Whether the row has the member, even as `null`. False if its JSON is too large to inspect.
  boolean has(Expr.Member member) {
    try {
      return member(member.path()) != null;
    } catch (JsonText.InvalidException _) {
      return false;
    }
  }

  /// Whether the JSON value has a member named like this built-in column, and so hidden by it. A
  /// member `key` that only repeats the row's key does not count.
  boolean hasMemberHiddenBy(Expr.Column column) {
    try {
      return mayHaveName(column.title())
          && member(List.of(column.title())) instanceof JsonText found
          && !(column == Expr.Column.KEY && repeatsKey(found));
    } catch (JsonText.InvalidException _) {
      return containsInQuotes(column.title()); // The JSON is too large to tell for sure.
    }
  }

  private boolean repeatsKey(JsonText member) {
    Bytes text =
        member.kind() == JsonText.Kind.STRING ? Bytes.utf8(member.string()) : member.bytes();
    return text.equals(Value.ofKey(entry().key()).bytes());
  }

  /// Whether the raw value has the name, or an escape that may spell it. It saves parsing the JSON.
  private boolean mayHaveName(String lowerCaseName) {
    byte[] value = entry().value().array();
    for (int at = 0; at + 4 < value.length; at++) {
      // The escapes of ASCII letters are those from 0041 to 007a.
      if (value[at] == '\\'
          && value[at + 1] == 'u'
          && value[at + 2] == '0'
          && value[at + 3] == '0'
          && value[at + 4] >= '4'
          && value[at + 4] <= '7') {
        return true;
      }
    }
    return containsInQuotes(lowerCaseName);
  }

  /// Whether the raw value has the name in double quotes, ignoring case.
  private boolean containsInQuotes(String lowerCaseName) {
    byte[] value = entry().value().array();
    int length = lowerCaseName.length();
    for (int at = 0; at + length + 1 < value.length; at++) {
      if (value[at] == '"' && value[at + length + 1] == '"') {
        int same = 0;
        while (same < length
            && Character.toLowerCase((char) value[at + 1 + same]) == lowerCaseName.charAt(same)) {
          same++;
        }
        if (same == length) {
          return true;
        }
      }
    }
    return false;
  }

  private @Nullable JsonText member(List<String> path) {
    if (members == null) {
      members = JsonText.membersOf(entry().value());
    }
    JsonText found = members.get(spelling(members, path.getFirst()));
    for (int i = 1; found != null && i < path.size(); i++) {
      Map<String, JsonText> inner = found.members();
      found = inner.get(spelling(inner, path.get(i)));
    }
    return found;
  }

  /// Returns `name` as `members` spells it: an exact match, else one ignoring case, else `name`.
  static String spelling(Map<String, JsonText> members, String name) {
    return members.containsKey(name)
        ? name
        : members.keySet().stream().filter(name::equalsIgnoreCase).findFirst().orElse(name);
  }

  private Value call(Expr.Function function, List<Expr> arguments) {
    Expr first = arguments.getFirst();
    return switch (function) {
      case AND -> decidedBy(false, arguments);
      case OR -> decidedBy(true, arguments);
      case NOT -> unlessNull(first, value -> Value.of(!value.isTrue()));
      case IS_NULL -> Value.of(compute(first) instanceof Value.Null);
      case COALESCE ->
          arguments.stream()
              .map(this::compute)
              .filter(value -> !(value instanceof Value.Null))
              .findFirst()
              .orElse(new Value.Null());
      case LENGTH ->
          unlessNull(
              first,
              value ->
                  new Value.Int(
                      value.bytes().text() instanceof String text
                          ? text.codePointCount(0, text.length())
                          : value.bytes().length()));
      case LOWER -> ofText(first, text -> text.toLowerCase(Locale.ROOT));
      case UPPER -> ofText(first, text -> text.toUpperCase(Locale.ROOT));
      case JSON -> unlessNull(first, value -> Value.of(JsonText.parse(value.bytes())));
      case TYPE -> Value.of(type(compute(first)));
      case OPTIONAL -> compute(first);
      case AS_KEY -> new Value.Text(compute(first).asKey());
    };
  }

  private static String type(Value value) {
    return switch (value) {
      case Value.Null _ -> "null";
      case Value.Bool _ -> "boolean";
      case Value.Int _, Value.Decimal _ -> "number";
      case Value.Text _ -> "text";
      case Value.Json(var json) -> json.kind() == JsonText.Kind.ARRAY ? "array" : "object";
    };
  }

  /// Evaluates OR if `deciding` is true, else AND. An operand equal to it decides, despite NULLs,
  /// and so the doubts about the operands before it do not matter.
  private Value decidedBy(boolean deciding, List<Expr> operands) {
    Value result = Value.of(!deciding);
    int doubtsBefore = doubts.size();
    for (Expr operand : operands) {
      int doubtsOfOthers = doubts.size();
      Value value = compute(operand);
      if (value instanceof Value.Null) {
        result = value;
      } else if (value.isTrue() == deciding) {
        doubts.subList(doubtsBefore, doubtsOfOthers).clear();
        return Value.of(deciding);
      }
    }
    return result;
  }

  private Value ofText(Expr argument, UnaryOperator<String> function) {
    return unlessNull(
        argument,
        value ->
            value.bytes().text() instanceof String text ? Value.of(function.apply(text)) : value);
  }

  private Value unlessNull(Expr argument, UnaryOperator<Value> function) {
    Value value = compute(argument);
    return value instanceof Value.Null ? value : function.apply(value);
  }
}
