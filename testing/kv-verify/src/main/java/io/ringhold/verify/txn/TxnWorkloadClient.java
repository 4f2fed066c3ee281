package io.ringhold.verify.txn;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.ringhold.api.v1.GetResponse;
import io.ringhold.api.v1.KvGrpc;
import io.ringhold.api.v1.ScanPage;
import io.ringhold.api.v1.ScanRequest;
import io.ringhold.api.v1.TxnRequest;
import io.ringhold.api.v1.TxnResponse;
import io.ringhold.client.ClusterMap;
import io.ringhold.client.Condition;
import io.ringhold.client.Entry;
import io.ringhold.client.KvClient;
import io.ringhold.client.KvException;
import io.ringhold.client.ReadLevel;
import io.ringhold.client.Receipt;
import io.ringhold.client.ScanRange;
import io.ringhold.client.TxnResult;
import io.ringhold.verify.txn.TxnRecord.Outcome;
import io.ringhold.verify.workload.RandomNodeClient;
import io.ringhold.verify.workload.WorkloadProtos;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Sends one test client's reads, snapshot scans and transactions to the cluster, one at a time,
/// and records their results for the consistency check.
final class TxnWorkloadClient {
  /// One transaction in this many goes to random nodes, and not through the client library.
  private static final int TXNS_PER_ANY_NODE = 4;

  private static final int TRIES_MAX = 5;
  private static final Duration BETWEEN_PAGES = Duration.ofMillis(200);
  private static final String CHECK_FAILED = "CONDITION_FAILED";

  final Random random;
  private final KvClient kv;
  private final RandomNodeClient nodes;
  private final ClusterMap map;
  private final String keyspace;
  private final ByteString clientId = WorkloadProtos.newClientId();
  private long requests;

  /// Creates a client. `map` is the initial shard map, used to count a transaction's shards.
  TxnWorkloadClient(
      KvClient kv, RandomNodeClient nodes, ClusterMap map, String keyspace, long seed) {
    this.kv = kv;
    this.nodes = nodes;
    this.map = map;
    this.keyspace = keyspace;
    random = new Random(seed);
  }

  TxnRecord step(TxnRecord.Kind kind, Consumer<TxnRecordBuilder> calls) {
    var draft = new TxnRecordBuilder();
    try {
      calls.accept(draft);
    } catch (KvException e) {
      draft.outcome = isOpen(e) && !draft.writes.isEmpty() ? Outcome.UNKNOWN : Outcome.FAILED;
      draft.note =
          RandomNodeClient.nodeOf(e) instanceof String node && !e.reason().equals(CHECK_FAILED)
              ? e.reason() + " at " + node
              : e.reason();
    }
    return draft.end(kind);
  }

  private static boolean isOpen(KvException e) {
    return e.kind() == KvException.Kind.INDETERMINATE;
  }

  /// Reads a key and returns the numbers in its value, or none if it is absent. It adds the read to
  /// `draft`, with a check that the key's version is still the same at the commit.
  List<Long> get(TxnRecordBuilder draft, String key) {
    Optional<Entry> entry = kv.get(keyspace, key.getBytes(UTF_8), ReadLevel.LINEARIZABLE).entry();
    draft.checks.put(key, entry.map(Entry::version).orElse(TxnRecordBuilder.ABSENT));
    draft.reads.put(key, numbers(entry));
    return numbers(entry);
  }

  private static List<Long> numbers(Optional<Entry> entry) {
    return entry.map(found -> TxnRecord.numbers(found.value())).orElse(List.of());
  }

  /// Sends the draft's put, if any, outside a transaction, on condition that the key is unchanged.
  void put(TxnRecordBuilder draft) {
    draft.puts.forEach((key, numbers) -> {
      long version = draft.checks.getOrDefault(key, TxnRecordBuilder.ABSENT);
      Condition same =
          version == TxnRecordBuilder.ABSENT
              ? Condition.IF_ABSENT
              : new Condition.IfVersion(version);
      var _ = kv.put(keyspace, key.getBytes(UTF_8), TxnRecord.value(numbers), same);
    });
  }

  void snapshot(TxnRecordBuilder draft, String prefix) {
    try (var scan = kv.scanSnapshot(keyspace, ScanRange.prefix(prefix.getBytes(UTF_8)), false)) {
      while (scan.hasNext()) {
        Entry entry = scan.next();
        draft.reads.put(new String(entry.key(), UTF_8), TxnRecord.numbers(entry.value()));
      }
    }
  }

  long count(String prefix) {
    return kv.count(keyspace, ScanRange.prefix(prefix.getBytes(UTF_8)));
  }

  /// Returns the sum of the values below a prefix, or nothing if SQL has no integer for it.
  List<Long> sum(String prefix) {
    List<Long> sum = new ArrayList<>();
    var _ =
        kv.execute(
            "SELECT SUM(JSON(value)) FROM \"%s\" WHERE key LIKE ?".formatted(keyspace),
            List.of(prefix + "%"),
            page -> {
              if (!page.rows().isEmpty()
                  && page.rows().getFirst().getFirst() instanceof Long total) {
                sum.add(total);
              }
            });
    return sum;
  }

  /// Scans a prefix at one snapshot into the draft's reads. It asks a random node for each page,
  /// and pauses, so that writes and faults come between the pages.
  void snapshotInPages(TxnRecordBuilder draft, String prefix, int pageSize) {
    var range = ScanRange.prefix(prefix.getBytes(UTF_8));
    var request =
        ScanRequest.newBuilder()
            .setKeyspace(keyspace)
            .setStart(ByteString.copyFrom(range.from()))
            .setEnd(ByteString.copyFrom(range.to()))
            .setLimit(pageSize)
            .setSnapshot("");
    while (true) {
      ScanPage page = nodes.ask(KvGrpc.getScanMethod(), request.build(), random);
      for (var entry : page.getEntriesList()) {
        draft.reads.put(
            entry.getKey().toStringUtf8(), TxnRecord.numbers(entry.getValue().toByteArray()));
      }
      if (!page.hasResume()) {
        draft.note = "in pages";
        return;
      }
      request.setStart(page.getResume()).setSnapshot(page.getSnapshot());
      LockSupport.parkNanos(BETWEEN_PAGES.toNanos());
    }
  }

  void commit(TxnRecordBuilder draft) {
    if (random.nextInt(TXNS_PER_ANY_NODE) == 0) {
      commitAnywhere(draft);
      return;
    }
    TxnResult result = kv.txn(draft.txn(keyspace));
    for (int i = 0; i < draft.asks.size(); i++) {
      draft.reads.put(draft.asks.get(i), numbers(result.reads().get(i).entry()));
    }
    countShards(draft, result.receipts().stream().map(Receipt::shard));
  }

  private void commitAnywhere(TxnRecordBuilder draft) {
    requests++;
    var identity = WorkloadProtos.identity(clientId, requests, requests);
    TxnRequest request = draft.request(keyspace).setIdentity(identity).build();
    TxnResponse answer = answer(request);
    for (int i = 0; i < draft.asks.size(); i++) {
      GetResponse read = answer.getReads(i);
      draft.reads.put(
          draft.asks.get(i),
          read.hasEntry()
              ? TxnRecord.numbers(read.getEntry().getValue().toByteArray())
              : List.of());
    }
    countShards(draft, answer.getReceiptsList().stream().map(receipt -> receipt.getShard()));
    if (!draft.puts.isEmpty()) {
      otherAnswer(request, answer)
          .ifPresent(other -> {
            draft.outcome = Outcome.TWO_ANSWERS;
            draft.note = "versions %s, then %s".formatted(answer.getVersionsList(), other);
          });
    }
  }

  /// Sends a transaction to random nodes, up to 5 times. A failed condition is final even after an
  /// attempt of unknown outcome: had that attempt committed, the cluster would repeat its response.
  private TxnResponse answer(TxnRequest request) {
    boolean open = false;
    for (int tries = 1; ; tries++) {
      try {
        return nodes.ask(KvGrpc.getTxnMethod(), request, random);
      } catch (KvException e) {
        open |= isOpen(e);
        if (e.reason().equals(CHECK_FAILED) || (tries == TRIES_MAX && !open)) {
          throw e;
        }
        if (tries == TRIES_MAX) {
          throw new KvException(
              KvException.Kind.INDETERMINATE, e.reason(), "no try was answered", e.metadata(), e);
        }
      }
    }
  }

  /// Resends a committed transaction, and describes the response if it contradicts the first one.
  private Optional<String> otherAnswer(TxnRequest request, TxnResponse first) {
    try {
      List<Long> versions = nodes.ask(KvGrpc.getTxnMethod(), request, random).getVersionsList();
      return versions.equals(first.getVersionsList())
          ? Optional.empty()
          : Optional.of(versions.toString());
    } catch (KvException e) {
      return Optional.of(e.reason()).filter(CHECK_FAILED::equals);
    }
  }

  /// Sets `draft.shards` to a lower bound of the shards touched, from the initial map and receipts.
  private void countShards(TxnRecordBuilder draft, Stream<Integer> answered) {
    long atFirst =
        Stream.concat(draft.checks.keySet().stream(), draft.asks.stream())
            .map(key -> map.shardOf(key.getBytes(UTF_8)))
            .distinct()
            .count();
    draft.shards = (int) Math.max(atFirst, answered.distinct().count());
  }
}
