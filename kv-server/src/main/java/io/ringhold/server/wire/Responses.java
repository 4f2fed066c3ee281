package io.ringhold.server.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.ringhold.api.admin.v1.ShardArc;
import io.ringhold.api.v1.BatchResponse;
import io.ringhold.api.v1.DeleteResponse;
import io.ringhold.api.v1.EditResponse;
import io.ringhold.api.v1.Entry;
import io.ringhold.api.v1.GetResponse;
import io.ringhold.api.v1.PutResponse;
import io.ringhold.api.v1.Receipt;
import io.ringhold.bytes.Bytes;
import io.ringhold.ring.Arc;
import io.ringhold.server.shard.Outcome;
import io.ringhold.server.shard.QueryResult;
import io.ringhold.storage.Versioned;
import java.util.Collections;
import java.util.List;

/// Decodes the gRPC responses to forwarded requests, and converts the fields that responses share:
/// receipts, arcs, expiry times and bytes.
public final class Responses {
  private Responses() {}

  public static Outcome.Written outcome(PutResponse response) {
    return new Outcome.Written(
        receipt(response.getReceipt()), response.getVersion(), List.of(false));
  }

  public static Outcome.Written outcome(DeleteResponse response) {
    return new Outcome.Written(
        receipt(response.getReceipt()), response.getVersion(), List.of(response.getExisted()));
  }

  public static Outcome.Written outcome(EditResponse response) {
    return new Outcome.Written(
        receipt(response.getReceipt()),
        response.getVersion(),
        List.of(false),
        response.getNumber());
  }

  /// Decodes a batch response. Older builds omit whether keys existed, which then reads as false.
  public static Outcome.Written outcome(BatchResponse response) {
    return Outcome.Written.of(
        receipt(response.getReceipts(0)),
        response.getVersionsList(),
        response.getExistedCount() > 0
            ? response.getExistedList()
            : Collections.nCopies(response.getVersionsCount(), false),
        0);
  }

  public static QueryResult.Value answer(GetResponse response) {
    Entry entry = response.getEntry();
    long expiresAtMs = expiresAtMs(entry.getExpiresAtMs());
    return new QueryResult.Value(
        receipt(response.getReceipt()),
        response.hasEntry()
            ? new Versioned(RequestReader.bytes(entry.getValue()), entry.getVersion(), expiresAtMs)
            : null,
        response.getTicket() != 0);
  }

  static long expiresAtMs(long wire) {
    return wire == 0 ? Versioned.NEVER : wire;
  }

  /// Converts an expiry time to its wire form, in which 0 means never.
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

  public static Arc arc(ShardArc arc) {
    return new Arc(arc.getStart(), arc.getEnd());
  }

  public static ShardArc.Builder arc(int shard, Arc arc) {
    return ShardArc.newBuilder().setShard(shard).setStart(arc.start()).setEnd(arc.end());
  }

  /// Wraps the bytes without a copy, which is safe because stored bytes never change.
  public static ByteString wrap(Bytes bytes) {
    return UnsafeByteOperations.unsafeWrap(bytes.array());
  }
}
