package io.ringhold.cli.bulk;

import io.ringhold.cli.forms.FormOptions;
import io.ringhold.cli.forms.Notices;
import io.ringhold.cli.forms.Source;
import io.ringhold.cli.records.InputFile;
import io.ringhold.cli.records.MalformedException;
import io.ringhold.cli.records.RecordForm.Parsed;
import io.ringhold.tooling.console.Failure;
import io.ringhold.tooling.console.Units;
import io.ringhold.tooling.json.Json;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Reads the input file of `kv load` once, and passes each unexpired record to a sink.
final class RecordReader {
  interface Sink {
    /// Takes a record, and returns whether the sink accepts further records.
    boolean add(long line, Parsed record) throws InterruptedException;
  }

  private final InputFile in;
  private final FormOptions form;
  private final InstantSource clock;
  private final Notices notices = new Notices();
  private final AtomicLong records = new AtomicLong();
  private long expired;

  RecordReader(InputFile in, FormOptions form, InstantSource clock) {
    this.in = in;
    this.form = form;
    this.clock = clock;
  }

  /// Passes the unexpired records to the sink until it declines one or the file ends, and then
  /// returns null. If the file is malformed or unreadable, it stops and returns that error.
  @Nullable Failure into(Sink sink) throws InterruptedException {
    Source source = null;
    try {
      source = form.open(in, clock, notices);
      while (source.next() instanceof List<Parsed> next) {
        for (Parsed record : next) {
          if (record.hasExpired(clock.instant())) {
            expired++;
          } else if (sink.add(source.line(), record)) {
            records.incrementAndGet();
          } else {
            return null;
          }
        }
      }
      if (records() + expired + notices.leased() == 0) {
        notices.add("the file has no records; check the command that wrote it");
      }
      return null;
    } catch (MalformedException e) {
      return in.malformed(source == null ? 0 : source.line(), e.what());
    } catch (Failure unreadable) {
      return unreadable;
    }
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
        .with("leased_left_out", notices.leased())
        .with("notices", Json.texts(notices()));
  }

  String skipped() {
    return (expired == 0 ? "" : "; expired and skipped: " + Units.count(expired))
        + (notices.leased() == 0
            ? ""
            : "; keys with a lease or a session left out: " + Units.count(notices.leased()));
  }
}
