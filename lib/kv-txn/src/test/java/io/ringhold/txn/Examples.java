package io.ringhold.txn;

import static java.util.Objects.requireNonNull;

import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Short ways to say what the tests of single rules need.
final class Examples {
  static final Bytes A = Bytes.utf8("a");
  static final Bytes B = Bytes.utf8("b");
  static final Bytes C = Bytes.utf8("c");
  static final IntentResolution ABORTED = new IntentResolution.Aborted();
  static final TxnReply DONE = new TxnReply.Done(Map.of());
  static final TxnLimits LIMITS = new TxnLimits(100, 10_000, 80_000, 20, 10, 600);

  private Examples() {}

  static TxnId issuedAt(long ms) {
    return new TxnId(ms, Bytes.utf8("client"), ms);
  }

  /// The first of a transaction whose anchor is [#A].
  static Attempt attempt(long issuedAtMs) {
    return new Attempt(issuedAt(issuedAtMs), A, 1, 0);
  }

  static Txn putting(String value, Bytes... keys) {
    return new Txn(
        List.of(),
        List.of(),
        Stream.of(keys).<TxnWrite>map(key -> new TxnWrite.Put(key, Bytes.utf8(value), 0)).toList());
  }

  static Txn reading(Bytes... keys) {
    return new Txn(List.of(), List.of(keys), List.of());
  }

  static TxnAnswer.Committed committedAt(long timeMs) {
    return new TxnAnswer.Committed(timeMs, Map.of());
  }

  static TxnReply decided(Attempt attempt, TxnAnswer answer, Bytes... unresolved) {
    return decided(attempt, answer, Map.of(), unresolved);
  }

  static TxnReply decided(
      Attempt attempt, TxnAnswer answer, Map<Bytes, TxnWriteResult> written, Bytes... unresolved) {
    return new TxnReply.Decided(
        new TxnRow.Decision(attempt, answer, written, List.of(unresolved), 0));
  }

  /// Of a put without a time to live.
  static TxnWriteResult version(long version) {
    return new TxnWriteResult(version, false, Value.NEVER);
  }

  static TxnAction send(TxnLogCommand command) {
    return new TxnAction.Send(command);
  }

  static boolean isIn(KeyRange range, Bytes key) {
    return key.compareTo(range.from()) >= 0 && key.compareTo(requireNonNull(range.to())) < 0;
  }
}
