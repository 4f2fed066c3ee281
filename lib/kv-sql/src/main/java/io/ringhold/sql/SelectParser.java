package io.ringhold.sql;

import static java.util.Objects.requireNonNullElse;

import java.util.ArrayList;
import java.util.List;
import net.sf.jsqlparser.expression.Expression;
import net.sf.jsqlparser.expression.LongValue;
import net.sf.jsqlparser.schema.Column;
import net.sf.jsqlparser.statement.select.Limit;
import net.sf.jsqlparser.statement.select.OrderByElement;
import net.sf.jsqlparser.statement.select.PlainSelect;
import net.sf.jsqlparser.statement.select.SelectItem;

/// Translates a SELECT from JSqlParser's tree, resolving its aliases, positions and grouping.
final class SelectParser {
  private final ExpressionTranslator expressions;
  private final PlainSelect select;
  private final List<String> titles = new ArrayList<>();
  private final List<Expression> items = new ArrayList<>();

  SelectParser(ExpressionTranslator expressions, PlainSelect select) {
    this.expressions = expressions;
    this.select = select;
  }

  Statement.Select parse(String keyspace) {
    select.getSelectItems().forEach(this::add);
    Expr where = select.getWhere() == null ? Expr.TRUE : expressions.of(select.getWhere());
    List<Expr> by = expressions.ofAll(groupBy());
    List<Aggregate> aggregates = expressions.allowAggregates(by.size());
    List<Expr> columns = expressions.ofAll(items);
    expressions.allowTitles(titles, items);
    Expr having = select.getHaving() == null ? Expr.TRUE : expressions.of(select.getHaving());
    List<Statement.Order> order =
        requireNonNullElse(select.getOrderByElements(), List.<OrderByElement>of()).stream()
            .map(one ->
                new Statement.Order(
                    one.getExpression() instanceof LongValue position
                        ? columns.get(index(position))
                        : expressions.of(one.getExpression()),
                    !one.isAsc()))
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

  private void add(SelectItem<?> item) {
    if (item.toString().equals("*")) {
      for (Expr.Column column : Expr.Column.STAR) {
        titles.add(column.title());
        items.add(new Column(column.title()));
      }
    } else {
      titles.add(ExpressionTranslator.plain(item.getAlias() == null ? item : item.getAliasName()));
      items.add(item.getExpression());
    }
  }

  private List<Expression> groupBy() {
    if (select.getGroupBy() == null) {
      return select.getDistinct() == null ? List.of() : items;
    }
    if (select.getDistinct() != null) {
      throw SqlException.invalid("use either DISTINCT or GROUP BY");
    }
    List<Expression> by = new ArrayList<>();
    for (Expression one : select.getGroupBy().getGroupByExpressionList()) {
      int item =
          one instanceof LongValue position
              ? index(position)
              : ExpressionTranslator.indexOf(titles, one);
      by.add(item < 0 ? one : items.get(item));
    }
    return by;
  }

  private int index(LongValue position) {
    if (Value.ofNumber(position.toString()) instanceof Value.Int(var number)
        && number >= 1
        && number <= items.size()) {
      return (int) number - 1;
    }
    throw SqlException.invalid("there is no column number " + position);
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
      case Expr.Column _, Expr.Member _ ->
          throw SqlException.invalid(
              "each column must be in GROUP BY with the same spelling, or inside COUNT, SUM, AVG, MIN or MAX");
    };
  }

  private long limit() {
    Limit limit = select.getLimit();
    if (limit == null) {
      return Long.MAX_VALUE;
    }
    if (limit.toString().strip().matches("LIMIT \\??\\d+")
        && expressions.of(limit.getRowCount()) instanceof Expr.Constant(Value.Int(var rows))
        && rows >= 0) {
      return rows;
    }
    throw SqlException.invalid("LIMIT takes one whole number");
  }
}
