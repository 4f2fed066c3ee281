package io.ringhold.txn;

import io.ringhold.bytes.Bytes;
import java.util.List;

/// The bytes of commands, replies and rows, as `docs/reference/formats.md` draws them. Equal things have
/// equal bytes, and bad bytes cause an [IllegalArgumentException].
public final class Formats {
  /// A reason is stored as its place here.
  static final List<Reason> REASONS =
      List.of(Reason.DEADLINE, Reason.FULL, Reason.TOO_LARGE, Reason.FORGOTTEN, Reason.ANSWER_LOST);

  private Formats() {}

  public static Bytes encode(Command command) {
    return new Encoder().command(command).done();
  }

  public static Command command(Bytes encoded) {
    return Decoder.whole(encoded, Decoder::command);
  }

  public static Bytes encode(Reply reply) {
    return new Encoder().reply(reply).done();
  }

  public static Reply reply(Bytes encoded) {
    return Decoder.whole(encoded, Decoder::reply);
  }

  /// The row's key in the store. Those of earlier transactions come first.
  public static Bytes name(Row.Name name) {
    return new Encoder().name(name).done();
  }

  /// Above the names of all transactions that were issued earlier, and below all others.
  public static Bytes firstName(long issuedAtMs) {
    return new Encoder().issuedAt(issuedAtMs).done();
  }

  /// The [Row#key] of the row with this name.
  public static Bytes keyIn(Bytes name) {
    return Decoder.whole(name, Decoder::name).key();
  }

  /// Without what its name says.
  public static Bytes encode(Row row) {
    return new Encoder().row(row).done();
  }

  public static Row row(Bytes name, Bytes value) {
    Decoder.Name known = Decoder.whole(name, Decoder::name);
    return Decoder.whole(value, decoder -> decoder.row(known));
  }
}
