package io.ringhold.txn;

import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// A precondition on a key or range. If it does not hold, the transaction writes nothing.
public sealed interface TxnCondition {
  Bytes key();

  record IfVersion(Bytes key, long version) implements TxnCondition {}

  record IfAbsent(Bytes key) implements TxnCondition {}

  record IfValue(Bytes key, Bytes value) implements TxnCondition {}

  /// Holds if the key is a lease with this token.
  record IfHeld(Bytes key, long token) implements TxnCondition {}

  /// Holds if exactly `count` keys exist from `key` up to, but without, `end`. With the versions of
  /// those keys, this proves that the range has not changed. No split may divide the range.
  record IfCount(Bytes key, Bytes end, int count) implements TxnCondition {
    public KeyRange range() {
      return new KeyRange(key, end);
    }
  }

  /// Whether the key's value (null if absent) meets the condition, as far as a value can show. It
  /// is always true for a range condition, and does not check that a key is a lease.
  default boolean fits(@Nullable Value current) {
    return switch (this) {
      case IfVersion(var _, var version) -> current != null && current.version() == version;
      case IfAbsent _ -> current == null;
      case IfValue(var _, var value) -> current != null && current.bytes().equals(value);
      case IfHeld(var _, var token) -> current != null && current.version() == token;
      case IfCount _ -> true;
    };
  }

  default boolean holds(@Nullable Value current, TxnStorage rows) {
    return switch (this) {
      case IfVersion _, IfAbsent _, IfValue _ -> fits(current);
      case IfHeld _ -> rows.isLease(key()) && fits(current);
      case IfCount is -> rows.count(is.range(), is.count() + 1) == is.count();
    };
  }

  /// Returns the first condition that fails, or null. It reads each key once, one value at a time.
  static TxnAnswer.@Nullable Failed firstFailure(List<TxnCondition> conditions, TxnStorage rows) {
    Map<Bytes, List<TxnCondition>> unchecked =
        conditions.stream()
            .collect(Collectors.groupingBy(TxnCondition::key, HashMap::new, Collectors.toList()));
    Map<TxnCondition, TxnAnswer.Failed> failures = new HashMap<>();
    for (TxnCondition condition : conditions) {
      Bytes key = condition.key();
      if (unchecked.remove(key) instanceof List<TxnCondition> ofKey) {
        Value value =
            ofKey.stream().anyMatch(IfValue.class::isInstance)
                ? rows.value(key)
                : rows.withoutBytes(key);
        for (int place = 0; place < ofKey.size(); place++) {
          if (!ofKey.get(place).holds(value, rows)) {
            failures.put(
                ofKey.get(place),
                new TxnAnswer.Failed(key, place, value == null ? 0 : value.version()));
            break;
          }
        }
      }
      if (failures.get(condition) instanceof TxnAnswer.Failed failed) {
        return failed;
      }
    }
    return null;
  }
}
