package io.ringhold.sql;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import net.sf.jsqlparser.expression.Expression;
import net.sf.jsqlparser.expression.operators.relational.ParenthesedExpressionList;
import net.sf.jsqlparser.parser.CCJSqlParser;
import net.sf.jsqlparser.parser.ParseException;
import net.sf.jsqlparser.parser.StringProvider;
import net.sf.jsqlparser.parser.feature.FeatureConfiguration;
import net.sf.jsqlparser.schema.Table;
import net.sf.jsqlparser.statement.delete.Delete;
import net.sf.jsqlparser.statement.insert.Insert;
import net.sf.jsqlparser.statement.select.FromItem;
import net.sf.jsqlparser.statement.select.PlainSelect;
import net.sf.jsqlparser.statement.select.Values;
import net.sf.jsqlparser.statement.update.Update;
import net.sf.jsqlparser.statement.update.UpdateSet;
import org.jspecify.annotations.Nullable;

/// Parses SQL text into a [Statement] with JSqlParser, and rejects unsupported clauses.
final class Parser {
  /// @param possibleMistakes what [MistakeDetector] looks for in the rows
  record Parsed(Statement statement, List<Mistake> possibleMistakes) {}

  private static final Set<String> VERBS = Set.of("SELECT", "INSERT", "UPSERT", "UPDATE", "DELETE");
  private static final int PARAMETER_BYTES_MAX = 256 << 10;

  private final long nowMs;
  private final List<Value> parameters;
  private final CallBudget budget;

  Parser(long nowMs, List<Value> parameters, CallBudget budget) {
    this.nowMs = nowMs;
    this.parameters = parameters;
    this.budget = budget;
  }

  Parsed parse(String text) {
    List<String> tokens = Tokenizer.of(text);
    checkParameters(tokens.stream().filter(token -> token.startsWith("?")).count());
    try {
      return tokens.indexOf("EXPLAIN") == 0
          ? new Parsed(
              new Statement.Explain(statement(tokens.subList(1, tokens.size())).statement()),
              List.of())
          : statement(tokens);
    } catch (StackOverflowError _) {
      throw ExpressionTranslator.tooLarge();
    }
  }

  private void checkParameters(long places) {
    if (places != parameters.size()) {
      throw SqlException.invalid(
          "each ? outside of quotes needs one parameter: the statement has %d, and got %d"
              .formatted(places, parameters.size()));
    }
    if (parameters.stream().mapToLong(one -> one.bytes().length()).sum() > PARAMETER_BYTES_MAX) {
      throw SqlException.limit(
          "the parameters can have %d KiB together. Store large values with put"
              .formatted(PARAMETER_BYTES_MAX >> 10));
    }
  }

  private Parsed statement(List<String> tokens) {
    if (tokens.isEmpty() || !VERBS.contains(tokens.getFirst())) {
      throw SqlException.invalid(
          "a statement begins with SELECT, INSERT, UPSERT, UPDATE, DELETE or EXPLAIN. Tables are keyspaces: create and drop them with kv keyspace");
    }
    Object tree = tree(String.join(" ", tokens).replaceFirst("^UPSERT", "INSERT"));
    // JSqlParser accepts each of these in two places, and keeps only the later one.
    for (String clause : List.of("HAVING", "ORDER", "LIMIT")) {
      if (tokens.indexOf(clause) != tokens.lastIndexOf(clause)) {
        throw SqlException.invalid("the statement has %s twice. Write it once".formatted(clause));
      }
    }
    String keyspace = keyspace(tree);
    var names = new Names(keyspace);
    var expressions = new ExpressionTranslator(nowMs, parameters, names);
    Statement statement =
        switch (tree) {
          case PlainSelect select ->
              new SelectParser(expressions, names, understood(select)).parse(keyspace);
          case Insert insert ->
              insert(insert, keyspace, tokens.getFirst().equals("UPSERT"), expressions);
          case Update update -> update(update, keyspace, expressions);
          case Delete delete -> delete(delete, keyspace, expressions);
          default -> throw ExpressionTranslator.unsupported(tree);
        };
    return new Parsed(statement, PossibleMistakes.of(statement, names.ambiguities()));
  }

  private Object tree(String text) {
    var parser =
        new CCJSqlParser(new StringProvider(text)) {
          // The parser calls this all the time, also while it backtracks, so check the time here.
          @Override
          public FeatureConfiguration getConfiguration() {
            budget.checkTime();
            return super.getConfiguration();
          }
        };
    try {
      return parser.Statement();
    } catch (SqlException e) {
      throw e;
    } catch (ParseException | RuntimeException _) {
      String next = parser.getToken(1).image;
      throw SqlException.invalid(
          next.isEmpty()
              ? "the statement ends too early"
              : "the statement has a syntax error at or after " + next);
    }
  }

  /// Rejects a statement unless the parts that we understand make up all of it, because an ignored
  /// clause could change its meaning.
  private static void requireOnly(Object parsed, Object understood, String form) {
    if (!parsed.toString().equals(understood.toString())) {
      throw SqlException.invalid("the statement must have the form " + form);
    }
  }

  private static String keyspace(Object tree) {
    FromItem from =
        switch (tree) {
          case PlainSelect select -> select.getFromItem();
          case Insert insert -> insert.getTable();
          case Update update -> update.getTable();
          case Delete delete -> delete.getTable();
          default -> throw ExpressionTranslator.unsupported(tree);
        };
    if (from instanceof Table table && table.toString().equals(table.getName())) {
      return ExpressionTranslator.plain(table);
    }
    throw SqlException.invalid(
        "the statement needs the name of one keyspace, without an alias. For example: SELECT * FROM default");
  }

  private static PlainSelect understood(PlainSelect select) {
    var understood =
        new PlainSelect()
            .withFromItem(select.getFromItem())
            .withSelectItems(select.getSelectItems())
            .withDistinct(select.getDistinct())
            .withWhere(select.getWhere())
            .withHaving(select.getHaving());
    understood.setGroupByElement(select.getGroupBy());
    understood.setOrderByElements(select.getOrderByElements());
    understood.setLimit(select.getLimit());
    requireOnly(
        select,
        understood,
        "SELECT ... FROM keyspace [WHERE ...] [GROUP BY ...] [HAVING ...] [ORDER BY ...] [LIMIT n]");
    return select;
  }

  private static Statement insert(
      Insert insert, String keyspace, boolean replaces, ExpressionTranslator expressions) {
    String form = "INSERT INTO keyspace [(key, ...)] VALUES (...), ...";
    if (!(insert.getSelect() instanceof Values values)) {
      throw SqlException.invalid("the statement must have the form " + form);
    }
    requireOnly(
        insert,
        new Insert()
            .withTable(insert.getTable())
            .withColumns(insert.getColumns())
            .withSelect(new Values(values.getExpressions())),
        form);
    List<Expr> columns =
        insert.getColumns() == null
            ? List.of(Expr.Column.KEY, Expr.Column.VALUE)
            : expressions.ofAll(insert.getColumns(), Names.Scope.TARGET);
    if (!columns.contains(Expr.Column.KEY)) {
      throw SqlException.invalid("one of the columns must be key");
    }
    requireAllStored(columns);
    List<Expression> rows =
        values.getExpressions() instanceof ParenthesedExpressionList<?> one
            ? List.of(one)
            : values.getExpressions();
    return new Statement.Insert(
        keyspace,
        replaces,
        rows.stream()
            .map(row ->
                assignments(
                    columns, expressions.ofAll(ExpressionTranslator.list(row), Names.Scope.ROW)))
            .toList());
  }

  private static Statement update(
      Update update, String keyspace, ExpressionTranslator expressions) {
    requireOnly(
        update,
        new Update()
            .withTable(update.getTable())
            .withUpdateSets(update.getUpdateSets())
            .withWhere(update.getWhere()),
        "UPDATE keyspace SET column = ... WHERE ...");
    List<Expr> columns = new ArrayList<>();
    List<Expr> values = new ArrayList<>();
    for (UpdateSet set : update.getUpdateSets()) {
      columns.addAll(expressions.ofAll(set.getColumns(), Names.Scope.TARGET));
      values.addAll(expressions.ofAll(set.getValues(), Names.Scope.ROW));
    }
    if (columns.contains(Expr.Column.KEY)) {
      throw SqlException.invalid(
          "a key cannot be changed. Insert the new one and delete the old one");
    }
    requireAllStored(columns);
    return new Statement.Update(
        keyspace, assignments(columns, values), required(update.getWhere(), expressions));
  }

  private static Statement delete(
      Delete delete, String keyspace, ExpressionTranslator expressions) {
    requireOnly(
        delete,
        new Delete().withTable(delete.getTable()).withWhere(delete.getWhere()),
        "DELETE FROM keyspace WHERE ...");
    return new Statement.Delete(keyspace, required(delete.getWhere(), expressions));
  }

  private static Expr required(@Nullable Expression where, ExpressionTranslator expressions) {
    if (where == null) {
      throw SqlException.invalid(
          "without WHERE the statement would change every key. If you want that, write WHERE TRUE");
    }
    return expressions.condition(where, Names.Scope.ROW);
  }

  private static Map<Expr, Expr> assignments(List<Expr> columns, List<Expr> values) {
    if (columns.size() != values.size()) {
      throw SqlException.invalid(
          "there are %d columns but %d values".formatted(columns.size(), values.size()));
    }
    Map<Expr, Expr> assignments = new LinkedHashMap<>();
    for (int i = 0; i < columns.size(); i++) {
      assignments.put(columns.get(i), values.get(i));
    }
    return assignments;
  }

  /// Throws if a column cannot be written, or if a later one would overwrite it.
  private static void requireAllStored(List<Expr> columns) {
    if (columns.contains(Expr.Column.VERSION)) {
      throw SqlException.invalid(
          "the cluster sets the version. For a member with this name, write value.version");
    }
    if (Set.copyOf(columns).size() < columns.size()) {
      throw SqlException.invalid("a column is named twice");
    }
    // This maps each member that was named, and each object around it, to that member.
    Map<List<String>, Expr.Member> within = new HashMap<>();
    for (Expr column : columns) {
      if (column == Expr.Column.VALUE && !within.isEmpty()) {
        throw SqlException.invalid(
            "nothing was changed, because the column value is the whole value, and would replace the members that are named before it. For a member of that name, write value.value. Otherwise name value first");
      }
      if (column instanceof Expr.Member member) {
        if (within.get(member.lowerCasePath()) instanceof Expr.Member earlier) {
          throw overwritten(earlier, member);
        }
        member.lowerCasePrefixes().forEach(prefix -> within.put(prefix, member));
      }
    }
  }

  private static SqlException overwritten(Expr.Member earlier, Expr.Member later) {
    return SqlException.invalid(
        earlier.path().size() == later.path().size()
            ? "a column is named twice: names ignore case"
            : "nothing was changed, because %1$s would replace %2$s, which is named before it. Name %1$s first"
                .formatted(later.title(), earlier.title()));
  }
}
