package io.ringhold.txn;

import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// The conditions, reads and writes of a transaction, or the part of them that one shard gets.
/// Conditions and reads see the state before the writes.
public record Txn(List<TxnCondition> conditions, List<Bytes> reads, List<TxnWrite> writes) {
  public Txn {
    if (conditions.isEmpty() && reads.isEmpty() && writes.isEmpty()) {
      throw new IllegalArgumentException("a transaction without a key");
    }
    if (writes.stream().map(TxnWrite::key).distinct().count() < writes.size()) {
      throw new IllegalArgumentException("a transaction that writes a key twice");
    }
    conditions = List.copyOf(conditions);
    reads = List.copyOf(reads);
    writes = List.copyOf(writes);
  }

  /// Returns all keys of the conditions, reads and writes, in ascending order and each once.
  public List<Bytes> keys() {
    var keys = new TreeSet<>(reads);
    conditions.forEach(condition -> keys.add(condition.key()));
    writes.forEach(write -> keys.add(write.key()));
    return List.copyOf(keys);
  }

  /// Returns the anchor: the key whose shard records the decision. It depends only on the
  /// transaction, so each retry finds the same decision. That shard usually commits without locks,
  /// so the candidates are the starts of ranges, which cannot be locked; else, if there are several
  /// writes, the incremented keys, which are likely contended; else all keys. The shortest
  /// candidate wins, because each stored lock repeats it.
  public Bytes anchor() {
    List<Bytes> preferred = ranges().stream().map(TxnCondition::key).sorted().toList();
    if (preferred.isEmpty() && writes.size() > 1) {
      preferred =
          writes.stream()
              .filter(TxnWrite.Increment.class::isInstance)
              .map(TxnWrite::key)
              .sorted()
              .toList();
    }
    return Collections.min(
        preferred.isEmpty() ? keys() : preferred, Comparator.comparingInt(Bytes::length));
  }

  /// Returns the conditions on key ranges. All must lie in the shard that records the decision.
  public List<TxnCondition.IfCount> ranges() {
    List<TxnCondition.IfCount> ranges = new ArrayList<>();
    for (TxnCondition condition : conditions) {
      if (condition instanceof TxnCondition.IfCount range) {
        ranges.add(range);
      }
    }
    return ranges;
  }

  /// Returns the key ranges of the range conditions, sorted and trimmed so that none overlap.
  List<KeyRange> disjointRanges() {
    List<TxnCondition.IfCount> ranges = ranges();
    ranges.sort(Comparator.comparing(TxnCondition::key));
    List<KeyRange> disjoint = new ArrayList<>();
    Bytes coveredTo = Bytes.EMPTY;
    for (TxnCondition.IfCount range : ranges) {
      if (range.end().compareTo(coveredTo) > 0) {
        disjoint.add(new KeyRange(Collections.max(List.of(range.key(), coveredTo)), range.end()));
        coveredTo = range.end();
      }
    }
    return disjoint;
  }

  Map<Bytes, TxnWrite> writesByKey() {
    return writes.stream().collect(Collectors.toMap(TxnWrite::key, write -> write));
  }

  Txn part(List<Bytes> keys) {
    var wanted = new HashSet<>(keys);
    return new Txn(
        conditions.stream().filter(condition -> wanted.contains(condition.key())).toList(),
        reads.stream().filter(wanted::contains).toList(),
        writes.stream().filter(write -> wanted.contains(write.key())).toList());
  }
}
