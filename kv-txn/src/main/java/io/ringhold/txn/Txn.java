package io.ringhold.txn;

import io.ringhold.bytes.Bytes;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// What a transaction asks, or the part of it that one shard gets. Conditions and reads see the
/// state before the writes.
public record Txn(List<Condition> conditions, List<Bytes> reads, List<Write> writes) {
  public Txn {
    if (conditions.isEmpty() && reads.isEmpty() && writes.isEmpty()) {
      throw new IllegalArgumentException("a transaction without a key");
    }
    if (writes.stream().map(Write::key).distinct().count() < writes.size()) {
      throw new IllegalArgumentException("a transaction that writes a key twice");
    }
    // Each could stage a copy of the largest value.
    if (writes.size() > 1 && writes.stream().anyMatch(Write.Edit.class::isInstance)) {
      throw new IllegalArgumentException("an edit among other writes");
    }
    conditions = List.copyOf(conditions);
    reads = List.copyOf(reads);
    writes = List.copyOf(writes);
  }

  /// In ascending order, each once.
  public List<Bytes> keys() {
    var keys = new TreeSet<>(reads);
    conditions.forEach(condition -> keys.add(condition.key()));
    writes.forEach(write -> keys.add(write.key()));
    return List.copyOf(keys);
  }

  /// The key whose shard decides. It follows from the transaction alone, so that each retry finds
  /// the same decision. It is the shortest, because each row repeats it.
  public Bytes anchor() {
    return Collections.min(keys(), Comparator.comparingInt(Bytes::length));
  }

  Map<Bytes, Write> writesByKey() {
    return writes.stream().collect(Collectors.toMap(Write::key, write -> write));
  }

  Txn part(List<Bytes> keys) {
    var wanted = new HashSet<>(keys);
    return new Txn(
        conditions.stream().filter(condition -> wanted.contains(condition.key())).toList(),
        reads.stream().filter(wanted::contains).toList(),
        writes.stream().filter(write -> wanted.contains(write.key())).toList());
  }
}
