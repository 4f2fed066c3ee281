package io.ringhold.txn;

import io.ringhold.bytes.Bytes;
import java.util.List;

/// Encodes and decodes transaction commands, replies and rows, as `docs/reference/formats.md` draws
/// them. Equal things have equal bytes, and bad bytes cause an [IllegalArgumentException].
public final class TxnCodec {
  /// A reason is stored as its place here.
  static final List<TxnFailureReason> REASONS =
      List.of(
          TxnFailureReason.DEADLINE,
          TxnFailureReason.FULL,
          TxnFailureReason.TOO_LARGE,
          TxnFailureReason.FORGOTTEN,
          TxnFailureReason.ANSWER_LOST);

  private TxnCodec() {}

  public static Bytes encode(TxnLogCommand command) {
    return new TxnEncoder().command(command).done();
  }

  public static TxnLogCommand command(Bytes encoded) {
    return TxnDecoder.whole(encoded, TxnDecoder::command);
  }

  public static Bytes encode(TxnReply reply) {
    return new TxnEncoder().reply(reply).done();
  }

  public static TxnReply reply(Bytes encoded) {
    return TxnDecoder.whole(encoded, TxnDecoder::reply);
  }

  /// The row's key in the store. Those of earlier transactions come first.
  public static Bytes name(TxnRow.Name name) {
    return new TxnEncoder().name(name).done();
  }

  /// Above the names of all transactions that were issued earlier, and below all others.
  public static Bytes firstName(long issuedAtMs) {
    return new TxnEncoder().issuedAt(issuedAtMs).done();
  }

  /// The [TxnRow#key] of the row with this name.
  public static Bytes keyIn(Bytes name) {
    return TxnDecoder.whole(name, TxnDecoder::name).key();
  }

  /// Without what its name says.
  public static Bytes encode(TxnRow row) {
    return new TxnEncoder().row(row).done();
  }

  public static TxnRow row(Bytes name, Bytes value) {
    TxnDecoder.Name known = TxnDecoder.whole(name, TxnDecoder::name);
    return TxnDecoder.whole(value, decoder -> decoder.row(known));
  }
}
