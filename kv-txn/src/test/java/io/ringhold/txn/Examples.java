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
  static final Fate ABORTED = new Fate.Aborted();
  static final Reply DONE = new Reply.Done(Map.of());
  static final Limits LIMITS = new Limits(100, 10_000, 20, 10, 600);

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
        Stream.of(keys).<Write>map(key -> new Write.Put(key, Bytes.utf8(value), 0)).toList());
  }

  static Txn reading(Bytes... keys) {
    return new Txn(List.of(), List.of(keys), List.of());
  }

  static Answer.Committed committedAt(long timeMs) {
    return new Answer.Committed(timeMs, Map.of());
  }

  static Reply decided(Attempt attempt, Answer answer, Bytes... unresolved) {
    return decided(attempt, answer, Map.of(), unresolved);
  }

  static Reply decided(
      Attempt attempt, Answer answer, Map<Bytes, Written> written, Bytes... unresolved) {
    return new Reply.Decided(new Row.Decision(attempt, answer, written, List.of(unresolved), 0));
  }

  /// Of a put without a time to live.
  static Written version(long version) {
    return new Written(version, false, Value.NEVER);
  }

  static Action send(Command command) {
    return new Action.Send(command);
  }

  static boolean isIn(KeyRange range, Bytes key) {
    return key.compareTo(range.from()) >= 0 && key.compareTo(requireNonNull(range.to())) < 0;
  }
}
