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
import org.jspecify.annotations.Nullable;

/// Batches: of one shard, or split by shard when the client asks for that.
public final class Batches {
  private Batches() {}

  /// The operations of one shard, and their positions in the request.
  private record Part(List<Operation> operations, List<Integer> positions) {}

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
          && split(node, operations).size() == 1) {
        return Responses.batch(node.calls().write(keyspace, write, caller));
      }
      throw Errors.invalid(
          "CROSS_SHARD_BATCH",
          "the keys of the batch can belong to different shards, and a batch is atomic only within one. Give the keys one {tag}, or ask for scope PER_SHARD");
    }
    return write(node, keyspace, write, caller);
  }

  /// Else they may be in one shard today, and in two as soon as that is split.
  private static boolean haveOneHash(List<Operation> operations) {
    return operations.stream()
            .mapToLong(operation -> StorageKeys.hash(operation.key()))
            .distinct()
            .count()
        == 1;
  }

  private static List<Part> split(ServingNode node, List<Operation> operations) {
    Map<Integer, Part> byShard = new TreeMap<>();
    for (int i = 0; i < operations.size(); i++) {
      Operation operation = operations.get(i);
      Part part =
          byShard.computeIfAbsent(
              node.calls().shardOf(Keyspace.userKey(operation.key())),
              _ -> new Part(new ArrayList<>(), new ArrayList<>()));
      part.operations().add(operation);
      part.positions().add(i);
    }
    return List.copyOf(byShard.values());
  }

  private static BatchResponse write(
      ServingNode node, Keyspace keyspace, Command.Write write, Caller caller)
      throws InterruptedException {
    List<Part> parts = split(node, write.operations());
    if (parts.size() == 1) {
      return writePart(node, keyspace, write, caller);
    }
    // Before the first part is written, not with each.
    node.calls().requirePermitted(keyspace, write, caller);
    node.calls().admit(caller);
    return inParts(node, keyspace, write.identity(), parts, caller.admitted());
  }

  /// The shard may be split meanwhile, and then these are operations of two.
  private static BatchResponse writePart(
      ServingNode node, Keyspace keyspace, Command.Write write, Caller caller)
      throws InterruptedException {
    Outcome outcome = node.calls().write(keyspace, write, caller);
    return outcome instanceof Outcome.Refused(var refusal)
            && refusal.reason() == Refusal.Reason.SHARD_SPLIT
            && split(node, write.operations()).size() > 1
        ? write(node, keyspace, write, caller)
        : Responses.batch(outcome);
  }

  /// Each part under the request's own identity: the shards remember it independently.
  private static BatchResponse inParts(
      ServingNode node,
      Keyspace keyspace,
      @Nullable RequestIdentity identity,
      List<Part> parts,
      Caller caller)
      throws InterruptedException {
    List<Callable<BatchResponse>> writes = new ArrayList<>();
    for (Part part : parts) {
      Command.Write write = new Command.Write(identity, part.operations());
      writes.add(Context.current().wrap(() -> writePart(node, keyspace, write, caller)));
    }
    Long[] versions = new Long[parts.stream().mapToInt(part -> part.positions().size()).sum()];
    BatchResponse.Builder response = BatchResponse.newBuilder();
    List<RuntimeException> failures = new ArrayList<>();
    try (ExecutorService perShard = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<BatchResponse>> done = perShard.invokeAll(writes);
      for (int p = 0; p < parts.size(); p++) {
        if (done.get(p).state() == Future.State.FAILED) {
          failures.add(inWhole(failure(done.get(p)), parts.get(p).positions()));
          continue;
        }
        BatchResponse part = done.get(p).resultNow();
        response.addAllReceipts(part.getReceiptsList());
        for (int i = 0; i < part.getVersionsCount(); i++) {
          versions[parts.get(p).positions().get(i)] = part.getVersions(i);
        }
      }
    }
    if (failures.isEmpty()) {
      return response.addAllVersions(List.of(versions)).build();
    }
    throw failures.size() == parts.size() ? worst(failures) : inPart(parts.size(), failures);
  }

  private static RuntimeException failure(Future<BatchResponse> part) {
    return part.exceptionNow() instanceof RuntimeException failure
        ? failure
        : new IllegalStateException(part.exceptionNow());
  }

  /// A part counts its own operations, the caller those of the whole batch.
  static RuntimeException inWhole(RuntimeException failure, List<Integer> positions) {
    return failure instanceof StatusRuntimeException answer
            && ErrorReader.outcome(answer).orElse(null)
                instanceof Outcome.ConditionFailed(var receipt, var operation, var version)
        ? Errors.conditionFailed(
            new Outcome.ConditionFailed(receipt, positions.get(operation), version))
        : failure;
  }

  /// What may be applied, now or by an earlier attempt, decides over what surely is not.
  static RuntimeException worst(List<RuntimeException> failures) {
    return failures.stream().min(Comparator.comparingInt(Batches::certainty)).orElseThrow();
  }

  private static int certainty(RuntimeException failure) {
    if (failure instanceof Denied) {
      return 2;
    }
    if (ErrorReader.info(failure).isEmpty() || ErrorReader.isIndeterminate(failure)) {
      return 0;
    }
    return ErrorReader.isSessionExpired(failure) ? 1 : 2;
  }

  /// What one part says of itself ("not applied") would be wrong for the whole.
  private static RuntimeException inPart(int parts, List<RuntimeException> failures) {
    return Errors.indeterminate(
        "%d of the batch's %d parts, one for each shard, are applied and %d are not: %s"
            .formatted(
                parts - failures.size(), parts, failures.size(), failures.getFirst().getMessage()));
  }
}
