package io.ringhold.cli.csv;

import de.siegmar.fastcsv.writer.CsvWriter;
import de.siegmar.fastcsv.writer.LineDelimiter;
import de.siegmar.fastcsv.writer.QuoteStrategy;
import io.ringhold.tooling.console.Utf8;
import java.io.IOException;
import java.io.OutputStream;
import java.io.StringWriter;
import java.util.List;

/// Writes CSV or TSV rows in UTF-8. It buffers nothing, so there is nothing to close.
public final class CsvOutput {
  private final OutputStream out;
  private final StringWriter row = new StringWriter();
  private final CsvWriter writer;
  private boolean rowSpansLines;

  public CsvOutput(OutputStream out, char separator, List<String> header) throws IOException {
    this.out = out;
    var quotes =
        new QuoteStrategy() {
          @Override
          public boolean quoteValue(int line, int column, String cell) {
            // The quoted first cell shows kv load that the lines are one row, and not several rows
            // between two stray quotes.
            return needsQuotes(cell) || (column == 0 && rowSpansLines);
          }
        };
    writer =
        CsvWriter.builder()
            .fieldSeparator(separator)
            .quoteStrategy(quotes)
            .lineDelimiter(LineDelimiter.LF)
            .bufferSize(0)
            .build(row);
    write(header.stream().map(name -> Cell.ofBytes(Utf8.bytes(name))).toList());
  }

  /// Whether a cell has leading or trailing spaces, which readers would drop, or a comma, semicolon
  /// or tab, at which some spreadsheets would split it. Quotes and line ends need quotes anyway.
  private static boolean needsQuotes(String cell) {
    return cell.strip().length() < cell.length()
        || cell.contains(";")
        || cell.contains("\t")
        || cell.contains(",");
  }

  /// @param cells the cells of one row, already escaped by [Cell]
  public void write(List<String> cells) throws IOException {
    rowSpansLines = cells.stream().anyMatch(Cell::spansLines);
    writer.writeRecord(cells);
    out.write(Utf8.bytes(row.toString()));
    row.getBuffer().setLength(0);
  }
}
