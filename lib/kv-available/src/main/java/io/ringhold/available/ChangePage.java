package io.ringhold.available;

import io.ringhold.bytes.Bytes;
import java.util.Map;

/// The result of reading the changes of a shard.
public sealed interface ChangePage {
  /// @param keys each with every write that was acknowledged before this page was asked for
  /// @param endsPass whether the pages so far have every write that was acknowledged before the
  ///   first page of this pass was asked for
  record Read(Map<Bytes, Siblings> keys, ChangePosition next, boolean endsPass)
      implements ChangePage {}

  /// The replicas that answer may all lack an acknowledged write. The position stays valid.
  record TooFewReplicas() implements ChangePage {}

  /// No replica that answers knows all keys that were deleted since the position.
  record PositionGone() implements ChangePage {}
}
