package io.ringhold.server.edge.kv;

import io.grpc.Context;
import io.grpc.StatusRuntimeException;
import io.ringhold.api.v1.BatchRequest;
import io.ringhold.api.v1.BatchResponse;
import io.ringhold.available.Verb;
import io.ringhold.server.access.Denied;
import io.ringhold.server.cluster.Keyspace;
import io.ringhold.server.edge.calls.Calls;
import io.ringhold.server.node.ServingNode;
import io.ringhold.server.routing.Caller;
import io.ringhold.server.routing.ShardCalls;
import io.ringhold.server.shard.Command;
import io.ringhold.server.shard.Operation;
import io.ringhold.server.shard.Outcome;
import io.ringhold.server.shard.Refusal;
import io.ringhold.server.shard.RequestIdentity;
import io.ringhold.server.shard.StorageKeys;
import io.ringhold.server.wire.ErrorReader;
import io.ringhold.server.wire.Errors;
import io.ringhold.server.wire.Requests;
import io.ringhold.server.wire.Responses;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Batches: of one shard, or split by shard when the client asks for that.
public final class Batches {
  private Batches() {}

  /// The operations of one shard, and their positions in the request.
  private record Part(List<Operation> operations, List<Integer> positions) {
    static Part of(List<Operation> all) {
      return new Part(all, IntStream.range(0, all.size()).boxed().toList());
    }
  }

  private sealed interface Done {}

  private record Applied(List<Integer> positions, BatchResponse answer) implements Done {}

  private record Failed(List<Integer> positions, RuntimeException why) implements Done {}

  public static BatchResponse write(ServingNode node, BatchRequest request)
      throws InterruptedException {
    Keyspace keyspace = Keyspaces.named(node, request.getKeyspace(), Verb.ATOMIC_BATCH);
    List<Operation> operations = Requests.operations(keyspace, request);
    Command.Write write = new Command.Write(Requests.identity(request), operations);
    Caller caller = Calls.caller();
    if (caller.endsHere() && request.getScope() == BatchRequest.Scope.SCOPE_UNSPECIFIED) {
      // Another node's part. If the shard was split since, that node has to divide it: an answer to
      // it has room for the versions of one shard.
      return Responses.batch(node.calls().write(keyspace, write, caller));
    }
    if (request.getScope() != BatchRequest.Scope.PER_SHARD && !haveOneHash(operations)) {
      // Clients that use `Kv/Map` divide a batch by shard themselves, and name no scope.
      if (request.getScope() == BatchRequest.Scope.SCOPE_UNSPECIFIED
          && split(node.calls(), Part.of(operations)).size() == 1) {
        return Responses.batch(node.calls().write(keyspace, write, caller));
      }
      throw Errors.invalid(
          "CROSS_SHARD_BATCH",
          "the keys of the batch can belong to different shards, and a batch is atomic only within one. Give the keys one {tag}, or ask for scope PER_SHARD");
    }
    return perShard(node.calls(), keyspace, write, caller);
  }

  /// Else they may be in one shard today, and in two as soon as that is split.
  private static boolean haveOneHash(List<Operation> operations) {
    return operations.stream()
            .mapToLong(operation -> StorageKeys.hash(operation.key()))
            .distinct()
            .count()
        == 1;
  }

  private static List<Part> split(ShardCalls calls, Part whole) {
    Map<Integer, Part> byShard = new TreeMap<>();
    for (int i = 0; i < whole.operations().size(); i++) {
      Operation operation = whole.operations().get(i);
      Part part =
          byShard.computeIfAbsent(
              calls.shardOf(Keyspace.userKey(operation.key())),
              _ -> new Part(new ArrayList<>(), new ArrayList<>()));
      part.operations().add(operation);
      part.positions().add(whole.positions().get(i));
    }
    return List.copyOf(byShard.values());
  }

  /// Writes the operations of each shard as a batch of their own.
  public static BatchResponse perShard(
      ShardCalls calls, Keyspace keyspace, Command.Write write, Caller caller)
      throws InterruptedException {
    Long[] versions = new Long[write.operations().size()];
    BatchResponse.Builder response = BatchResponse.newBuilder();
    List<Failed> failures = new ArrayList<>();
    List<Done> parts =
        new Writer(calls, keyspace, write.identity()).write(Part.of(write.operations()), caller);
    for (Done part : parts) {
      switch (part) {
        case Failed failed -> failures.add(failed);
        case Applied(var positions, var answer) -> {
          response.addAllReceipts(answer.getReceiptsList());
          for (int i = 0; i < answer.getVersionsCount(); i++) {
            versions[positions.get(i)] = answer.getVersions(i);
          }
        }
      }
    }
    if (failures.isEmpty()) {
      return response.addAllVersions(List.of(versions)).build();
    }
    RuntimeException worst =
        worst(failures.stream().map(failed -> inWhole(failed.why(), failures)).toList());
    // What one part says of itself ("not applied") would be wrong for the whole.
    throw failures.size() == parts.size()
        ? worst
        : Errors.indeterminate(
            "%d of the batch's %d parts, one for each shard, are applied; of the others: %s"
                .formatted(parts.size() - failures.size(), parts.size(), worst.getMessage()));
  }

  /// Writes each part under the request's own identity: the shards remember it independently.
  private record Writer(ShardCalls calls, Keyspace keyspace, @Nullable RequestIdentity identity) {
    List<Done> write(Part whole, Caller caller) throws InterruptedException {
      List<Part> parts = split(calls, whole);
      Command.Write write = new Command.Write(identity, whole.operations());
      if (parts.size() > 1) {
        // Before the first part is written, not with each.
        calls.requirePermitted(keyspace, write, caller);
        calls.admit(caller);
        // The sender took them for one shard's, and cannot be sent on to the leaders of several.
        return sideBySide(parts, new Caller(caller.who(), caller.deadline(), false).admitted());
      }
      Outcome outcome = calls.write(keyspace, write, caller);
      // The shard may be split meanwhile, and then these are operations of two.
      return outcome instanceof Outcome.Refused(var refusal)
              && refusal.reason() == Refusal.Reason.SHARD_SPLIT
              && split(calls, whole).size() > 1
          ? write(whole, caller)
          : List.of(new Applied(whole.positions(), Responses.batch(outcome)));
    }

    private List<Done> sideBySide(List<Part> parts, Caller caller) throws InterruptedException {
      List<Callable<List<Done>>> writes = new ArrayList<>();
      parts.forEach(part -> writes.add(Context.current().wrap(() -> write(part, caller))));
      List<Done> done = new ArrayList<>();
      try (ExecutorService perShard = Executors.newVirtualThreadPerTaskExecutor()) {
        List<Future<List<Done>>> ended = perShard.invokeAll(writes);
        for (int p = 0; p < parts.size(); p++) {
          if (ended.get(p).state() == Future.State.FAILED) {
            done.add(new Failed(parts.get(p).positions(), failure(ended.get(p))));
          } else {
            done.addAll(ended.get(p).resultNow());
          }
        }
      }
      return done;
    }
  }

  private static RuntimeException failure(Future<?> part) {
    return part.exceptionNow() instanceof RuntimeException failure
        ? failure
        : new IllegalStateException(part.exceptionNow());
  }

  /// A shard counts the operations that it has judged together, the caller those of the whole
  /// batch. Parts that repeat one judgement were one part at an attempt before a split.
  private static RuntimeException inWhole(RuntimeException failure, List<Failed> all) {
    if (!(judgement(failure) instanceof Outcome.ConditionFailed failed)) {
      return failure;
    }
    return all.stream()
        .filter(part -> failed.equals(judgement(part.why())))
        .flatMap(part -> part.positions().stream())
        .sorted()
        .skip(failed.operation())
        .findFirst()
        .<RuntimeException>map(position ->
            Errors.conditionFailed(
                new Outcome.ConditionFailed(failed.receipt(), position, failed.currentVersion())))
        .orElse(failure);
  }

  private static Outcome.@Nullable ConditionFailed judgement(RuntimeException failure) {
    return failure instanceof StatusRuntimeException answer
            && ErrorReader.outcome(answer).orElse(null) instanceof Outcome.ConditionFailed failed
        ? failed
        : null;
  }

  /// What may be applied, now or by an earlier attempt, decides over what surely is not.
  static RuntimeException worst(List<RuntimeException> failures) {
    return failures.stream().min(Comparator.comparingInt(Batches::certainty)).orElseThrow();
  }

  private static int certainty(RuntimeException failure) {
    if (judgement(failure) != null) {
      // Only this says that no earlier attempt was applied either, and clients rely on it.
      return 3;
    }
    if (failure instanceof Denied) {
      return 2;
    }
    if (ErrorReader.info(failure).isEmpty() || ErrorReader.isIndeterminate(failure)) {
      return 0;
    }
    return ErrorReader.isSessionExpired(failure) ? 1 : 2;
  }
}
