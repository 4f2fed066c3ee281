package io.ringhold.sql;

import io.ringhold.bytes.Bytes;
import io.ringhold.json.JsonText;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.zip.CRC32;

/// The continuation token of an SQL statement. It holds all state, so any node can continue, and no
/// node keeps anything. It gives no rights: each call checks them again.
///
/// @param returned the number of rows returned so far, for LIMIT
/// @param kept the groups or sorted rows so far
/// @param undecided see [RowNotices]
record Cursor(
    Bytes position,
    long returned,
    List<List<Value>> kept,
    long undecided,
    IsolationState isolation) {
  private static final Cursor START =
      new Cursor(Bytes.EMPTY, 0, List.of(), RowNotices.ALL_UNDECIDED, IsolationState.Matches.NONE);
  private static final int SNAPSHOT = 1;
  private static final int MATCHES = 2;
  private static final int ROW_BY_ROW = 3;

  Cursor withIsolation(IsolationState other) {
    return new Cursor(position, returned, kept, undecided, other);
  }

  String encode(Sql.Call call) {
    var bytes = new ByteArrayOutputStream();
    try (var out = new DataOutputStream(bytes)) {
      out.writeInt(fingerprint(call));
      write(position, out);
      out.writeLong(returned);
      out.writeInt(kept.size());
      for (List<Value> row : kept) {
        out.writeInt(row.size());
        for (Value value : row) {
          out.writeBoolean(value instanceof Value.Text);
          write(value instanceof Value.Text(var text) ? text : value.json().bytes(), out);
        }
      }
      out.writeLong(undecided);
      writeIsolation(out);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes.toByteArray());
  }

  private void writeIsolation(DataOutputStream out) throws IOException {
    switch (isolation) {
      case IsolationState.Nothing _ -> {}
      case IsolationState.Snapshot(var text) -> {
        out.writeByte(SNAPSHOT);
        write(Bytes.utf8(text), out);
      }
      case IsolationState.Matches(var keys, var bytes) -> {
        out.writeByte(MATCHES);
        out.writeInt(keys.size());
        for (Bytes key : keys) {
          write(key, out);
        }
        out.writeLong(bytes);
      }
      case IsolationState.RowByRow(var why) -> {
        out.writeByte(ROW_BY_ROW);
        out.writeUTF(why.name());
      }
    }
  }

  private static int fingerprint(Sql.Call call) {
    var parameters = new CRC32();
    for (Value parameter : call.parameters()) {
      parameters.update(parameter.json().bytes().array());
      parameters.update(',');
    }
    return call.statement().hashCode() ^ (int) parameters.getValue();
  }

  private static void write(Bytes bytes, DataOutputStream out) throws IOException {
    out.writeInt(bytes.length());
    out.write(bytes.array());
  }

  static Cursor decode(Sql.Call call) {
    String cursor = call.cursor();
    if (cursor.isEmpty()) {
      return START;
    }
    try (var in =
        new DataInputStream(new ByteArrayInputStream(Base64.getUrlDecoder().decode(cursor)))) {
      if (in.readInt() != fingerprint(call)) {
        throw foreign();
      }
      Bytes position = read(in);
      long returned = in.readLong();
      List<List<Value>> kept = rows(in);
      // The cursor of an older node ends after the rows, or after the bits of the notices.
      long undecided = in.available() > 0 ? in.readLong() : 0;
      IsolationState isolation = isolation(in, position);
      if (call.demandsSnapshot() != (isolation instanceof IsolationState.Snapshot)) {
        throw SqlException.invalid(
            "the cursor is from a call %s a snapshot; nothing was read. Ask for one with all calls of a statement, or with none"
                .formatted(call.demandsSnapshot() ? "without" : "with"));
      }
      return new Cursor(position, returned, kept, undecided, isolation);
    } catch (IOException | IllegalArgumentException | JsonText.InvalidException _) {
      throw foreign();
    }
  }

  private static IsolationState isolation(DataInputStream in, Bytes position) throws IOException {
    if (in.available() == 0) {
      return new IsolationState.Nothing();
    }
    return switch (in.readByte()) {
      case SNAPSHOT -> {
        if (read(in).text() instanceof String text && !text.isEmpty()) {
          yield new IsolationState.Snapshot(text);
        }
        throw foreign();
      }
      case MATCHES -> matches(in, position);
      case ROW_BY_ROW -> new IsolationState.RowByRow(NonAtomicReason.valueOf(in.readUTF()));
      default -> throw foreign();
    };
  }

  /// Decodes the keys that an UPDATE or DELETE has matched so far. It rejects the cursor unless
  /// they ascend and lie before the scan position, so that no row changes twice.
  private static IsolationState.Matches matches(DataInputStream in, Bytes position)
      throws IOException {
    List<Bytes> keys = new ArrayList<>();
    Bytes last = Bytes.EMPTY;
    for (int left = in.readInt(); left > 0; left--) {
      Bytes key = read(in);
      keys.add(key);
      if (key.compareTo(last) <= 0
          || key.compareTo(position) >= 0
          || NonAtomicReason.of(keys.size(), 0, true).isPresent()) {
        throw foreign();
      }
      last = key;
    }
    return new IsolationState.Matches(keys, in.readLong());
  }

  private static List<List<Value>> rows(DataInputStream in) throws IOException {
    List<List<Value>> rows = new ArrayList<>();
    long bytes = 0;
    for (int left = in.readInt(); left > 0; left--) {
      List<Value> row = new ArrayList<>();
      rows.add(row);
      CallBudget.requireRoom(rows.size(), bytes);
      for (int columns = in.readInt(); columns > 0; columns--) {
        row.add(in.readBoolean() ? new Value.Text(read(in)) : Value.of(JsonText.parse(read(in))));
        bytes += CallBudget.bytes(row.getLast());
        CallBudget.requireRoom(rows.size(), bytes);
      }
    }
    return rows;
  }

  private static Bytes read(DataInputStream in) throws IOException {
    return Bytes.wrap(in.readNBytes(in.readInt()));
  }

  List<List<Value>> keptOfWidth(int columns) {
    if (kept.stream().anyMatch(row -> row.size() != columns)) {
      throw foreign();
    }
    return kept;
  }

  static SqlException foreign() {
    return SqlException.invalid(
        "the cursor does not belong to this statement. Send it unchanged, with exactly the same statement and parameters");
  }
}
