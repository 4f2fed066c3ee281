package io.ringhold.server.request;

import io.ringhold.available.OperationContract;
import io.ringhold.server.shard.Condition;
import io.ringhold.server.shard.Operation;
import io.ringhold.server.shard.Outcome;
import io.ringhold.server.shard.ReadModifyWrite;
import io.ringhold.server.shard.Receipt;
import io.ringhold.server.shard.RequestIdentity;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// A client's request to put, edit or delete one or more keys of a STRONG keyspace.
///
/// @param operations the operations, whose keys have no keyspace prefix
public record StrongWrite(
    String keyspace, List<Operation> operations, @Nullable RequestIdentity identity, Scope scope) {
  public enum Scope {
    /// The write is a single operation, not a batch.
    SINGLE,
    ATOMIC,
    PER_SHARD,
    /// The sender has divided a batch by shard itself: another node, or a client of `Kv/Map`.
    DIVIDED
  }

  /// @param receipts one receipt for each shard that was written
  /// @param eachExisted for each operation that is a delete, whether its key existed
  /// @param number the result of a single edit, see [ReadModifyWrite.Stored]. With several
  ///   operations, it is the total size of the values whose time to live has changed
  public record Done(
      List<Long> versions, List<Receipt> receipts, List<Boolean> eachExisted, long number) {
    public static Done of(Outcome.Written written) {
      return new Done(
          // A renewal has no operation, but a version.
          IntStream.range(0, Math.max(1, written.existed().size()))
              .mapToObj(written::version)
              .toList(),
          List.of(written.receipt()),
          written.existed(),
          written.number());
    }

    /// Whether the key of a single delete existed.
    public boolean existed() {
      return eachExisted.contains(true);
    }
  }

  public StrongWrite(String keyspace, Operation operation, @Nullable RequestIdentity identity) {
    this(keyspace, List.of(operation), identity, Scope.SINGLE);
  }

  /// Returns the kind of operation that the keyspace's mode must support for this write.
  OperationContract verb() {
    if (scope != Scope.SINGLE) {
      return OperationContract.ATOMIC_BATCH;
    }
    return switch (operations.getFirst()) {
      case Operation.Put put when put.ttlMs() != 0 -> OperationContract.TIME_TO_LIVE;
      case Operation.Edit edit when !(edit.rewrite() instanceof ReadModifyWrite.Increment) ->
          OperationContract.TIME_TO_LIVE;
      case Operation one when !(one.condition() instanceof Condition.None) ->
          OperationContract.CONDITION;
      default ->
          identity == null ? OperationContract.VERSION_AND_RECEIPT : OperationContract.EXACTLY_ONCE;
    };
  }
}
