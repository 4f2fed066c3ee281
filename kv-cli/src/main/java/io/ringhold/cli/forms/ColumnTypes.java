package io.ringhold.cli.forms;

import io.ringhold.cli.csv.Cell;
import io.ringhold.cli.records.MalformedException;
import io.ringhold.tooling.json.Json;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/// Gives each cell its type, and tells where SQL would then miss a number.
///
/// A cell decides alone. A type for the whole column would need a second pass, or depend on which
/// rows come first.
final class ColumnTypes {
  private static final Pattern FORMATTED_NUMBER =
      Pattern.compile(
          "[-−(]?(\\p{Sc}\\h?-?\\d[\\d.,]*+|\\d[\\d.]*+(,\\d[\\d.,]*+|\\h\\d{3}([.,]\\d+)?|\\h?[%\\p{Sc}]))\\)?");

  private final Set<String> texts = new HashSet<>();
  private final Set<String> withNumbers = new HashSet<>();
  private final Map<String, String> firstTexts = new HashMap<>();
  private final Set<String> told = new HashSet<>();
  private final Notices notices;

  ColumnTypes(List<String> columns, List<String> texts, Notices notices) throws MalformedException {
    this.notices = notices;
    for (String text : texts) {
      this.texts.add(Names.require(columns, text.strip(), "--text"));
    }
  }

  Json member(long line, String column, String cell) {
    if (texts.contains(column)) {
      return new Json.Text(Cell.text(cell));
    }
    Json member = Cell.member(cell);
    if (member instanceof Json.Numeral) {
      withNumbers.add(column);
    } else if (member instanceof Json.Text && !firstTexts.containsKey(column)) {
      firstTexts.put(column, Names.quoted(cell) + " in line " + line);
      if (FORMATTED_NUMBER.matcher(cell).matches()) {
        withNumbers.add(column);
      }
    }
    if (withNumbers.contains(column) && firstTexts.containsKey(column) && told.add(column)) {
      notices.add(
          "column %s has numbers, but %s is kept as text; write numbers like -1234.5, or make all of it text with --text"
              .formatted(Names.quoted(column), firstTexts.get(column)));
    }
    return member;
  }
}
