package io.ringhold.server.request;

import io.ringhold.bytes.Bytes;
import io.ringhold.server.cluster.Keyspace;
import io.ringhold.server.shard.QueryResult;
import io.ringhold.server.shard.Receipt;
import io.ringhold.storage.Versioned;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A key-value pair as it is returned to clients. The key has no keyspace prefix.
///
/// @param siblings the other values of a key of an AVAILABLE keyspace
/// @param expiresAtMs 0 for never
public record UserEntry(
    Bytes key, Bytes value, List<Bytes> siblings, long version, long expiresAtMs, boolean leased) {
  /// @param entry null when the key does not exist
  public record Found(@Nullable UserEntry entry, Receipt receipt, boolean isContested) {
    public Found(@Nullable UserEntry entry, Receipt receipt) {
      this(entry, receipt, false);
    }

    public static Found of(Bytes key, QueryResult.Value answer) {
      return new Found(
          answer.value() instanceof Versioned(var value, var version, var expiresAtMs)
              ? new UserEntry(key, value, List.of(), version, expiresAtMs, false)
              : null,
          answer.receipt(),
          answer.isContested());
    }

    long bytes() {
      return entry == null ? 0 : entry.value.length();
    }
  }

  public UserEntry {
    expiresAtMs = expiresAtMs == Versioned.NEVER ? 0 : expiresAtMs;
  }

  static UserEntry of(QueryResult.Row row) {
    return new UserEntry(
        Keyspace.userKey(row.key()),
        row.value(),
        row.siblings(),
        row.version(),
        row.expiresAtMs(),
        row.leased());
  }
}
