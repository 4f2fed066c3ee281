package io.ringhold.client;

import com.google.protobuf.ByteString;
import io.ringhold.api.v1.BatchOperation;
import io.ringhold.api.v1.TxnRequest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/// Routes a transaction to the shard of its anchor key, which decides it and whose leader needs the
/// fewest RPCs. The nodes choose the anchor themselves, so a wrong guess only costs time.
final class AnchorRouting {
  private static final Comparator<ByteString> SHORTEST_FIRST =
      Comparator.comparingInt(ByteString::size)
          .thenComparing(ByteString.unsignedLexicographicalComparator());

  private AnchorRouting() {}

  static ShardCaller.Routing of(TxnRequest txn) {
    List<ByteString> all = new ArrayList<>();
    List<ByteString> counters = new ArrayList<>();
    for (var check : txn.getChecksList()) {
      if (check.hasIfCount()) {
        return toShortest(List.of(check.getKey()));
      }
      all.add(check.getKey());
    }
    txn.getReadsList().forEach(read -> all.add(read.getKey()));
    for (var write : txn.getWritesList()) {
      (write.hasIncrement() && txn.getWritesCount() > 1 ? counters : all).add(write.getKey());
    }
    return toShortest(counters.isEmpty() ? all : counters);
  }

  static ShardCaller.Routing of(List<BatchOperation> batch) {
    List<ByteString> others = new ArrayList<>();
    List<ByteString> counters = new ArrayList<>();
    for (var one : batch) {
      if (one.hasEdit()) {
        (one.getEdit().hasIncrement() ? counters : others).add(one.getEdit().getKey());
      } else {
        others.add(one.hasPut() ? one.getPut().getKey() : one.getDelete().getKey());
      }
    }
    return toShortest(counters.isEmpty() ? others : counters);
  }

  private static ShardCaller.Routing toShortest(List<ByteString> keys) {
    if (keys.isEmpty()) {
      return map -> 0;
    }
    byte[] key = Collections.min(keys, SHORTEST_FIRST).toByteArray();
    return map -> map.shardOf(key);
  }
}
