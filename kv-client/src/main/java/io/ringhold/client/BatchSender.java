package io.ringhold.client;

import static io.ringhold.client.AttemptFailure.CONDITION_FAILED;

import io.ringhold.api.v1.BatchOperation;
import io.ringhold.api.v1.BatchRequest;
import io.ringhold.api.v1.BatchResponse;
import io.ringhold.api.v1.KvGrpc;
import io.ringhold.client.KvException.Kind;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/// Sends a write batch, either as one atomic request or as parallel requests, one for each shard.
record BatchSender(ShardCaller calls, ProtoMapper.Guard guard) {
  /// Threads are reused, because starting one costs more than sending a small batch.
  private static final ExecutorService THREADS =
      Executors.newCachedThreadPool(DaemonThreads.named("ringhold-batch"));

  /// Sends the batch as one all-or-nothing request, to the shard whose leader will coordinate it.
  BatchResult atomic(String keyspace, List<Mutation> operations) {
    return batch(keyspace, operations, BatchRequest.Scope.ATOMIC);
  }

  private BatchResult batch(String keyspace, List<Mutation> operations, BatchRequest.Scope scope) {
    List<BatchOperation> wire =
        operations.stream().map(one -> ProtoMapper.operation(one, guard)).toList();
    var request =
        BatchRequest.newBuilder().setKeyspace(keyspace).setScope(scope).addAllOperations(wire);
    ShardCaller.Routing routing = AnchorRouting.of(wire);
    BatchResponse answer =
        calls.write(
            KvGrpc.getBatchMethod(), routing, identity -> request.setIdentity(identity).build());
    return new BatchResult(
        answer.getReceiptsList().stream().map(ProtoMapper::receipt).toList(),
        answer.getVersionsList());
  }

  BatchResult perShard(String keyspace, List<Mutation> operations, ClusterMap map) {
    Map<Integer, List<Integer>> positions = new TreeMap<>();
    for (int i = 0; i < operations.size(); i++) {
      positions
          .computeIfAbsent(map.shardOf(operations.get(i).key()), shard -> new ArrayList<>())
          .add(i);
    }
    if (positions.size() <= 1) {
      return ofShard(keyspace, operations);
    }
    List<Callable<Part>> parts =
        positions.values().stream()
            .<Callable<Part>>map(
                part -> calls.traces().wrap(() -> part(keyspace, operations, part))::get)
            .toList();
    return merge(operations.size(), List.copyOf(positions.values()), sideBySide(parts));
  }

  /// Sends one shard's operations. If the shard has been split since, the server divides them.
  private BatchResult ofShard(String keyspace, List<Mutation> operations) {
    return batch(keyspace, operations, BatchRequest.Scope.PER_SHARD);
  }

  private record Part(@Nullable BatchResult result, @Nullable KvException failure) {}

  private Part part(String keyspace, List<Mutation> operations, List<Integer> positions) {
    try {
      return new Part(ofShard(keyspace, positions.stream().map(operations::get).toList()), null);
    } catch (KvException e) {
      return new Part(null, inWhole(e, positions));
    }
  }

  // The server counts the operations of a part, the caller those of the whole batch.
  private static KvException inWhole(KvException failure, List<Integer> positions) {
    String inPart = failure.metadata().get("operation");
    if (inPart == null) {
      return failure;
    }
    String inWhole = positions.get(Integer.parseInt(inPart)).toString();
    var metadata = new HashMap<>(failure.metadata());
    metadata.put("operation", inWhole);
    return KvException.of(
        failure.kind(),
        failure.reason(),
        String.valueOf(failure.getMessage())
            .replace("operation " + inPart + " ", "operation " + inWhole + " "),
        metadata,
        failure.getCause());
  }

  private static List<Part> sideBySide(List<Callable<Part>> parts) {

    try {
      var done = new ArrayList<Part>();
      for (Future<Part> part : THREADS.invokeAll(parts)) {
        done.add(part.get());
      }
      return done;
    } catch (ExecutionException e) {
      throw new IllegalStateException(e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw KvException.of(
          Kind.INDETERMINATE,
          "INTERRUPTED",
          "the caller was interrupted; some parts of the batch may have been applied",
          Map.of(),
          e);
    }
  }

  private static BatchResult merge(int size, List<List<Integer>> positions, List<Part> parts) {
    var failures = parts.stream().map(Part::failure).filter(Objects::nonNull).toList();
    if (!failures.isEmpty()) {
      throw together(failures, parts.size());
    }
    var receipts = new ArrayList<Receipt>();
    var versions = new Long[size];
    for (int part = 0; part < parts.size(); part++) {
      var result = Objects.requireNonNull(parts.get(part).result());
      receipts.addAll(result.receipts());
      for (int i = 0; i < positions.get(part).size(); i++) {
        versions[positions.get(part).get(i)] = result.versions().get(i);
      }
    }
    return new BatchResult(receipts, List.of(versions));
  }

  // A batch of which a part has been applied is neither refused nor unapplied, whatever became of
  // the other parts.
  static KvException together(List<KvException> failures, int parts) {
    var worst = failures.stream().max(Comparator.comparingInt(BatchSender::weight)).orElseThrow();
    int applied = parts - failures.size();
    if (applied == 0) {
      return worst;
    }
    var metadata = new HashMap<>(worst.metadata());
    metadata.put("parts", Integer.toString(parts));
    metadata.put("parts_applied", Integer.toString(applied));
    // Callers expect failed conditions, so one of those must not hide another failure.
    metadata.put(
        "part_reason",
        failures.stream()
            .sorted(Comparator.comparingInt(BatchSender::weight).reversed())
            .map(BatchSender::partReason)
            .filter(reason -> !reason.equals(CONDITION_FAILED))
            .findFirst()
            .orElse(CONDITION_FAILED));
    return KvException.of(
        Kind.INDETERMINATE,
        "PARTIALLY_APPLIED",
        "%d of the batch's %d parts (one for each shard) were applied; of the others: %s"
            .formatted(applied, parts, worst.getMessage()),
        metadata,
        worst);
  }

  /// Returns the reason code with which one shard's part of a batch failed. If the node divided
  /// that part again after a shard split, the real reason is in the metadata `part_reason`.
  private static String partReason(KvException failure) {
    return failure.metadata().getOrDefault("part_reason", failure.reason());
  }

  private static int weight(KvException failure) {
    return switch (failure.kind()) {
      case UNAVAILABLE -> 0;
      case REFUSED -> 1;
      case INDETERMINATE -> partReason(failure).equals(CONDITION_FAILED) ? 2 : 3;
    };
  }
}
