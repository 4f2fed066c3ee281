package io.ringhold.sql;

import static java.util.Objects.requireNonNullElse;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import net.sf.jsqlparser.expression.Expression;
import net.sf.jsqlparser.expression.LongValue;
import net.sf.jsqlparser.expression.SignedExpression;
import net.sf.jsqlparser.expression.operators.relational.ParenthesedExpressionList;
import net.sf.jsqlparser.schema.Column;
import net.sf.jsqlparser.statement.select.Limit;
import net.sf.jsqlparser.statement.select.OrderByElement;
import net.sf.jsqlparser.statement.select.PlainSelect;
import net.sf.jsqlparser.statement.select.SelectItem;
import org.jspecify.annotations.Nullable;

/// Translates a SELECT from JSqlParser's tree, resolving its aliases, positions and grouping.
final class SelectParser {
  /// A result column.
  ///
  /// @param isNamed whether ORDER BY can use the title, as it can an alias
  /// @param translation translates the column anew for each place that uses it
  private record Item(String title, boolean isNamed, Supplier<Expr> translation) {}

  private final ExpressionTranslator expressions;
  private final Names names;
  private final PlainSelect select;
  private final List<Item> items = new ArrayList<>();

  SelectParser(ExpressionTranslator expressions, Names names, PlainSelect select) {
    this.expressions = expressions;
    this.names = names;
    this.select = select;
  }

  Statement.Select parse(String keyspace) {
    select.getSelectItems().forEach(this::add);
    List<String> titles = items.stream().map(Item::title).toList();
    List<Supplier<Expr>> groupBy = groupBy();
    List<Aggregate> aggregates = new ArrayList<>();
    expressions.allowAggregates(aggregates, groupBy.size());
    List<Expr> columns = items.stream().map(item -> item.translation().get()).toList();
    items.stream()
        .filter(Item::isNamed)
        .forEach(item -> names.addAlias(item.title(), item.translation()));
    expressions.forbidAggregates();
    Expr where = condition(select.getWhere(), Names.Scope.ROW);
    List<Expr> by = groupBy.stream().map(Supplier::get).toList();
    expressions.allowAggregates(aggregates, by.size());
    Expr having = condition(select.getHaving(), Names.Scope.RESULT);
    List<Statement.Order> order =
        requireNonNullElse(select.getOrderByElements(), List.<OrderByElement>of()).stream()
            .map(one -> new Statement.Order(orderBy(one.getExpression(), columns), !one.isAsc()))
            .toList();
    if (by.isEmpty() && aggregates.isEmpty() && select.getHaving() == null) {
      return new Statement.Select(keyspace, titles, columns, where, null, order, limit());
    }
    return new Statement.Select(
        keyspace,
        titles,
        ofGroup(columns, by),
        where,
        new Statement.Grouping(by, aggregates, ofGroup(having, by)),
        order.stream()
            .map(one -> new Statement.Order(ofGroup(one.by(), by), one.descending()))
            .toList(),
        limit());
  }

  private Expr condition(@Nullable Expression clause, Names.Scope scope) {
    return clause == null ? Expr.TRUE : expressions.condition(clause, scope);
  }

  private void add(SelectItem<?> item) {
    if (item.toString().equals("*")) {
      Expr.Column.STAR.forEach(column -> items.add(new Item(column.title(), true, () -> column)));
      return;
    }
    // JSqlParser takes an unknown operator, as in `a GLOB (b)`, for an alias with a list of
    // columns.
    if (item.getAlias() != null && item.getAlias().getAliasColumns() != null) {
      throw ExpressionTranslator.unsupported(item);
    }
    String alias = item.getAliasName();
    String title =
        alias != null && alias.startsWith("'")
            ? Tokenizer.unquoted(alias)
            : ExpressionTranslator.plain(alias == null ? item : alias);
    items.add(
        new Item(
            title,
            alias != null,
            () -> expressions.of(item.getExpression(), Names.Scope.SELECTED)));
  }

  private List<Supplier<Expr>> groupBy() {
    if (select.getGroupBy() == null) {
      return select.getDistinct() == null
          ? List.of()
          : items.stream().map(Item::translation).toList();
    }
    if (select.getDistinct() != null) {
      throw SqlException.invalid("use either DISTINCT or GROUP BY");
    }
    List<Supplier<Expr>> by = new ArrayList<>();
    for (Expression one : select.getGroupBy().getGroupByExpressionList()) {
      by.add(
          position(one)
              .map(index -> items.get(index).translation())
              .orElse(() -> expressions.of(one, Names.Scope.RESULT)));
    }
    return by;
  }

  /// A name that stands alone here means a result column, even if a member has that name too.
  private Expr orderBy(Expression term, List<Expr> columns) {
    return position(term)
        .or(() -> named(term))
        .map(columns::get)
        .orElseGet(() -> expressions.of(term, Names.Scope.RESULT));
  }

  private Optional<Integer> named(Expression term) {
    List<String> path =
        withoutParentheses(term) instanceof Column name
            ? ExpressionTranslator.path(name)
            : List.of();
    return IntStream.range(0, path.size() == 1 ? items.size() : 0)
        .filter(
            i -> items.get(i).isNamed() && items.get(i).title().equalsIgnoreCase(path.getFirst()))
        .boxed()
        .findFirst();
  }

  /// Returns the index of the result column that a term names by its number, if it is a number.
  private Optional<Integer> position(Expression term) {
    Expression inner = withoutParentheses(term);
    boolean isNegative = false;
    while (inner instanceof SignedExpression signed) {
      isNegative ^= signed.getSign() == '-';
      inner = withoutParentheses(signed.getExpression());
    }
    if (!(inner instanceof LongValue)) {
      return Optional.empty();
    }
    if (!isNegative
        && Value.ofNumber(inner.toString()) instanceof Value.Int(var number)
        && number >= 1
        && number <= items.size()) {
      return Optional.of((int) number - 1);
    }
    throw SqlException.invalid("there is no column number " + term);
  }

  private static Expression withoutParentheses(Expression expression) {
    return expression instanceof ParenthesedExpressionList<?> list && list.size() == 1
        ? withoutParentheses(list.getFirst())
        : expression;
  }

  private static List<Expr> ofGroup(List<Expr> expressions, List<Expr> by) {
    return expressions.stream().map(one -> ofGroup(one, by)).toList();
  }

  private static Expr ofGroup(Expr expression, List<Expr> by) {
    if (by.contains(expression)) {
      return new Expr.OfGroup(by.indexOf(expression));
    }
    return switch (expression) {
      case Expr.Constant _, Expr.OfGroup _ -> expression;
      case Expr.Binary(var operator, var left, var right) ->
          new Expr.Binary(operator, ofGroup(left, by), ofGroup(right, by));
      case Expr.Like(var text, var pattern, var escape) ->
          new Expr.Like(ofGroup(text, by), ofGroup(pattern, by), escape);
      case Expr.Call(var function, var arguments) ->
          new Expr.Call(function, ofGroup(arguments, by));
      case Expr.Column.KEY_BYTES ->
          new Expr.Call(Expr.Function.AS_KEY, ofGroup(Expr.Column.KEY, by));
      case Expr.Column _, Expr.Member _ ->
          throw SqlException.invalid(
              "each column must be in GROUP BY with the same spelling, or inside COUNT, SUM, AVG, MIN or MAX. If you mean a result column that is named like a member or a built-in column, give it another name");
    };
  }

  private long limit() {
    Limit limit = select.getLimit();
    if (limit == null) {
      return Long.MAX_VALUE;
    }
    if (limit.toString().strip().matches("LIMIT \\??\\d+")
        && expressions.of(limit.getRowCount(), Names.Scope.ROW)
            instanceof Expr.Constant(Value.Int(var rows))
        && rows >= 0) {
      return rows;
    }
    throw SqlException.invalid("LIMIT takes one whole number");
  }
}
