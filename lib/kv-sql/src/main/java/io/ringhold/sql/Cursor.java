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
import java.util.BitSet;
import java.util.List;
import java.util.zip.CRC32;

/// The continuation token of an SQL statement. It holds all state, so any node can continue, and no
/// node keeps anything. It gives no rights: each call checks them again.
///
/// Nodes of 0.3.0 ignore what follows the first [IsolationState]. So that one is a state which they
/// know and from which they can continue, and the actual state comes last.
///
/// @param returned the number of rows returned so far, for LIMIT
/// @param kept the groups or sorted rows so far
/// @param suspected see [MistakeDetector]
record Cursor(
    Bytes position,
    long returned,
    List<List<Value>> kept,
    BitSet suspected,
    IsolationState isolation) {
  static final Cursor START =
      new Cursor(Bytes.EMPTY, 0, List.of(), new BitSet(), IsolationState.Matches.NONE);
  private static final int SNAPSHOT = 1;
  private static final int MATCHES = 2;
  private static final int ROW_BY_ROW = 3;
  private static final int CHECKING = 4;
  private static final int COUNTED_SNAPSHOT = 5;

  /// Whether no call has read a row yet. Every later position is a key or follows one.
  boolean isStart() {
    return position.length() == 0;
  }

  Cursor withIsolation(IsolationState other) {
    return new Cursor(position, returned, kept, suspected, other);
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
      out.writeLong(0); // Nodes of 0.3.0 keep their notices here, and 0 means none.
      writeKnownIsolation(call, out);
      write(Bytes.wrap(suspected.toByteArray()), out);
      writeNewIsolation(out);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes.toByteArray());
  }

  private void writeKnownIsolation(Sql.Call call, DataOutputStream out) throws IOException {
    switch (isolation) {
      // Those nodes refuse a snapshot in the cursor unless the call demands one.
      case IsolationState.Snapshot(var text, _) when call.demandsSnapshot() -> {
        out.writeByte(SNAPSHOT);
        write(Bytes.utf8(text), out);
      }
      case IsolationState.Nothing _, IsolationState.Snapshot _ ->
          write(IsolationState.Matches.NONE, out);
      case IsolationState.Matches matches -> write(matches, out);
      case IsolationState.Checking(_, var why) -> write(ROW_BY_ROW, why, out);
      case IsolationState.RowByRow(var why) -> write(ROW_BY_ROW, why, out);
    }
  }

  private void writeNewIsolation(DataOutputStream out) throws IOException {
    if (isolation instanceof IsolationState.Snapshot(var text, var restarts)) {
      out.writeByte(COUNTED_SNAPSHOT);
      write(Bytes.utf8(text), out);
      out.writeByte(restarts);
    } else if (isolation instanceof IsolationState.Checking(var next, var why)) {
      write(CHECKING, why, out);
      write(next, out);
    }
  }

  private static void write(IsolationState.Matches matches, DataOutputStream out)
      throws IOException {
    out.writeByte(MATCHES);
    out.writeInt(matches.keys().size());
    for (Bytes key : matches.keys()) {
      write(key, out);
    }
    out.writeLong(matches.bytes());
  }

  private static void write(int tag, NonAtomicReason why, DataOutputStream out) throws IOException {
    out.writeByte(tag);
    out.writeUTF(why.name());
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
      // The cursor of an older node can end before each of the following parts.
      in.skipBytes(Long.BYTES);
      IsolationState known = isolation(in, position, new IsolationState.Nothing());
      BitSet suspected = in.available() > 0 ? BitSet.valueOf(read(in).array()) : new BitSet();
      IsolationState isolation = isolation(in, position, known);
      if (call.demandsSnapshot() && !(isolation instanceof IsolationState.Snapshot)) {
        throw SqlException.invalid(
            "the cursor is from a call without a snapshot; nothing was read. Ask for one with the first call of a statement");
      }
      return new Cursor(position, returned, kept, suspected, isolation);
    } catch (IOException | IllegalArgumentException | JsonText.InvalidException _) {
      throw foreign();
    }
  }

  private static IsolationState isolation(DataInputStream in, Bytes position, IsolationState atEnd)
      throws IOException {
    if (in.available() == 0) {
      return atEnd;
    }
    return switch (in.readByte()) {
      case SNAPSHOT -> new IsolationState.Snapshot(token(in), 0);
      case COUNTED_SNAPSHOT -> new IsolationState.Snapshot(token(in), in.readUnsignedByte());
      case MATCHES -> matches(in, position);
      case ROW_BY_ROW -> new IsolationState.RowByRow(NonAtomicReason.valueOf(in.readUTF()));
      case CHECKING -> {
        var why = NonAtomicReason.valueOf(in.readUTF());
        yield new IsolationState.Checking(read(in), why);
      }
      default -> throw foreign();
    };
  }

  private static String token(DataInputStream in) throws IOException {
    if (read(in).text() instanceof String text && !text.isEmpty()) {
      return text;
    }
    throw foreign();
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
