package io.ringhold.server.shard;

import io.ringhold.bytes.Bytes;
import io.ringhold.storage.Versioned;
import io.ringhold.txn.Attempt;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The result of a [Query] on a shard: a value, a page of rows, a refusal, or locks to wait for.
public sealed interface QueryResult {
  /// @param isContested whether transactions queue for the key; only [ReadLevel.Leader] tells that
  record Value(Receipt receipt, @Nullable Versioned value, boolean isContested)
      implements QueryResult {
    public Value(Receipt receipt, @Nullable Versioned value) {
      this(receipt, value, false);
    }
  }

  record Page(Receipt receipt, List<Row> rows, boolean more) implements QueryResult {
    public Page {
      rows = List.copyOf(rows);
    }
  }

  record Refused(Refusal refusal) implements QueryResult {}

  /// Names the transactions that a read must wait for, because they may have committed. This result
  /// never leaves the replica.
  record Locked(Set<Attempt> awaited) implements QueryResult {}

  /// @param expiresAtMs when the value expires, or [Versioned#NEVER]
  /// @param leased whether the key is a lease, or is attached to one
  /// @param siblings the other values of a key of an AVAILABLE keyspace
  /// @param omittedBytes the size of the values that were read, but left out
  record Row(
      Bytes key,
      Bytes value,
      long version,
      long expiresAtMs,
      boolean leased,
      List<Bytes> siblings,
      long omittedBytes) {
    public Row(Bytes key, Bytes value, long version, long expiresAtMs, boolean leased) {
      this(key, value, version, expiresAtMs, leased, List.of(), 0);
    }

    public Row withoutValues() {
      long omitted = omittedBytes + bytes() - key.length();
      return new Row(key, Bytes.EMPTY, version, expiresAtMs, leased, List.of(), omitted);
    }

    /// Returns the size of the key and all its values together.
    public long bytes() {
      long bytes = (long) key.length() + value.length();
      return siblings.isEmpty() ? bytes : bytes + siblings.stream().mapToLong(Bytes::length).sum();
    }
  }

  /// Returns the earliest expiry among the result's values, or [Versioned#NEVER] if none expires.
  default long expiresAtMs() {
    return switch (this) {
      case Value(var _, var value, var _) -> value == null ? Versioned.NEVER : value.expiresAtMs();
      case Page(var _, var rows, var _) ->
          rows.stream().mapToLong(Row::expiresAtMs).min().orElse(Versioned.NEVER);
      case Refused _, Locked _ -> Versioned.NEVER;
    };
  }
}
