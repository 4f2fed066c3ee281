package io.ringhold.txn;

import io.ringhold.bytes.Bytes;
import java.util.Map;

/// How one call of a transaction ends.
public sealed interface Outcome {
  /// @param written each write of a committed transaction. All shards have applied theirs
  record Answered(Answer answer, Map<Bytes, Written> written) implements Outcome {}

  /// This call has applied nothing, and never will.
  record NotApplied(Reason reason) implements Outcome {}

  /// This call may have been applied, or may be later.
  record Unknown(Reason reason) implements Outcome {}
}
