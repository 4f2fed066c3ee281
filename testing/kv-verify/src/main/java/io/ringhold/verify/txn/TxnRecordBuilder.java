package io.ringhold.verify.txn;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.ringhold.api.v1.TxnRequest;
import io.ringhold.client.Txn;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Collects the checks, reads and writes of a running transaction, and builds its [TxnRecord].
final class TxnRecordBuilder {
  /// The version of a key that does not exist.
  static final long ABSENT = 0;

  // What is sent.
  final Map<String, Long> checks = new LinkedHashMap<>();
  final List<String> asks = new ArrayList<>();

  /// An empty list deletes its key.
  final Map<String, List<Long>> puts = new LinkedHashMap<>();

  // What is recorded: see TxnRecord.
  final Map<String, List<Long>> reads = new LinkedHashMap<>();
  final Map<String, List<Long>> writes = new LinkedHashMap<>();
  TxnRecord.Outcome outcome = TxnRecord.Outcome.OK;
  String note = "";
  int shards;

  private final long startNanos = System.nanoTime();

  TxnRecord end(TxnRecord.Kind kind) {
    return new TxnRecord(kind, startNanos, System.nanoTime(), outcome, note, reads, writes, shards);
  }

  Txn txn(String keyspace) {
    Txn txn = new Txn();
    for (var check : checks.entrySet()) {
      byte[] key = check.getKey().getBytes(UTF_8);
      long version = check.getValue();
      txn = version == ABSENT ? txn.ifAbsent(keyspace, key) : txn.ifVersion(keyspace, key, version);
    }
    for (String key : asks) {
      txn = txn.get(keyspace, key.getBytes(UTF_8));
    }
    for (var put : puts.entrySet()) {
      byte[] key = put.getKey().getBytes(UTF_8);
      txn =
          put.getValue().isEmpty()
              ? txn.delete(keyspace, key)
              : txn.put(keyspace, key, TxnRecord.value(put.getValue()));
    }
    return txn;
  }

  TxnRequest.Builder request(String keyspace) {
    var request = TxnRequest.newBuilder();
    checks.forEach((key, version) -> {
      var check = TxnRequest.Check.newBuilder().setKeyspace(keyspace).setKey(copyFromUtf8(key));
      request.addChecks(version == ABSENT ? check.setIfAbsent(true) : check.setIfVersion(version));
    });
    for (String key : asks) {
      request.addReads(
          TxnRequest.Read.newBuilder().setKeyspace(keyspace).setKey(copyFromUtf8(key)));
    }
    puts.forEach((key, numbers) -> {
      var write = TxnRequest.Write.newBuilder().setKeyspace(keyspace).setKey(copyFromUtf8(key));
      request.addWrites(
          numbers.isEmpty()
              ? write.setDelete(true)
              : write.setPut(ByteString.copyFrom(TxnRecord.value(numbers))));
    });
    return request;
  }
}
