package io.ringhold.sql;

import net.sf.jsqlparser.expression.BinaryExpression;
import net.sf.jsqlparser.expression.Expression;
import net.sf.jsqlparser.expression.NotExpression;
import net.sf.jsqlparser.expression.SignedExpression;
import net.sf.jsqlparser.expression.operators.conditional.AndExpression;
import net.sf.jsqlparser.expression.operators.conditional.OrExpression;
import net.sf.jsqlparser.expression.operators.relational.Between;
import net.sf.jsqlparser.expression.operators.relational.ComparisonOperator;
import net.sf.jsqlparser.expression.operators.relational.InExpression;
import net.sf.jsqlparser.expression.operators.relational.IsNullExpression;
import org.jspecify.annotations.Nullable;

/// Refuses the expressions that JSqlParser groups otherwise than SQLite does.
final class Precedence {
  private Precedence() {}

  static void requireStandard(Expression expression) {
    Expression left =
        switch (expression) {
          case AndExpression _, OrExpression _ -> null;
          case BinaryExpression binary -> binary.getLeftExpression();
          case Between between -> between.getLeftExpression();
          case InExpression in -> in.getLeftExpression();
          case IsNullExpression is -> is.getLeftExpression();
          default -> null;
        };
    if (endsWithNot(left) || (expression instanceof Between between && hasOpenBound(between))) {
      throw SqlException.invalid(
          "it is unclear which operator comes first in %s. Add parentheses"
              .formatted(ExpressionTranslator.plain(expression)));
    }
  }

  /// JSqlParser takes `2 = b` for the upper bound in `a BETWEEN 1 AND 2 = b`.
  private static boolean hasOpenBound(Between between) {
    return endsWithNot(between.getBetweenExpressionStart())
        || between.getBetweenExpressionEnd() instanceof ComparisonOperator;
  }

  /// In SQL, NOT covers all operators after it up to the next AND or OR. In the middle of an
  /// expression, as in `a - NOT b = 1`, JSqlParser lets it cover only the next operand.
  private static boolean endsWithNot(@Nullable Expression expression) {
    return switch (expression) {
      case NotExpression _ -> true;
      case BinaryExpression binary -> endsWithNot(binary.getRightExpression());
      case SignedExpression signed -> endsWithNot(signed.getExpression());
      case Between between -> endsWithNot(between.getBetweenExpressionEnd());
      case null, default -> false;
    };
  }
}
