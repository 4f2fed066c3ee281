package io.ringhold.sql;

/// An SQL aggregate function over the rows of a group. AVG is SUM divided by COUNT.
record Aggregate(Kind kind, Expr argument) {
  enum Kind {
    COUNT,
    SUM,
    MIN,
    MAX
  }

  Value ofNoRows() {
    return kind == Kind.COUNT ? new Value.Int(0) : new Value.Null();
  }

  Value add(Value soFar, Row row) {
    Value next = row.compute(argument);
    if (next instanceof Value.Null) {
      return soFar;
    }
    boolean isFirst = soFar instanceof Value.Null;
    return switch (kind) {
      case COUNT -> Operator.PLUS.apply(soFar, new Value.Int(1));
      case SUM -> Operator.PLUS.apply(isFirst ? new Value.Int(0) : soFar, next);
      case MIN -> isFirst || Value.compare(next, soFar) < 0 ? next : soFar;
      case MAX -> Value.compare(next, soFar) > 0 ? next : soFar;
    };
  }
}
