package io.ringhold.client;

import com.google.protobuf.ByteString;
import io.ringhold.api.v1.CountRequest;
import io.ringhold.api.v1.DeleteManyRequest;
import io.ringhold.api.v1.GetManyRequest;
import io.ringhold.api.v1.KvGrpc;
import io.ringhold.api.v1.RangeStep;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;

/// Gets, deletes or counts any number of keys as a sequence of calls of bounded size.
record MultiKeyOperations(ShardCaller calls, ProtoMapper.Guard guard, String keyspace) {
  private static final int KEYS_PER_CALL = 1_000;

  /// An RPC takes no more keys once they total this many bytes, to stay within the 1 MiB of nginx.
  private static final int BYTES_PER_CALL = 1_000_000;

  private static final int COUNT_RUNS_MAX = 3;

  List<Read> get(List<byte[]> keys, ReadLevel level) {
    List<Read> reads = new ArrayList<>();
    while (reads.size() < keys.size()) {
      var request =
          GetManyRequest.newBuilder()
              .setKeyspace(keyspace)
              .addAllKeys(forOneCall(keys, reads.size()))
              .setLevel(ProtoMapper.level(level));
      byte[] first = keys.get(reads.size());
      var response =
          calls.read(KvGrpc.getGetManyMethod(), map -> map.shardOf(first), request.build());
      response.getAnswersList().forEach(answer -> reads.add(ProtoMapper.read(answer)));
    }
    return reads;
  }

  List<Boolean> delete(List<byte[]> keys) {
    List<Boolean> existed = new ArrayList<>();
    try {
      while (existed.size() < keys.size()) {
        existed.addAll(deleteFrom(keys, existed.size()));
      }
      return existed;
    } catch (KvException e) {
      throw after(Collections.frequency(existed, true), e);
    }
  }

  private List<Boolean> deleteFrom(List<byte[]> keys, int from) {
    var request =
        DeleteManyRequest.newBuilder().setKeyspace(keyspace).addAllKeys(forOneCall(keys, from));
    if (guard.wire().hasFence()) {
      request.setFence(guard.wire().getFence());
    }
    return calls
        .write(
            KvGrpc.getDeleteManyMethod(),
            map -> map.shardOf(keys.get(from)),
            identity -> request.setIdentity(identity).build())
        .getExistedList();
  }

  /// Deletes the keys that a scan finds. It avoids the RPC `DeleteRange`, because a late attempt of
  /// that could delete keys that were written after this has returned (ADR 29).
  long deleteAll(Scan scan, LongConsumer progress) {
    long deleted = 0;
    try (scan) {
      for (var page = scan.nextPage(); page != null; page = scan.nextPage()) {
        List<byte[]> keys = page.entries().stream().map(Entry::key).toList();
        for (int from = 0; from < keys.size(); ) {
          List<Boolean> existed = deleteFrom(keys, from);
          from += existed.size();
          deleted += Collections.frequency(existed, true);
        }
        progress.accept(deleted);
      }
      return deleted;
    } catch (KvException e) {
      throw after(deleted, e);
    }
  }

  /// Returns `failure`, wrapped as `PARTIALLY_APPLIED` if `deleted`, the count so far, is above 0.
  private static KvException after(long deleted, KvException failure) {
    return deleted == 0
        ? failure
        : KvException.of(
            KvException.Kind.INDETERMINATE,
            "PARTIALLY_APPLIED",
            "the delete stopped after at least %d keys, which stay deleted; run it again to delete the rest. Its last step failed: %s"
                .formatted(deleted, failure.getMessage()),
            Map.of("changed", Long.toString(deleted), "part_reason", failure.reason()),
            failure);
  }

  /// Counts a range. If its snapshot ends on the way, it begins again with a new one.
  long count(
      ClusterBinding binding,
      AnyNodeCaller anyNode,
      CountRequest.Builder first,
      ScanRange range,
      LongConsumer progress) {
    first
        .setKeyspace(keyspace)
        .setStart(ProtoMapper.bytes(range.from()))
        .setEnd(ProtoMapper.bytes(range.to()));
    for (int runs = 1; ; runs++) {
      try (var snapshot = new HeldSnapshot(binding)) {
        return countOnce(anyNode, snapshot, first.clone(), range, progress);
      } catch (KvException e) {
        if (!e.reason().equals("SNAPSHOT_ENDED") || runs == COUNT_RUNS_MAX) {
          throw e;
        }
      }
    }
  }

  private long countOnce(
      AnyNodeCaller anyNode,
      HeldSnapshot snapshot,
      CountRequest.Builder request,
      ScanRange range,
      LongConsumer progress) {
    long limit = range.limit() == 0 ? Long.MAX_VALUE : range.limit();
    long keys = 0;
    RangeStep step;
    do {
      step = anyNode.read(KvGrpc.getCountMethod(), request.build());
      if (!step.getSnapshot().isEmpty()) {
        request.setSnapshot(step.getSnapshot());
        snapshot.received(step.getSnapshot(), keyspace, request.getStart(), !step.hasResume());
      } else if (request.hasSnapshot()) {
        throw Scan.snapshotUnsupported();
      }
      keys = Math.min(limit, keys + step.getKeys());
      progress.accept(keys);
      request.setStart(step.getResume());
    } while (step.hasResume() && keys < limit);
    return keys;
  }

  private static List<ByteString> forOneCall(List<byte[]> keys, int from) {
    List<ByteString> some = new ArrayList<>();
    var rest = keys.listIterator(from);
    for (long bytes = 0;
        rest.hasNext() && some.size() < KEYS_PER_CALL && bytes < BYTES_PER_CALL; ) {
      byte[] key = rest.next();
      some.add(ProtoMapper.bytes(key));
      bytes += key.length;
    }
    return some;
  }
}
