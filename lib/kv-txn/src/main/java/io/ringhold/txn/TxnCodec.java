package io.ringhold.txn;

import io.ringhold.bytes.Bytes;
import java.util.List;

/// Encodes and decodes transaction commands, replies and rows, as `docs/reference/formats.md` draws
/// them. Equal things have equal bytes, and bad bytes cause an [IllegalArgumentException].
public final class TxnCodec {
  /// The failure reasons in the order of their codes: a reason is encoded as its index here.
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

  /// Encodes a row's name as its key in the store. Rows of earlier transactions sort first.
  public static Bytes name(TxnRow.Name name) {
    return new TxnEncoder().name(name).done();
  }

  /// Returns the store key at which the records of transactions issued at this time or later begin.
  public static Bytes firstName(long issuedAtMs) {
    return new TxnEncoder().issuedAt(issuedAtMs).done();
  }

  /// Extracts the user's key from the store key of a transaction's lock, end marker or decision.
  public static Bytes keyIn(Bytes name) {
    return TxnDecoder.whole(name, TxnDecoder::name).key();
  }

  /// Encodes a lock, end marker or decision as a store value, without what its store key holds.
  public static Bytes encode(TxnRow row) {
    return new TxnEncoder().row(row).done();
  }

  public static TxnRow row(Bytes name, Bytes value) {
    TxnDecoder.Name known = TxnDecoder.whole(name, TxnDecoder::name);
    return TxnDecoder.whole(value, decoder -> decoder.row(known));
  }
}
