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
import java.util.BitSet;
import java.util.Iterator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Reads CSV or TSV rows. Spaces around a cell are dropped, unless they are inside its quotes.
public final class CsvInput {
  private static final int COLUMNS_MAX = 16_384;

  private final BitSet quoted = new BitSet();
  private final Iterator<CsvRecord> rows;
  private long line = 1;

  public CsvInput(Reader text, char separator) {
    var strip =
        new FieldModifier() {
          @Override
          public String modify(long line, int column, boolean isQuoted, String cell) {
            quoted.set(column, isQuoted);
            return isQuoted ? cell : cell.strip();
          }
        };
    var cells = CsvRecordHandler.builder().maxFields(COLUMNS_MAX).fieldModifier(strip).build();
    rows =
        CsvReader.builder()
            .fieldSeparator(separator)
            .trimWhitespacesAroundQuotes(true)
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

  /// Returns the cells of the next row, or null at the end of the file.
  public @Nullable List<String> next() throws MalformedException {
    try {
      if (!rows.hasNext()) {
        return null;
      }
      CsvRecord row = rows.next();
      line = row.getStartingLineNumber();
      return row.getFields();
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

  private static String reason(String message) {
    if (message.contains("Unclosed")) {
      return "a quote is never closed; the file may be cut off";
    }
    return message.contains("closing quote")
        ? "text follows a closing quote; put the whole cell in quotes, and double each quote inside it"
        : "a row has more than 16,384 cells or 16 MiB; look for a quote that is never closed";
  }
}
