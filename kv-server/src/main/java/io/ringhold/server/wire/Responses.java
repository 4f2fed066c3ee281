package io.ringhold.server.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.ringhold.api.v1.BatchResponse;
import io.ringhold.api.v1.DeleteResponse;
import io.ringhold.api.v1.Entry;
import io.ringhold.api.v1.GetResponse;
import io.ringhold.api.v1.PutResponse;
import io.ringhold.api.v1.Receipt;
import io.ringhold.bytes.Bytes;
import io.ringhold.server.cluster.Keyspace;
import io.ringhold.server.shard.Answer;
import io.ringhold.server.shard.Change;
import io.ringhold.server.shard.Outcome;
import io.ringhold.storage.Versioned;
import java.util.Collections;
import java.util.List;

/// Turns outcomes and answers into responses, and decides which of them are errors; and back, when
/// another node has answered.
public final class Responses {
  private Responses() {}

  public static PutResponse put(Outcome outcome) {
    Outcome.Written written = written(outcome);
    return PutResponse.newBuilder()
        .setReceipt(receipt(written.receipt()))
        .setVersion(written.firstVersion())
        .build();
  }

  public static DeleteResponse delete(Outcome outcome) {
    Outcome.Written written = written(outcome);
    return DeleteResponse.newBuilder()
        .setReceipt(receipt(written.receipt()))
        .setVersion(written.firstVersion())
        .setExisted(written.existed().getFirst())
        .build();
  }

  public static BatchResponse batch(Outcome outcome) {
    Outcome.Written written = written(outcome);
    BatchResponse.Builder response = BatchResponse.newBuilder();
    response.addReceipts(receipt(written.receipt()));
    for (int i = 0; i < written.existed().size(); i++) {
      response.addVersions(written.firstVersion() + i);
    }
    return response.build();
  }

  /// @throws io.grpc.StatusRuntimeException when it is not
  public static Outcome.Written written(Outcome outcome) {
    return switch (outcome) {
      case Outcome.Written written -> written;
      case Outcome.ConditionFailed failed -> throw Errors.conditionFailed(failed);
      case Outcome.SessionExpired expired -> throw Errors.sessionExpired(expired);
      case Outcome.ClockAhead ahead -> throw Errors.clockAhead(ahead);
      case Outcome.Refused(var refusal) -> throw Errors.refused(refusal);
      case Outcome.Indeterminate(var message) -> throw Errors.indeterminate(message);
      case Outcome.Marked marked -> throw new IllegalStateException("not a write: " + marked);
      case Outcome.Fenced fenced -> throw new IllegalStateException("not a write: " + fenced);
    };
  }

  public static GetResponse get(ByteString userKey, Answer answer) {
    return switch (answer) {
      case Answer.Value(var receipt, Versioned(var value, var version, var expiresAtMs)) ->
          GetResponse.newBuilder()
              .setReceipt(receipt(receipt))
              .setEntry(
                  Entry.newBuilder()
                      .setKey(userKey)
                      .setValue(wrap(value))
                      .setVersion(version)
                      .setExpiresAtMs(wire(expiresAtMs)))
              .build();
      case Answer.Value(var receipt, var _) ->
          GetResponse.newBuilder().setReceipt(receipt(receipt)).build();
      case Answer.Refused(var refusal) -> throw Errors.refused(refusal);
      case Answer.Page page -> throw new IllegalStateException("not a value: " + page);
    };
  }

  public static Outcome.Written outcome(PutResponse response) {
    return new Outcome.Written(
        receipt(response.getReceipt()), response.getVersion(), List.of(false));
  }

  public static Outcome.Written outcome(DeleteResponse response) {
    return new Outcome.Written(
        receipt(response.getReceipt()), response.getVersion(), List.of(response.getExisted()));
  }

  /// The response does not tell which keys existed before.
  public static Outcome.Written outcome(BatchResponse response) {
    return new Outcome.Written(
        receipt(response.getReceipts(0)),
        response.getVersions(0),
        Collections.nCopies(response.getVersionsCount(), false));
  }

  public static Answer.Value answer(GetResponse response) {
    Entry entry = response.getEntry();
    return new Answer.Value(
        receipt(response.getReceipt()),
        response.hasEntry()
            ? new Versioned(
                Bytes.wrap(entry.getValue().toByteArray()), entry.getVersion(), expiresAtMs(entry))
            : null);
  }

  public static Answer.Page page(Answer answer) {
    return switch (answer) {
      case Answer.Page page -> page;
      case Answer.Refused(var refusal) -> throw Errors.refused(refusal);
      case Answer.Value value -> throw new IllegalStateException("not a page: " + value);
    };
  }

  public static Entry entry(Answer.Row row) {
    return Entry.newBuilder()
        .setKey(wrap(Keyspace.userKey(row.key())))
        .setValue(wrap(row.value()))
        .setVersion(row.version())
        .setExpiresAtMs(wire(row.expiresAtMs()))
        .setLeased(row.leased())
        .build();
  }

  /// With its storage key.
  public static io.ringhold.api.v1.Change change(Change change, boolean withOld) {
    var sent =
        io.ringhold.api.v1.Change.newBuilder()
            .setKey(wrap(change.key()))
            .setVersion(change.version())
            .setWrittenAtMs(change.writtenAtMs())
            .setExpiresAtMs(wire(change.expiresAtMs()))
            .setOldValueUnknown(withOld && !change.knowsOld())
            .setLeased(change.leased());
    if (change.value() instanceof Bytes value) {
      sent.setValue(wrap(value));
    }
    if (withOld && change.old() instanceof Bytes old) {
      sent.setOldValue(wrap(old));
    }
    return sent.build();
  }

  static long expiresAtMs(Entry entry) {
    return entry.getExpiresAtMs() == 0 ? Versioned.NEVER : entry.getExpiresAtMs();
  }

  /// 0 = never.
  static long wire(long expiresAtMs) {
    return expiresAtMs == Versioned.NEVER ? 0 : expiresAtMs;
  }

  public static Receipt receipt(io.ringhold.server.shard.Receipt receipt) {
    return Receipt.newBuilder()
        .setShard(receipt.shard())
        .setTerm(receipt.term())
        .setIndex(receipt.index())
        .build();
  }

  public static io.ringhold.server.shard.Receipt receipt(Receipt receipt) {
    return new io.ringhold.server.shard.Receipt(
        receipt.getShard(), receipt.getTerm(), receipt.getIndex());
  }

  /// Stored bytes are never changed, so they need no copy.
  public static ByteString wrap(Bytes bytes) {
    return UnsafeByteOperations.unsafeWrap(bytes.array());
  }
}
