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
import io.ringhold.server.request.Scan;
import io.ringhold.server.request.Update;
import io.ringhold.server.request.Watcher;
import io.ringhold.server.request.Write;
import io.ringhold.server.shard.Condition;
import io.ringhold.server.shard.Operation;
import io.ringhold.server.wire.ReplicaMessages;
import io.ringhold.server.wire.RequestReader;
import java.util.OptionalLong;

/// From the requests of gRPC to those of the request layer.
public final class Questions {
  private Questions() {}

  public static Write write(PutRequest put) {
    return new Write(
        put.getKeyspace(), operation(put), identity(put.hasIdentity(), put.getIdentity()));
  }

  public static Write write(DeleteRequest delete) {
    return new Write(
        delete.getKeyspace(),
        operation(delete),
        identity(delete.hasIdentity(), delete.getIdentity()));
  }

  public static Write write(EditRequest edit) {
    return new Write(
        edit.getKeyspace(), operation(edit), identity(edit.hasIdentity(), edit.getIdentity()));
  }

  public static Write write(BatchRequest batch) {
    return new Write(
        batch.getKeyspace(),
        batch.getOperationsList().stream().map(RequestReader::operation).toList(),
        identity(batch.hasIdentity(), batch.getIdentity()),
        switch (batch.getScope()) {
          case SCOPE_UNSPECIFIED -> Write.Scope.DIVIDED;
          case PER_SHARD -> Write.Scope.PER_SHARD;
          case ATOMIC, UNRECOGNIZED -> Write.Scope.ATOMIC;
        });
  }

  public static Write write(AcquireLeaseRequest lease) {
    var acquire = new Condition.Acquire(lease.getTtlMs());
    var put = new Operation.Put(bytes(lease.getKey()), bytes(lease.getValue()), acquire);
    return new Write(lease.getKeyspace(), put, identity(lease.hasIdentity(), lease.getIdentity()));
  }

  static Update update(UpdateRequest update) {
    if (update.hasDelete() && !update.getDelete()) {
      throw Errors.invalid("EMPTY_OPERATION", "the update has no change: delete is false");
    }
    return new Update(
        update.getKeyspace(),
        bytes(update.getKey()),
        ReplicaMessages.change(update, VersionVector.EMPTY),
        update.getContext(),
        update.getReplace(),
        update.getW());
  }

  public static Scan.Options scan(ScanRequest scan) {
    return new Scan.Options(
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
