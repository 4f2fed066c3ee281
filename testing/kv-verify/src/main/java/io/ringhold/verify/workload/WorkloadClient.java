package io.ringhold.verify.workload;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.ringhold.api.v1.BatchRequest;
import io.ringhold.api.v1.GetRequest;
import io.ringhold.api.v1.KvGrpc;
import io.ringhold.api.v1.PutRequest;
import io.ringhold.api.v1.RequestIdentity;
import io.ringhold.client.BatchResult;
import io.ringhold.client.ClusterMap;
import io.ringhold.client.Condition;
import io.ringhold.client.Entry;
import io.ringhold.client.KvClient;
import io.ringhold.client.ReadLevel;
import io.ringhold.client.Receipt;
import io.ringhold.client.ScanRange;
import io.ringhold.client.Scope;
import io.ringhold.verify.history.Action;
import io.ringhold.verify.history.Operation;
import io.ringhold.verify.history.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;

/// One client of `kv verify`. It sends requests one at a time, and records each in the history.
final class WorkloadClient {
  /// One read in this many goes to a random node, which may be a deposed leader.
  private static final int READS_PER_ANY_NODE = 4;

  private final int process;
  private final KvClient kv;
  private final RandomNodeClient nodes;
  private final ClusterMap map;
  private final WorkloadRunner.Options options;
  private final OperationRecorder recorder;
  private final Random random;
  private final Resolver resolver;
  private ByteString batchClientId = WorkloadProtos.newClientId();
  private long batches;
  private long written;

  /// Creates a client. `map` is the initial shard map, used to record batches shard by shard.
  WorkloadClient(
      int process,
      KvClient kv,
      RandomNodeClient nodes,
      ClusterMap map,
      WorkloadRunner.Options options,
      Resolver resolver,
      Consumer<Operation> history) {
    this.process = process;
    this.kv = kv;
    this.nodes = nodes;
    this.map = map;
    this.options = options;
    this.resolver = resolver;
    this.recorder = new OperationRecorder(process, history);
    this.random = new Random(options.seed() + process);
  }

  int process() {
    return process;
  }

  Random random() {
    return random;
  }

  /// Returns a value that no other write of the run has: this client's id and a counter.
  String unique() {
    return process + "." + ++written;
  }

  Outcome get(String key) {
    if (random.nextInt(READS_PER_ANY_NODE) == 0) {
      return get(key, ReadLevel.LINEARIZABLE);
    }
    return recorder.record(
        null,
        new Action.Get(key),
        () -> {
          var read = kv.get(options.keyspace(), bytes(key), options.level());
          return read(read.receipt(), read.entry().map(WorkloadClient::found).stream().toList());
        });
  }

  /// Reads a key through a random node, which need not be the leader.
  Outcome get(String key, ReadLevel level) {
    // A run may read at a weaker level than it records, to prove that the checkers notice.
    ReadLevel asked = level instanceof ReadLevel.Linearizable ? options.level() : level;
    var request =
        GetRequest.newBuilder()
            .setKeyspace(options.keyspace())
            .setKey(WorkloadProtos.bytes(key))
            .setLevel(WorkloadProtos.level(asked));
    return recorder.record(
        null,
        new Action.Get(key, level),
        () -> {
          var answer = nodes.ask(KvGrpc.getGetMethod(), request.build(), random);
          return read(
              WorkloadProtos.receipt(answer.getReceipt()),
              answer.hasEntry() ? List.of(WorkloadProtos.found(answer.getEntry())) : List.of());
        });
  }

  Outcome put(String key, String value, Condition condition) {
    return put(key, value, condition, Duration.ZERO);
  }

  Outcome put(String key, String value, Condition condition, Duration ttl) {
    return recorder.record(
        null,
        new Action.Put(key, value, condition, ttl.toMillis()),
        () -> {
          var written = kv.put(options.keyspace(), bytes(key), bytes(value), condition, ttl);
          return wrote(written.receipt(), List.of(written.version()));
        });
  }

  void send(Resolver.Write write) {
    write.send(recorder);
  }

  /// Prepares a put with a fixed request identity, which goes to a random node at each send.
  ///
  /// @param session how often this client has changed the client id in `identity` for this key
  Resolver.Write repeatable(Action.Put put, int session, RequestIdentity identity) {
    var request =
        PutRequest.newBuilder()
            .setKeyspace(options.keyspace())
            .setKey(WorkloadProtos.bytes(put.key()))
            .setValue(WorkloadProtos.bytes(put.value()))
            .setIdentity(identity);
    return resolver.track(by ->
        by.record(
            session + ":" + put.value(),
            put,
            () -> {
              var answer = nodes.ask(KvGrpc.getPutMethod(), request.build(), random);
              return wrote(
                  WorkloadProtos.receipt(answer.getReceipt()), List.of(answer.getVersion()));
            }));
  }

  Outcome delete(String key, Condition condition) {
    return recorder.record(
        null,
        new Action.Delete(key, condition),
        () -> {
          var deleted = kv.delete(options.keyspace(), bytes(key), condition);
          return wrote(deleted.receipt(), List.of(deleted.version()));
        });
  }

  /// Sends and records an atomic batch of puts whose keys belong to one shard.
  Outcome batch(List<Action.Put> puts) {
    return recorder.record(
        null,
        new Action.Batch(puts),
        () -> {
          var result = batch(puts, Scope.ATOMIC);
          return wrote(result.receipts().getFirst(), result.versions());
        });
  }

  /// Sends and records a batch across shards, which the client library or the node splits.
  void split(List<Action.Put> puts) {
    var parts = CrossShardBatch.of(puts, key -> map.shardOf(bytes(key)));
    if (random.nextBoolean()) {
      splitByNode(parts);
    } else {
      recorder.record(parts, false, () -> batch(puts, Scope.PER_SHARD));
    }
  }

  private BatchResult batch(List<Action.Put> puts, Scope scope) {
    return kv.batch(
        options.keyspace(),
        puts.stream()
            .<io.ringhold.client.Operation>map(put ->
                new io.ringhold.client.Operation.Put(
                    bytes(put.key()), bytes(put.value()), put.condition()))
            .toList(),
        scope);
  }

  private void splitByNode(CrossShardBatch parts) {
    List<Action.Put> puts = parts.puts();
    var request =
        BatchRequest.newBuilder()
            .setKeyspace(options.keyspace())
            .setScope(BatchRequest.Scope.PER_SHARD)
            .addAllOperations(puts.stream().map(WorkloadProtos::operation).toList());
    if (puts.stream().anyMatch(put -> !(put.condition() instanceof Condition.None))) {
      // If its condition fails, no attempt tells what became of the other parts.
      recorder.record(parts, false, () -> ask(request.build()));
      return;
    }
    batches++;
    request.setIdentity(WorkloadProtos.identity(batchClientId, batches, batches));
    var write = resolver.track(by -> by.record(parts, true, () -> ask(request.build())));
    send(write);
    if (write.isUnknown()) {
      batchClientId = WorkloadProtos.newClientId();
    }
  }

  private BatchResult ask(BatchRequest request) {
    var answer = nodes.ask(KvGrpc.getBatchMethod(), request, random);
    return new BatchResult(
        answer.getReceiptsList().stream().map(WorkloadProtos::receipt).toList(),
        answer.getVersionsList());
  }

  Outcome scan(String prefix, boolean reverse) {
    ScanRange range = ScanRange.prefix(bytes(prefix));
    return recorder.record(
        null, new Action.Scan(prefix, reverse), () -> scan(reverse ? range.reversed() : range));
  }

  private Outcome scan(ScanRange range) {
    List<Outcome.Found> entries = new ArrayList<>();
    List<Outcome.Page> pages = new ArrayList<>();
    try (var scan = kv.scan(options.keyspace(), range, options.level())) {
      for (var page = scan.nextPage(); page != null; page = scan.nextPage()) {
        page.entries().forEach(entry -> entries.add(found(entry)));
        pages.add(new Outcome.Page(page.entries().size(), page.receipts()));
      }
    }
    return new Outcome.Ok(null, List.of(), entries, pages);
  }

  private static Outcome wrote(Receipt receipt, List<Long> versions) {
    return new Outcome.Ok(receipt, versions, List.of());
  }

  private static Outcome read(Receipt receipt, List<Outcome.Found> entries) {
    return new Outcome.Ok(receipt, List.of(), entries);
  }

  private static Outcome.Found found(Entry entry) {
    return new Outcome.Found(
        new String(entry.key(), UTF_8), new String(entry.value(), UTF_8), entry.version());
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }
}
