package io.ringhold.sql;

import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Finds each [Mistake] that the rows reveal, over all calls of an SQL statement. A statement that
/// would change a row is then refused, and any other ends with a notice.
final class MistakeDetector {
  private static final String NOTHING_CHANGED = "nothing was changed, because ";
  private static final String STOPPED =
      "the statement has stopped at a row that was written while it ran, because ";

  private final Statement statement;
  private final List<Mistake> possible;
  private final Map<Mistake, Integer> positions = new HashMap<>();

  /// The positions of the mistakes that the statement has, going by the rows read so far.
  private final BitSet suspected = new BitSet();

  MistakeDetector(Statement statement, List<Mistake> possible, Cursor cursor) {
    this.statement = statement;
    this.possible = possible;
    for (int i = 0; i < possible.size(); i++) {
      positions.put(possible.get(i), i);
      suspected.set(i, cursor.isStart() ? possible.get(i).isPresumed() : cursor.suspected().get(i));
    }
  }

  /// Records what a row proves or disproves. `matches` says whether it satisfies WHERE.
  void lookIn(Row row, boolean matches) {
    for (int i = 0; i < possible.size(); i++) {
      Mistake mistake = possible.get(i);
      if (suspected.get(i) == mistake.isPresumed() && mistake.isDecidedBy(row, matches)) {
        suspected.flip(i);
      }
    }
    recordDoubts(row);
  }

  /// Records the mistakes that the expressions computed for a row have shown.
  void recordDoubts(Row row) {
    for (Mistake doubt : row.doubts()) {
      if (positions.get(doubt) instanceof Integer position) {
        suspected.set(position);
      }
    }
  }

  BitSet suspected() {
    return suspected;
  }

  /// Throws if the statement has a mistake. Call it after the last row, before the first write.
  void requireNone() {
    refuse(NOTHING_CHANGED, found().findFirst());
  }

  /// Throws if a row that is to be changed proves a mistake by itself.
  ///
  /// @param isWriting whether the statement has begun to write row by row
  void requireNoneIn(Row row, boolean isWriting) {
    refuse(
        isWriting ? STOPPED : NOTHING_CHANGED,
        Stream.concat(
                possible.stream().filter(one -> !one.isPresumed() && one.isDecidedBy(row, true)),
                row.doubts().stream())
            .findFirst());
  }

  /// Returns the notices of a complete statement, or throws if a mistake has made its answer wrong.
  ///
  /// @param hasRead whether the statement has read any row
  List<String> notices(boolean hasRead) {
    if (hasRead) {
      refuse("", found().filter(Mistake::failsSelect).findFirst());
      return found().map(mistake -> mistake.explanation(statement.keyspace())).toList();
    }
    return statement.condition().stream()
            .flatMap(Expr::parts)
            .anyMatch(MistakeDetector::comparesKeyWithInteger)
        ? List.of(
            "no key was found. A number matches only an integer key; kv put and kv load store keys as text, which needs single quotes: key = '5'")
        : List.of();
  }

  private static boolean comparesKeyWithInteger(Expr part) {
    return part instanceof Expr.Binary(var operator, var left, Expr.Constant(Value.Int _))
        && operator.isComparison()
        && left == Expr.Column.KEY;
  }

  private Stream<Mistake> found() {
    return suspected.stream().mapToObj(possible::get);
  }

  private void refuse(String outcome, Optional<Mistake> mistake) {
    if (mistake.isPresent()) {
      throw SqlException.invalid(outcome + mistake.get().explanation(statement.keyspace()));
    }
  }
}
