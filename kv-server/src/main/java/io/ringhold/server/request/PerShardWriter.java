package io.ringhold.server.request;

import io.ringhold.server.cluster.Keyspace;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.failure.Failure;
import io.ringhold.server.routing.ShardDispatcher;
import io.ringhold.server.shard.Command;
import io.ringhold.server.shard.Operation;
import io.ringhold.server.shard.Outcome;
import io.ringhold.server.shard.Receipt;
import io.ringhold.server.shard.Refusal;
import io.ringhold.server.shard.RequestIdentity;
import io.ringhold.server.shard.StorageKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Splits a write batch by shard and writes the parts in parallel. All carry the request's
/// identity, by which each shard deduplicates retries independently.
///
/// @param writer writes the operations of one shard
record PerShardWriter(
    ShardDispatcher shards, BiFunction<Command.Write, Caller, Result<StrongWrite.Done>> writer) {
  /// The operations of one shard, and their positions in the request.
  private record Part(List<Operation> operations, List<Integer> positions) {}

  private record Ended(List<Integer> positions, Result<StrongWrite.Done> result) {}

  private record Lost(List<Integer> positions, Failure why) {}

  /// Whether a write that is not a transaction may be split by shard, instead of being sent whole.
  ///
  /// @throws Failure if the write names no scope, and its keys belong to different shards
  static boolean mayBeDivided(
      ShardDispatcher shards, Command.Write write, StrongWrite.Scope scope, Caller caller) {
    // If another node's part was split since, that node has to divide it: an answer to it has room
    // for the versions of one shard.
    if (scope == StrongWrite.Scope.SINGLE
        || (scope == StrongWrite.Scope.DIVIDED && caller.endsHere())) {
      return false;
    }
    // Keys with different hashes may be in one shard today, and in two as soon as that is split.
    if (scope == StrongWrite.Scope.PER_SHARD
        || scope == StrongWrite.Scope.ATOMIC
        || shareTag(write)) {
      return true;
    }
    if (shards.isOfOneShard(write)) {
      return false;
    }
    throw Errors.invalid(
        "CROSS_SHARD_BATCH",
        "the keys of the batch belong to different shards, and it names no scope. Ask for ATOMIC or PER_SHARD");
  }

  static boolean shareTag(Command.Write write) {
    return write.operations().stream().map(one -> StorageKeys.hash(one.key())).distinct().count()
        == 1;
  }

  StrongWrite.Done write(Command.Write write, Caller caller) throws InterruptedException {
    int count = write.operations().size();
    var whole = new Part(write.operations(), IntStream.range(0, count).boxed().toList());
    Long[] versions = new Long[count];
    Boolean[] existed = new Boolean[count];
    List<Receipt> receipts = new ArrayList<>();
    List<Lost> lost = new ArrayList<>();
    List<Ended> parts = write(whole, write.identity(), caller);
    for (Ended part : parts) {
      switch (part.result()) {
        case Result.Failed<StrongWrite.Done>(var why) -> lost.add(new Lost(part.positions(), why));
        case Result.Done<StrongWrite.Done>(var done) -> {
          receipts.addAll(done.receipts());
          for (int i = 0; i < done.versions().size(); i++) {
            versions[part.positions().get(i)] = done.versions().get(i);
            existed[part.positions().get(i)] = done.eachExisted().get(i);
          }
        }
      }
    }
    if (lost.isEmpty()) {
      return new StrongWrite.Done(List.of(versions), receipts, List.of(existed), 0);
    }
    Failure worst = Errors.worst(lost.stream().map(part -> inWhole(part.why(), lost)).toList());
    if (lost.size() == parts.size()) {
      throw worst;
    }
    // The error of one part ("not applied") would be wrong for the whole batch.
    throw Errors.unfinishedBatch(parts.size() - lost.size(), parts.size(), worst);
  }

  private List<Ended> write(Part whole, @Nullable RequestIdentity identity, Caller caller)
      throws InterruptedException {
    List<Part> parts = split(whole);
    if (parts.size() == 1) {
      Result<StrongWrite.Done> result =
          writer.apply(new Command.Write(identity, whole.operations()), caller);
      // If the shard was split meanwhile, the operations may have to be divided again.
      return result instanceof Result.Failed<StrongWrite.Done>(var why)
              && why.isRefusal(Refusal.Reason.SHARD_SPLIT)
              && split(whole).size() > 1
          ? write(whole, identity, caller)
          : List.of(new Ended(whole.positions(), result));
    }
    List<Result<List<Ended>>> results =
        caller.inParallel(parts, part -> Result.of(() -> write(part, identity, caller.anywhere())));
    List<Ended> ended = new ArrayList<>();
    for (int p = 0; p < parts.size(); p++) {
      switch (results.get(p)) {
        case Result.Done<List<Ended>>(var some) -> ended.addAll(some);
        case Result.Failed<List<Ended>>(var why) ->
            ended.add(new Ended(parts.get(p).positions(), new Result.Failed<>(why)));
      }
    }
    return ended;
  }

  private List<Part> split(Part whole) {
    Map<Integer, Part> byShard = new TreeMap<>();
    for (int i = 0; i < whole.operations().size(); i++) {
      Operation operation = whole.operations().get(i);
      int shard = shards.shardOf(Keyspace.userKey(operation.key()));
      Part part =
          byShard.computeIfAbsent(shard, _ -> new Part(new ArrayList<>(), new ArrayList<>()));
      part.operations().add(operation);
      part.positions().add(whole.positions().get(i));
    }
    return List.copyOf(byShard.values());
  }

  /// Converts the index of a failed condition from one shard's part to the whole batch. Parts with
  /// the same failure are joined for that: they repeat the result of one attempt before a split.
  private static Failure inWhole(Failure failure, List<Lost> all) {
    if (!(failure.failedCondition() instanceof Outcome.ConditionFailed failed)) {
      return failure;
    }
    return all.stream()
        .filter(part -> failed.equals(part.why().failedCondition()))
        .flatMap(part -> part.positions().stream())
        .sorted()
        .skip(failed.operation())
        .findFirst()
        .map(position ->
            Errors.conditionFailed(
                new Outcome.ConditionFailed(failed.receipt(), position, failed.currentVersion())))
        .orElse(failure);
  }
}
