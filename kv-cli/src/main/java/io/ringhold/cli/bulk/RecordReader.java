package io.ringhold.cli.bulk;

import io.ringhold.cli.forms.FormOptions;
import io.ringhold.cli.forms.Notices;
import io.ringhold.cli.forms.Source;
import io.ringhold.cli.records.InputFile;
import io.ringhold.cli.records.InputText;
import io.ringhold.cli.records.MalformedException;
import io.ringhold.cli.records.RecordForm.Parsed;
import io.ringhold.tooling.console.Failure;
import io.ringhold.tooling.console.Units;
import io.ringhold.tooling.json.Json;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Reads the input file of `kv load` once, and passes its records to a sink, up to the first one
/// that cannot be stored or that would replace another.
final class RecordReader {
  interface Sink {
    /// Takes a record, and returns whether the sink accepts further records.
    boolean add(Row row) throws InterruptedException;
  }

  /// @param replaces whether the record takes the place of an earlier one with the same key
  record Row(long line, Parsed record, boolean replaces) {}

  /// @param lastWins whether the user lets a record replace an earlier one
  /// @param scratch the directory for temporary files
  record Settings(FormOptions form, LoadRules rules, boolean lastWins, Path scratch) {}

  private final InputFile in;
  private final Settings settings;
  private final InstantSource clock;
  private final Notices notices = new Notices();
  private final Duplicates duplicates = new Duplicates();
  private final AtomicLong records = new AtomicLong();
  private long expired;
  private long replaced;

  RecordReader(InputFile in, Settings settings, InstantSource clock) {
    this.in = in;
    this.settings = settings;
    this.clock = clock;
  }

  /// Passes the records to the sink until it declines one or the file ends, and then returns null.
  /// If the file cannot be loaded whole, it stops and returns the reason.
  @Nullable Failure into(Sink sink) throws InterruptedException {
    Failure failure = read(sink);
    return duplicates.isEmpty()
        ? failure
        : in.malformed(duplicates.firstLine(), duplicates.refusal());
  }

  private @Nullable Failure read(Sink sink) throws InterruptedException {
    InputText text = null;
    Source source = null;
    try (var seen = new SeenKeys(settings.scratch())) {
      text = settings.form().text(in);
      source = settings.form().open(text, clock, notices);
      while (source.next() instanceof List<Parsed> next) {
        for (Parsed record : next) {
          if (!take(source, record, seen.put(record.key(), source.line()), sink)) {
            return null;
          }
        }
      }
      if (records() + expired + notices.leased() == 0) {
        notices.add("the file has no records; check the command that wrote it");
      }
      return null;
    } catch (MalformedException e) {
      return text != null && text.showsFailedExport()
          ? in.malformed(
              0, "it says INCOMPLETE, because the kv export that wrote it failed; export again")
          : in.malformed(source == null ? 0 : source.line(), e.what());
    } catch (IOException e) {
      return Failure.refused(
          "the check for duplicate keys cannot write to %s (%s); make room there, or name another directory in TMPDIR"
              .formatted(settings.scratch(), Failure.reason(e)));
    } catch (Failure failure) {
      return failure;
    }
  }

  /// Checks a record, passes it on if it is to be stored, and returns whether to read further.
  private boolean take(Source source, Parsed record, long earlierLine, Sink sink)
      throws InterruptedException {
    long line = source.line();
    boolean isRepeat = earlierLine != SeenKeys.NEW;
    boolean replaces = isRepeat && (settings.lastWins() || source.isChange());
    if (isRepeat && !replaces && !settings.rules().keepsSiblings()) {
      duplicates.add(record.key(), earlierLine, line);
    }
    if (!duplicates.isEmpty()) {
      // The rest of a file is searched for further duplicates. A pipe may never end.
      return in.canBeReadTwice();
    }
    // A record that has expired still has to take the place of the one before it.
    if (record.hasExpired(clock.instant()) && !replaces) {
      expired++;
      return true;
    }
    if (settings.rules().refusal(record) instanceof String why) {
      throw Failure.refused("%s line %d was refused: %s".formatted(in.name(), line, why));
    }
    if (!sink.add(new Row(line, record, replaces))) {
      return false;
    }
    replaced += replaces ? 1 : 0;
    records.incrementAndGet();
    return true;
  }

  /// Returns how many records the sink has taken. Any thread may call this.
  long records() {
    return records.get();
  }

  List<String> notices() {
    return notices.all();
  }

  Json.Struct withSkipped(Json.Struct summary) {
    return summary
        .with("expired", expired)
        .with("replaced", replaced)
        .with("leased_left_out", notices.leased())
        .with("notices", Json.texts(notices()));
  }

  String skipped() {
    return (expired == 0 ? "" : "; expired and skipped: " + Units.count(expired))
        + (replaced == 0 ? "" : "; replaced by a later record: " + Units.count(replaced))
        + (notices.leased() == 0
            ? ""
            : "; keys with a lease or a session left out: " + Units.count(notices.leased()));
  }
}
