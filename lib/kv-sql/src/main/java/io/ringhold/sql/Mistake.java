package io.ringhold.sql;

import io.ringhold.bytes.Bytes;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A likely mistake in an SQL statement that only its rows reveal, such as a misspelled member.
/// [MistakeDetector] decides which of them a statement has.
sealed interface Mistake {
  /// Says what is wrong, and how to write each thing that the statement may mean.
  String explanation(String keyspace);

  /// Whether the mistake counts until a row disproves it. The others count once a row proves them.
  default boolean isPresumed() {
    return this instanceof MissingMember || this instanceof AliasOutOfScope;
  }

  /// Whether even a statement that changes nothing fails, because SQLite would answer otherwise.
  default boolean failsSelect() {
    return this instanceof AliasHidesMember || this instanceof AliasOutOfScope;
  }

  /// Whether the members of a row prove or disprove the mistake.
  ///
  /// @param matches whether the row satisfies WHERE
  default boolean isDecidedBy(Row row, boolean matches) {
    return switch (this) {
      case MissingMember(var member) -> row.has(member);
      case AliasOutOfScope(var member) -> row.has(member);
      case AliasHidesMember(var member) -> row.has(member);
      case HiddenMember(var column) -> row.hasMemberHiddenBy(column);
      case HiddenTarget(var column) -> matches && row.hasMemberHiddenBy(column);
      case MixedTypes _, Wildcard _ -> false; // These show in Row.doubts.
    };
  }

  /// The statement reads a member that no row has.
  record MissingMember(Expr.Member member) implements Mistake {
    @Override
    public String explanation(String keyspace) {
      return "no row that was read has a member \"%s\", so it counts as NULL. Check its spelling: a text needs single quotes, and a name with a hyphen or a space needs double quotes. If all rows may lack it, write OPTIONAL(%s)"
          .formatted(member.title(), Names.spelling(member, keyspace));
    }
  }

  /// The statement reads a column, and a row has a member of the same name.
  record HiddenMember(Expr.Column column) implements Mistake {
    @Override
    public String explanation(String keyspace) {
      return "a row has a member \"%1$s\", but %1$s alone is the built-in column. For the member, write value.%1$s. For the column, write %2$s.%1$s"
          .formatted(column.title(), Tokenizer.name(keyspace));
    }
  }

  /// The statement sets a column, and a row that it changes has a member of the same name.
  record HiddenTarget(Expr.Column column) implements Mistake {
    @Override
    public String explanation(String keyspace) {
      return "a row has a member \"%1$s\", but SET %1$s %2$s. For the member, write SET value.%1$s. For the column, write SET %3$s.%1$s"
          .formatted(
              column.title(),
              column == Expr.Column.VALUE
                  ? "replaces its whole value, with all other members"
                  : "changes when its key expires",
              Tokenizer.name(keyspace));
    }
  }

  /// A name was taken for a result column, and a row has a member of the same name.
  record AliasHidesMember(Expr.Member member) implements Mistake {
    @Override
    public String explanation(String keyspace) {
      return "\"%s\" names both a result column and a member of a row. Give the result column another name, or write value.%s for the member"
          .formatted(member.title(), Tokenizer.name(member.title()));
    }
  }

  /// The name of a result column stands where only a member can, and no row has such a member.
  record AliasOutOfScope(Expr.Member member) implements Mistake {
    @Override
    public String explanation(String keyspace) {
      return "WHERE and aggregates cannot use the result column \"%s\", and no row that was read has such a member. Repeat its expression there, or write value.%s for the member"
          .formatted(member.title(), Tokenizer.name(member.title()));
    }
  }

  /// A comparison has two different types on its sides.
  ///
  /// @param subjects the first members or columns in the comparison
  record MixedTypes(List<Expr> subjects) implements Mistake {
    static MixedTypes in(Expr.Binary comparison) {
      return new MixedTypes(subjects(comparison).distinct().limit(2).toList());
    }

    private static Stream<Expr> subjects(Expr expression) {
      return expression instanceof Expr.Member
              || expression instanceof Expr.Column
              || expression.equals(Expr.VALUE_AS_JSON)
          ? Stream.of(expression)
          : Expr.operands(expression).stream().flatMap(MixedTypes::subjects);
    }

    @Override
    public String explanation(String keyspace) {
      List<String> names = subjects.stream().map(one -> spelling(one, keyspace)).toList();
      return "a comparison%s has different types on its sides, so it counts as NULL. %s"
          .formatted(
              names.isEmpty() ? "" : " of \"" + names.getFirst().replace("\"", "") + "\"",
              subjects.contains(Expr.Column.VALUE)
                  ? "The value column is always text. To compare it as a number, write JSON(value)"
                  : "Write a number as 5, a text as '5', and an array as JSON('[5]')"
                      + guard(names));
    }

    private static String guard(List<String> names) {
      return names.isEmpty()
          ? ""
          : names.stream()
              .map("TYPE(%s) = 'number'"::formatted)
              .collect(
                  Collectors.joining(
                      " AND ",
                      ". If the rows differ, choose one type in WHERE: ",
                      ", or 'text', 'boolean', 'array' or 'object'"));
    }

    private static String spelling(Expr subject, String keyspace) {
      return switch (subject) {
        case Expr.Member member -> Names.spelling(member, keyspace);
        case Expr.Column column -> column.title();
        default -> "JSON(value)";
      };
    }
  }

  /// A LIKE without ESCAPE gives another answer for a row than it would if `_` stood for itself.
  record Wildcard(Expr pattern) implements Mistake {
    @Override
    public String explanation(String keyspace) {
      String text =
          pattern instanceof Expr.Constant(var value) && value.bytes().text() instanceof String own
              ? own.replace("!", "!!").replace("\\_", "_")
              : "a_%";
      return "in LIKE, _ matches any character, and here that decides about a row. For _ itself, write LIKE %s ESCAPE '!'. For any character, write LIKE %s ESCAPE '!'"
          .formatted(
              Explanation.literal(Bytes.utf8(text.replace("_", "!_"))),
              Explanation.literal(Bytes.utf8(text)));
    }
  }
}
