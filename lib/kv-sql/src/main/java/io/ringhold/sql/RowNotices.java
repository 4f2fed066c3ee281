package io.ringhold.sql;

import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/// Warns of each [Mistake] that the rows reveal, over all calls of an SQL statement.
///
/// A cursor carries one bit for each mistake. The bit is set until a row decides the matter: it
/// disproves a missing member, or proves one of the other mistakes. Older nodes pass on the bits
/// that they do not know. The oldest drop all bits, which then read as zero. So the highest bit is
/// kept set, and without it a cleared bit proves nothing.
final class RowNotices {
  static final long ALL_UNDECIDED = -1;
  private static final int INTACT_BIT = Long.SIZE - 1;

  private final List<Mistake> possible;
  private final Set<Expr.Binary> mixedComparisons =
      Collections.newSetFromMap(new IdentityHashMap<>());
  private long undecided;

  RowNotices(Statement statement, long undecided) {
    this.possible = Mistake.possibleIn(statement).stream().limit(INTACT_BIT).toList();
    this.undecided = undecided;
  }

  /// Records which suspected mistakes, such as a misspelled JSON member, this row proves or
  /// disproves. `matches` says whether the row satisfies WHERE.
  void lookIn(Row row, boolean matches) {
    for (int i = 0; i < possible.size(); i++) {
      if (isSet(i) && decides(row, matches, possible.get(i))) {
        clear(i);
      }
    }
  }

  private static boolean decides(Row row, boolean matches, Mistake mistake) {
    return switch (mistake) {
      case Mistake.MissingMember(var member) -> row.mayHave(member);
      case Mistake.HiddenMember(var column) -> row.hasMemberHiddenBy(column);
      case Mistake.HiddenTarget(var column) -> matches && row.hasMemberHiddenBy(column);
      case Mistake.MixedTypes _ -> false;
    };
  }

  void comparedMixedTypes(Expr.Binary comparison) {
    if (mixedComparisons.add(comparison)) {
      int index = possible.indexOf(Mistake.MixedTypes.in(comparison));
      if (index >= 0) {
        clear(index);
      }
    }
  }

  long undecided() {
    return undecided;
  }

  List<String> all() {
    return IntStream.range(0, possible.size())
        .filter(i ->
            possible.get(i) instanceof Mistake.MissingMember
                ? isSet(i)
                : !isSet(i) && isSet(INTACT_BIT))
        .mapToObj(i -> possible.get(i).notice())
        .toList();
  }

  private boolean isSet(int bit) {
    return (undecided & (1L << bit)) != 0;
  }

  private void clear(int bit) {
    undecided &= ~(1L << bit);
  }
}
