package io.ringhold.sql;

import io.ringhold.bytes.Bytes;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;
import net.sf.jsqlparser.expression.BinaryExpression;
import net.sf.jsqlparser.expression.BooleanValue;
import net.sf.jsqlparser.expression.DoubleValue;
import net.sf.jsqlparser.expression.Expression;
import net.sf.jsqlparser.expression.Function;
import net.sf.jsqlparser.expression.HexValue;
import net.sf.jsqlparser.expression.JdbcParameter;
import net.sf.jsqlparser.expression.LongValue;
import net.sf.jsqlparser.expression.NotExpression;
import net.sf.jsqlparser.expression.NullValue;
import net.sf.jsqlparser.expression.SignedExpression;
import net.sf.jsqlparser.expression.StringValue;
import net.sf.jsqlparser.expression.operators.arithmetic.Concat;
import net.sf.jsqlparser.expression.operators.conditional.AndExpression;
import net.sf.jsqlparser.expression.operators.conditional.OrExpression;
import net.sf.jsqlparser.expression.operators.relational.Between;
import net.sf.jsqlparser.expression.operators.relational.InExpression;
import net.sf.jsqlparser.expression.operators.relational.IsNullExpression;
import net.sf.jsqlparser.expression.operators.relational.LikeExpression;
import net.sf.jsqlparser.expression.operators.relational.ParenthesedExpressionList;
import net.sf.jsqlparser.schema.Column;
import net.sf.jsqlparser.statement.select.AllColumns;
import org.jspecify.annotations.Nullable;

/// Translates the expressions of one statement from JSqlParser's classes into ours.
final class ExpressionTranslator {
  private static final int NODES_MAX = 10_000;
  private static final int DEPTH_MAX = 100;
  private static final int PATH_MAX = 8;

  private static final int BYTES_PER_NODE = 100;

  private static final Expr ZERO = new Expr.Constant(new Value.Int(0));
  private static final Set<Expr.Function> TESTS =
      Set.of(Expr.Function.AND, Expr.Function.OR, Expr.Function.NOT, Expr.Function.IS_NULL);

  private final long nowMs;
  private final List<Value> parameters;
  private final Names names;
  private Names.Scope scope = Names.Scope.ROW;
  private int nodes;
  private int depth;
  private int firstAggregate;
  private @Nullable List<Aggregate> aggregates;

  ExpressionTranslator(long nowMs, List<Value> parameters, Names names) {
    this.nowMs = nowMs;
    this.parameters = parameters;
    this.names = names;
  }

  /// Allows aggregates in the expressions translated next, and adds them to `collected`.
  /// `firstIndex` is the first aggregate's position among a group's columns.
  void allowAggregates(List<Aggregate> collected, int firstIndex) {
    aggregates = collected;
    firstAggregate = firstIndex;
  }

  void forbidAggregates() {
    aggregates = null;
  }

  List<Expr> ofAll(List<? extends Expression> all, Names.Scope within) {
    return all.stream().map(one -> of(one, within)).toList();
  }

  Expr of(Expression expression, Names.Scope within) {
    Names.Scope outer = scope;
    scope = within;
    Expr translated = of(expression);
    scope = outer;
    return translated;
  }

  /// Translates a condition. One that is not itself a test means `expression <> 0`. So a text is
  /// NULL there, and `NOT active` does not hold for the text `'true'`.
  Expr condition(Expression expression, Names.Scope within) {
    Expr translated = of(expression, within);
    boolean isTest =
        switch (translated) {
          case Expr.Like _, Expr.Constant(Value.Bool _) -> true;
          case Expr.Binary binary -> binary.operator().isComparison();
          case Expr.Call call -> TESTS.contains(call.function());
          default -> false;
        };
    return isTest ? translated : binary(Operator.UNEQUAL, translated, ZERO);
  }

  private Expr of(Expression expression) {
    if (++nodes > NODES_MAX || ++depth > DEPTH_MAX) {
      throw tooLarge();
    }
    Precedence.requireStandard(expression);
    Expr translated = translate(expression);
    // IN and aliases repeat an expression, so long texts count as many nodes.
    nodes +=
        switch (translated) {
          case Expr.Constant _ when expression instanceof Concat -> 0; // its parts have counted
          case Expr.Constant(Value.Json(var json)) -> json.bytes().length() / BYTES_PER_NODE;
          case Expr.Constant(Value.Text(var text)) -> text.length() / BYTES_PER_NODE;
          case Expr.Constant(Value.Decimal(var text)) -> text.length() / BYTES_PER_NODE;
          case Expr.Member(var path) ->
              path.stream().mapToInt(String::length).sum() / BYTES_PER_NODE;
          default -> 0;
        };
    depth--;
    return translated;
  }

  private Expr translate(Expression expression) {
    return switch (expression) {
      case NullValue _ -> new Expr.Constant(new Value.Null());
      case JdbcParameter place -> new Expr.Constant(parameters.get(place.getIndex() - 1));
      case BooleanValue flag -> new Expr.Constant(Value.of(flag.getValue()));
      case LongValue _, DoubleValue _ -> number("", expression);
      case SignedExpression signed
          when signed.getSign() == '-' && signed.getExpression() instanceof DoubleValue digits ->
          number("-", digits);
      case StringValue text -> new Expr.Constant(Value.of(Tokenizer.unquoted(text.toString())));
      case HexValue hex when hex.toString().strip().matches("[xX]'\\w*'") ->
          new Expr.Constant(
              new Value.Text(
                  Bytes.wrap(
                      HexFormat.of()
                          .parseHex(Tokenizer.unquoted(hex.toString().strip().substring(1))))));
      case Column column -> names.resolve(path(column), scope);
      case ParenthesedExpressionList<?> list when list.size() == 1 -> of(list.getFirst());
      case SignedExpression signed ->
          binary(
              signed.getSign() == '-' ? Operator.MINUS : Operator.PLUS,
              ZERO,
              of(signed.getExpression()));
      case NotExpression not -> negated(true, condition(not.getExpression(), scope));
      case IsNullExpression is ->
          negated(is.isNot(), new Expr.Call(Expr.Function.IS_NULL, of(is.getLeftExpression())));
      case AndExpression and -> logical(Expr.Function.AND, and);
      case OrExpression or -> logical(Expr.Function.OR, or);
      case Between between -> negated(between.isNot(), between(between));
      case InExpression in -> negated(in.isNot(), in(in));
      case LikeExpression like -> negated(like.isNot(), like(like));
      case BinaryExpression both ->
          binary(
              Operator.of(both.getStringExpression()).orElseThrow(() -> unsupported(both)), both);
      case Function function -> function(function);
      default -> throw unsupported(expression);
    };
  }

  private static Expr number(String sign, Expression digits) {
    String json = sign + digits.toString().replaceFirst("^0+(?=\\d)", "");
    return new Expr.Constant(Value.ofNumber(Arithmetic.requireShort(json)));
  }

  private Expr logical(Expr.Function function, BinaryExpression both) {
    return new Expr.Call(
        function,
        condition(both.getLeftExpression(), scope),
        condition(both.getRightExpression(), scope));
  }

  private Expr between(Between between) {
    Expression left = between.getLeftExpression();
    return new Expr.Call(
        Expr.Function.AND,
        binary(Operator.AT_LEAST, of(left), of(between.getBetweenExpressionStart())),
        binary(Operator.AT_MOST, of(left), of(between.getBetweenExpressionEnd())));
  }

  private Expr like(LikeExpression like) {
    Expr text = of(like.getLeftExpression());
    Expr pattern = of(like.getRightExpression());
    boolean comparesBytes =
        text == Expr.Column.KEY && pattern instanceof Expr.Constant(Value.Text _);
    return new Expr.Like(
        comparesBytes ? Expr.Column.KEY_BYTES : text,
        pattern,
        like.getEscape() == null ? Bytes.EMPTY : escape(like.getEscape().toString()));
  }

  private static Bytes escape(String literal) {
    if (literal.equals(Tokenizer.BACKSLASH)) {
      return Bytes.utf8("\\");
    }
    if (!literal.matches("'([^']|'')'")) {
      throw SqlException.invalid("ESCAPE takes one character, as in LIKE 'a!_%' ESCAPE '!'");
    }
    return Bytes.utf8(Tokenizer.unquoted(literal));
  }

  private Expr in(InExpression in) {
    return new Expr.Call(
        Expr.Function.OR,
        list(in.getRightExpression()).stream()
            .map(one -> binary(Operator.EQUAL, of(in.getLeftExpression()), of(one)))
            .toList());
  }

  private Expr binary(Operator operator, BinaryExpression both) {
    return binary(operator, of(both.getLeftExpression()), of(both.getRightExpression()));
  }

  /// Builds a binary expression, folding some constants and normalizing key tests for [KeyRanges].
  private Expr binary(Operator operator, Expr left, Expr right) {
    // A constant text is compared with the bytes of an integer key. Programs whose statements have
    // no parameters may rely on a joined text not being one.
    boolean joins = operator == Operator.CONCAT && !parameters.isEmpty();
    Operator mirrored = operator.mirrored();
    if (left instanceof Expr.Constant(var a)
        && right instanceof Expr.Constant(var b)
        && (a.isNumber() || joins)) {
      return new Expr.Constant(operator.apply(a, b));
    }
    if (left instanceof Expr.Constant && right == Expr.Column.KEY && mirrored != null) {
      return binary(mirrored, Expr.Column.KEY, left);
    }
    boolean comparesBytes =
        left == Expr.Column.KEY && right instanceof Expr.Constant(Value.Text _) && mirrored != null;
    return new Expr.Binary(operator, comparesBytes ? Expr.Column.KEY_BYTES : left, right);
  }

  private static Expr negated(boolean not, Expr expression) {
    return not ? new Expr.Call(Expr.Function.NOT, expression) : expression;
  }

  /// Returns the parts of a name between its dots.
  static List<String> path(Column column) {
    List<String> path =
        Stream.of(column.toString().split("\"\\.\"", -1)).map(ExpressionTranslator::plain).toList();
    if (path.size() > PATH_MAX) {
      throw tooLarge();
    }
    return path;
  }

  private Expr function(Function call) {
    List<? extends Expression> arguments =
        call.getParameters() == null ? List.of() : call.getParameters();
    if (!call.toString()
        .equals(
            new Function()
                .withName(call.getName())
                .withParameters(call.getParameters())
                .toString())) {
      throw unsupported(call);
    }
    String name = plain(call.getName()).toUpperCase(Locale.ROOT);
    if (name.equals("COALESCE") && !arguments.isEmpty()) {
      return new Expr.Call(Expr.Function.COALESCE, ofAll(arguments, scope));
    }
    return switch (name + "/" + arguments.size()) {
      case "NOW/0" -> new Expr.Constant(new Value.Int(nowMs));
      case "LENGTH/1", "LOWER/1", "UPPER/1", "JSON/1", "TYPE/1" ->
          new Expr.Call(Expr.Function.valueOf(name), ofAll(arguments, scope));
      case "OPTIONAL/1" -> optional(arguments.getFirst());
      case "COUNT/1", "SUM/1", "MIN/1", "MAX/1" ->
          aggregate(Aggregate.Kind.valueOf(name), arguments.getFirst());
      case "AVG/1" -> {
        Expr sum =
            binary(
                Operator.TIMES,
                aggregate(Aggregate.Kind.SUM, arguments.getFirst()),
                new Expr.Constant(new Value.Decimal("1.0")));
        yield binary(Operator.DIVIDE, sum, aggregate(Aggregate.Kind.COUNT, arguments.getFirst()));
      }
      default ->
          throw SqlException.invalid(
              "%s is not supported. There are NOW(), COALESCE(a, b, ...), and with one argument COUNT, SUM, AVG, MIN, MAX, LENGTH, LOWER, UPPER, JSON, TYPE and OPTIONAL"
                  .formatted(plain(call)));
    };
  }

  private Expr optional(Expression argument) {
    if (of(argument, onRow()) instanceof Expr.Member member) {
      return new Expr.Call(Expr.Function.OPTIONAL, member);
    }
    throw SqlException.invalid("OPTIONAL takes the name of a member, as in OPTIONAL(email)");
  }

  private Expr aggregate(Aggregate.Kind kind, Expression argument) {
    List<Aggregate> all = aggregates;
    if (all == null) {
      throw SqlException.invalid(
          "COUNT, SUM, AVG, MIN and MAX belong in SELECT, HAVING or ORDER BY, and cannot be nested");
    }
    aggregates = null;
    all.add(
        new Aggregate(
            kind,
            kind == Aggregate.Kind.COUNT && argument instanceof AllColumns
                ? Expr.TRUE
                : of(argument, onRow())));
    aggregates = all;
    return new Expr.OfGroup(firstAggregate + all.size() - 1);
  }

  /// Returns the scope for a part of the current expression that is computed on a stored row.
  private Names.Scope onRow() {
    return scope == Names.Scope.RESULT ? Names.Scope.ROW : scope;
  }

  static List<? extends Expression> list(Expression expression) {
    if (expression instanceof ParenthesedExpressionList<?> list && !list.isEmpty()) {
      return list;
    }
    throw SqlException.invalid("a list in parentheses is needed instead of " + plain(expression));
  }

  /// Returns the text of a parsed element without the quotes that [Tokenizer] added.
  static String plain(Object parsed) {
    return parsed.toString().replace("\"", "").replace(Tokenizer.DOT_IN_NAME, '.');
  }

  static SqlException unsupported(Object parsed) {
    return SqlException.invalid(plain(parsed) + " is not supported");
  }

  static SqlException tooLarge() {
    return SqlException.limit(
        "the expressions are too long or too deeply nested. Use IN instead of many ORs, or several statements");
  }
}
