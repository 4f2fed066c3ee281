package io.ringhold.server.edge.calls;

import com.google.protobuf.ByteString;
import io.ringhold.api.v1.BatchRequest;
import io.ringhold.api.v1.CountRequest;
import io.ringhold.api.v1.DeleteManyRequest;
import io.ringhold.api.v1.DeleteRangeRequest;
import io.ringhold.api.v1.DeleteRequest;
import io.ringhold.api.v1.EditRequest;
import io.ringhold.api.v1.GetManyRequest;
import io.ringhold.api.v1.GetRequest;
import io.ringhold.api.v1.GetSiblingsRequest;
import io.ringhold.api.v1.PutRequest;
import io.ringhold.api.v1.RenewLeaseRequest;
import io.ringhold.api.v1.ScanRequest;
import io.ringhold.api.v1.SqlRequest;
import io.ringhold.api.v1.TxnRequest;
import io.ringhold.api.v1.UpdateRequest;
import io.ringhold.server.wire.RequestReader;

/// Names a request's key or SQL statement, but no value, for the list of slow and failed requests.
/// Only those need the text, so it is built on demand.
public interface RequestSummary {
  RequestSummary NONE = () -> "";

  String text();

  /// Returns a request's summary, which does not retain the request, as its values may be large.
  static RequestSummary of(Object request) {
    return switch (request) {
      case PutRequest put -> key(put.getKeyspace(), put.getKey());
      case GetRequest get -> key(get.getKeyspace(), get.getKey());
      case DeleteRequest delete -> key(delete.getKeyspace(), delete.getKey());
      case EditRequest edit -> key(edit.getKeyspace(), edit.getKey());
      case GetSiblingsRequest get -> key(get.getKeyspace(), get.getKey());
      case UpdateRequest update -> key(update.getKeyspace(), update.getKey());
      case RenewLeaseRequest lease -> key(lease.getKeyspace(), lease.getKey());
      case ScanRequest scan -> range(scan.getKeyspace(), scan.getStart());
      case CountRequest count -> range(count.getKeyspace(), count.getStart());
      case DeleteRangeRequest delete -> range(delete.getKeyspace(), delete.getStart());
      case GetManyRequest get when get.getKeysCount() > 0 ->
          first(get.getKeyspace(), get.getKeys(0));
      case DeleteManyRequest delete when delete.getKeysCount() > 0 ->
          first(delete.getKeyspace(), delete.getKeys(0));
      case BatchRequest batch when batch.getOperationsCount() > 0 -> {
        var one = batch.getOperations(0);
        yield first(
            batch.getKeyspace(),
            one.hasPut()
                ? one.getPut().getKey()
                : one.hasEdit() ? one.getEdit().getKey() : one.getDelete().getKey());
      }
      case TxnRequest txn when txn.getChecksCount() > 0 ->
          first(txn.getChecks(0).getKeyspace(), txn.getChecks(0).getKey());
      case TxnRequest txn when txn.getReadsCount() > 0 ->
          first(txn.getReads(0).getKeyspace(), txn.getReads(0).getKey());
      case TxnRequest txn when txn.getWritesCount() > 0 ->
          first(txn.getWrites(0).getKeyspace(), txn.getWrites(0).getKey());
      case SqlRequest sql -> {
        String statement = sql.getStatement();
        yield () -> Redaction.ofStatement(statement);
      }
      default -> NONE;
    };
  }

  private static RequestSummary key(String keyspace, ByteString key) {
    return () -> quoted(keyspace, key);
  }

  private static RequestSummary first(String keyspace, ByteString key) {
    return () -> "first key " + quoted(keyspace, key);
  }

  private static RequestSummary range(String keyspace, ByteString start) {
    return () -> "keys from " + quoted(keyspace, start);
  }

  private static String quoted(String keyspace, ByteString key) {
    return "'" + RequestReader.bytes(key) + "' in " + (keyspace.isEmpty() ? "default" : keyspace);
  }
}
