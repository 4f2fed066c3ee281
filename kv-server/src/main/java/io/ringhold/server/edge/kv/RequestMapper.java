package io.ringhold.server.edge.kv;

import static io.ringhold.server.wire.RequestReader.bytes;
import static io.ringhold.server.wire.RequestReader.identity;
import static io.ringhold.server.wire.RequestReader.operation;

import io.ringhold.api.v1.AcquireLeaseRequest;
import io.ringhold.api.v1.BatchRequest;
import io.ringhold.api.v1.DeleteRequest;
import io.ringhold.api.v1.EditRequest;
import io.ringhold.api.v1.PutRequest;
import io.ringhold.api.v1.ScanRequest;
import io.ringhold.api.v1.UpdateRequest;
import io.ringhold.api.v1.WatchRequest;
import io.ringhold.available.VersionVector;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.request.AvailableWrite;
import io.ringhold.server.request.PagedScan;
import io.ringhold.server.request.StrongWrite;
import io.ringhold.server.request.Watcher;
import io.ringhold.server.shard.Condition;
import io.ringhold.server.shard.Operation;
import io.ringhold.server.wire.ReplicaMessages;
import io.ringhold.server.wire.RequestReader;
import java.util.OptionalLong;

/// Converts gRPC requests to the protocol-independent types of the request layer.
public final class RequestMapper {
  private RequestMapper() {}

  public static StrongWrite write(PutRequest put) {
    return new StrongWrite(
        put.getKeyspace(), operation(put), identity(put.hasIdentity(), put.getIdentity()));
  }

  public static StrongWrite write(DeleteRequest delete) {
    return new StrongWrite(
        delete.getKeyspace(),
        operation(delete),
        identity(delete.hasIdentity(), delete.getIdentity()));
  }

  public static StrongWrite write(EditRequest edit) {
    return new StrongWrite(
        edit.getKeyspace(), operation(edit), identity(edit.hasIdentity(), edit.getIdentity()));
  }

  public static StrongWrite write(BatchRequest batch) {
    return new StrongWrite(
        batch.getKeyspace(),
        batch.getOperationsList().stream().map(RequestReader::operation).toList(),
        identity(batch.hasIdentity(), batch.getIdentity()),
        switch (batch.getScope()) {
          case SCOPE_UNSPECIFIED -> StrongWrite.Scope.DIVIDED;
          case PER_SHARD -> StrongWrite.Scope.PER_SHARD;
          case ATOMIC, UNRECOGNIZED -> StrongWrite.Scope.ATOMIC;
        });
  }

  public static StrongWrite write(AcquireLeaseRequest lease) {
    var acquire = new Condition.Acquire(lease.getTtlMs());
    var put = new Operation.Put(bytes(lease.getKey()), bytes(lease.getValue()), acquire);
    return new StrongWrite(
        lease.getKeyspace(), put, identity(lease.hasIdentity(), lease.getIdentity()));
  }

  static AvailableWrite update(UpdateRequest update) {
    if (update.hasDelete() && !update.getDelete()) {
      throw Errors.invalid("EMPTY_OPERATION", "the update has no change: delete is false");
    }
    return new AvailableWrite(
        update.getKeyspace(),
        bytes(update.getKey()),
        ReplicaMessages.change(update, VersionVector.EMPTY),
        update.getContext(),
        update.getReplace(),
        update.getW());
  }

  public static PagedScan.Options scan(ScanRequest scan) {
    return new PagedScan.Options(
        scan.getKeyspace(),
        bytes(scan.getStart()),
        bytes(scan.getEnd()),
        scan.getReverse(),
        scan.getLimit(),
        RequestReader.askedLevel(scan.getLevel()),
        scan.getKeysOnly(),
        scan.hasSnapshot() ? scan.getSnapshot() : null);
  }

  static Watcher.Options watch(WatchRequest watch) {
    return new Watcher.Options(
        watch.getKeyspace(),
        bytes(watch.getStart()),
        bytes(watch.getEnd()),
        watch.getOldValues(),
        watch.getPosition(),
        watch.hasAfterVersion() ? OptionalLong.of(watch.getAfterVersion()) : OptionalLong.empty());
  }
}
