package io.ringhold.cli.forms;

import static java.util.Objects.requireNonNull;

import io.ringhold.cli.records.JsonFile;
import io.ringhold.cli.records.MalformedException;
import io.ringhold.cli.records.RecordForm;
import io.ringhold.cli.records.RecordForm.Parsed;
import io.ringhold.tooling.json.Json;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reads the records for `kv load` from a JSON file.
final class JsonSource implements Source {
  private enum Form {
    OWN,
    ETCD,
    CONSUL,
    ROWS
  }

  private final JsonFile file;
  private final RowMapper rows;
  private final InstantSource clock;
  private final Notices notices;
  private final LossOptions losses;
  private final Pages pages;
  private final EtcdConsulParser exports;
  private @Nullable Form form;
  private boolean isChange;

  JsonSource(
      JsonFile file, RowMapper rows, LossOptions losses, InstantSource clock, Notices notices) {
    this.file = file;
    this.rows = rows;
    this.clock = clock;
    this.notices = notices;
    this.losses = losses;
    pages = new Pages(losses);
    exports = new EtcdConsulParser(losses, notices);
  }

  @Override
  public long line() {
    return file.line();
  }

  @Override
  public boolean isChange() {
    return isChange;
  }

  @Override
  public @Nullable List<Parsed> next() throws MalformedException {
    return switch (file.next()) {
      case null -> {
        pages.endFile();
        exports.requireNoneHeldBack();
        yield null;
      }
      case JsonFile.Element(var object) -> {
        pages.countEntry();
        yield records(object);
      }
      case JsonFile.Pair(var name, var value) -> {
        notices.add("read as a map, in which each name is a key");
        yield renamed(
            RecordParser.parse(
                Json.object().with("key", name).with("value", value), clock.instant()));
      }
      case JsonFile.Envelope(var object) -> {
        pages.endPage(object);
        yield List.of();
      }
    };
  }

  private List<Parsed> records(Json.Struct object) throws MalformedException {
    Json.Struct lower = Names.inLowerCase(object);
    if (form == null) {
      form = formOf(lower);
    }
    if (form == Form.OWN && RecordParser.isLeased(lower)) {
      losses.leaveOutLeased(RecordForm.key(lower), notices);
      return List.of();
    }
    return switch (form) {
      case OWN -> {
        List<Parsed> records = RecordParser.parse(lower, clock.instant());
        isChange = RecordParser.isOfWatch(lower);
        if (lower.get("version") != null) {
          notices.add("the member version is not stored; each key gets a new version");
        }
        yield renamed(records);
      }
      case ETCD -> renamed(exports.etcd(lower));
      case CONSUL -> renamed(exports.consul(lower));
      case ROWS ->
          List.of(
              rows.parse(
                  line(),
                  object.members().keySet(),
                  object,
                  name -> RecordForm.stored(requireNonNull(object.get(name)))));
    };
  }

  private Form formOf(Json.Struct first) throws MalformedException {
    if (!rows.fitsRecords()) {
      return Form.ROWS;
    }
    if (EtcdConsulParser.isOfEtcd(first)) {
      return Form.ETCD;
    }
    if (EtcdConsulParser.isOfConsul(first)) {
      return Form.CONSUL;
    }
    if (RecordParser.fits(first)) {
      return Form.OWN;
    }
    if (rows.isAskedFor()) {
      return Form.ROWS;
    }
    throw new MalformedException(
        "it has %s, where a record has \"key\" and \"value\"; %s"
            .formatted(Names.list(first.members().keySet()), advice(first)));
  }

  private static String advice(Json.Struct first) {
    if (Stream.of("put", "delete", "operations").anyMatch(first.members()::containsKey)) {
      return "give a file of operations to kv batch";
    }
    if (first.get("key") != null) {
      String numbers =
          Stream.of("version", "flags")
              .filter(name ->
                  first.get(name) instanceof Json member && !member.toString().matches("\\d+"))
              .map(name -> "in an export, \"" + name + "\" would be a whole number; ")
              .collect(Collectors.joining());
      return numbers
          + "--key key stores the other members as an object, and --value NAME stores one of them";
    }
    return "name the member with the key in --key, or give --format map if each name is a key"
        + MemberPaths.adviceOnRows(first);
  }

  private List<Parsed> renamed(List<Parsed> records) throws MalformedException {
    var renamed = new ArrayList<Parsed>();
    for (Parsed record : records) {
      renamed.add(rows.renamed(record));
    }
    return renamed;
  }
}
