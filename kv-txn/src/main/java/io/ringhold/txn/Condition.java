package io.ringhold.txn;

import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// What must hold for a key, or the transaction writes nothing.
public sealed interface Condition {
  Bytes key();

  record IfVersion(Bytes key, long version) implements Condition {}

  record IfAbsent(Bytes key) implements Condition {}

  record IfValue(Bytes key, Bytes value) implements Condition {}

  /// The key is a lease with this token.
  record IfHeld(Bytes key, long token) implements Condition {}

  /// So many keys exist from `key` up to, but without, `end`. Together with the versions of those
  /// keys, this proves that the range has not changed. No split may divide the range.
  record IfCount(Bytes key, Bytes end, int count) implements Condition {
    public KeyRange range() {
      return new KeyRange(key, end);
    }
  }

  /// False if the key's value alone shows that the condition does not hold.
  default boolean fits(@Nullable Value current) {
    return switch (this) {
      case IfVersion(var _, var version) -> current != null && current.version() == version;
      case IfAbsent _ -> current == null;
      case IfValue(var _, var value) -> current != null && current.bytes().equals(value);
      case IfHeld(var _, var token) -> current != null && current.version() == token;
      case IfCount _ -> true;
    };
  }

  default boolean holds(@Nullable Value current, Rows rows) {
    return switch (this) {
      case IfVersion _, IfAbsent _, IfValue _ -> fits(current);
      case IfHeld _ -> rows.isLease(key()) && fits(current);
      case IfCount is -> rows.count(is.range(), is.count() + 1) == is.count();
    };
  }

  /// Looks each key up once, however many conditions name it, and holds one value at a time.
  static Answer.@Nullable Failed firstFailure(List<Condition> conditions, Rows rows) {
    Map<Bytes, List<Condition>> unchecked =
        conditions.stream()
            .collect(Collectors.groupingBy(Condition::key, HashMap::new, Collectors.toList()));
    Map<Condition, Answer.Failed> failures = new HashMap<>();
    for (Condition condition : conditions) {
      Bytes key = condition.key();
      if (unchecked.remove(key) instanceof List<Condition> ofKey) {
        Value value = rows.value(key);
        for (int place = 0; place < ofKey.size(); place++) {
          if (!ofKey.get(place).holds(value, rows)) {
            failures.put(
                ofKey.get(place),
                new Answer.Failed(key, place, value == null ? 0 : value.version()));
            break;
          }
        }
      }
      if (failures.get(condition) instanceof Answer.Failed failed) {
        return failed;
      }
    }
    return null;
  }
}
