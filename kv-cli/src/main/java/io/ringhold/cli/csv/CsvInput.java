package io.ringhold.cli.csv;

import de.siegmar.fastcsv.reader.CsvParseException;
import de.siegmar.fastcsv.reader.CsvReader;
import de.siegmar.fastcsv.reader.CsvRecord;
import de.siegmar.fastcsv.reader.CsvRecordHandler;
import de.siegmar.fastcsv.reader.FieldMismatchStrategy;
import de.siegmar.fastcsv.reader.FieldModifier;
import io.ringhold.cli.records.MalformedException;
import io.ringhold.tooling.console.Failure;
import java.io.Reader;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Iterator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Reads CSV or TSV rows. With [Quoting#CSV], spaces around a cell are dropped, unless they are
/// inside its quotes.
public final class CsvInput {
  private static final int COLUMNS_MAX = 16_384;

  /// FastCSV always has a quote character. No cell can begin with the second half of a character.
  private static final char NO_QUOTE = Character.MAX_LOW_SURROGATE;

  private static final String IF_PLAIN =
      ", or give --quoting none if quotes are ordinary characters (--quoting backslash for PostgreSQL and mysql)";

  private final Quoting quoting;
  private final BitSet quoted = new BitSet();
  private final BitSet stripped = new BitSet();
  private final Iterator<CsvRecord> rows;
  private long line = 1;

  public CsvInput(Reader text, char separator, Quoting quoting) {
    this.quoting = quoting;
    boolean hasQuotes = quoting == Quoting.CSV;
    var strip =
        new FieldModifier() {
          @Override
          public String modify(long line, int column, boolean isQuoted, String cell) {
            quoted.set(column, isQuoted);
            String text = isQuoted || !hasQuotes ? cell : cell.strip();
            stripped.set(column, text.length() < cell.length());
            return text;
          }
        };
    var cells = CsvRecordHandler.builder().maxFields(COLUMNS_MAX).fieldModifier(strip).build();
    rows =
        CsvReader.builder()
            .fieldSeparator(separator)
            .quoteCharacter(hasQuotes ? '"' : NO_QUOTE)
            .trimWhitespacesAroundQuotes(hasQuotes)
            .allowUnclosedQuote(false)
            .skipEmptyLines(false)
            // A title has fewer cells than the header, so the caller counts them.
            .extraFieldStrategy(FieldMismatchStrategy.IGNORE)
            .missingFieldStrategy(FieldMismatchStrategy.IGNORE)
            .build(cells, text)
            .iterator();
  }

  /// Returns the line on which the most recently read row begins, even if reading it failed.
  public long line() {
    return line;
  }

  /// Whether the cell in this column of the most recently read row was in quotes.
  public boolean isQuoted(int column) {
    return quoted.get(column);
  }

  /// Whether spaces were dropped around the cell in this column of the most recently read row.
  public boolean isStripped(int column) {
    return stripped.get(column);
  }

  /// Returns the cells of the next row, or null at the end of the file.
  public @Nullable List<String> next() throws MalformedException {
    try {
      if (!rows.hasNext()) {
        return null;
      }
      CsvRecord row = rows.next();
      line = row.getStartingLineNumber();
      return quoting == Quoting.BACKSLASH ? decoded(row.getFields()) : row.getFields();
    } catch (CsvParseException e) {
      if (e.getCause() instanceof Failure unreadable) {
        throw unreadable;
      }
      // FastCSV has the line and the cause only in its messages.
      String message = e.getMessage() + " " + e.getCause();
      Matcher number = Pattern.compile("line (\\d+)").matcher(message);
      line = number.find() ? Long.parseLong(number.group(1)) : line;
      throw new MalformedException(reason(message));
    }
  }

  private static List<String> decoded(List<String> cells) throws MalformedException {
    var decoded = new ArrayList<String>(cells.size());
    for (String cell : cells) {
      decoded.add(BackslashEscapes.decode(cell));
    }
    return decoded;
  }

  private static String reason(String message) {
    if (message.contains("Unclosed")) {
      return "a quote is never closed; check that the file is not cut off" + IF_PLAIN;
    }
    return message.contains("closing quote")
        ? "text follows a closing quote; put the whole cell in quotes and double each quote inside it"
            + IF_PLAIN
        : "a row has more than 16,384 cells or 16 MiB; look for a quote that is never closed";
  }
}
