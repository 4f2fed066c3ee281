package io.ringhold.server.shard;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/// The keyspaces whose changes the [ChangeHistory] records even while it does not record all (ADR
/// 42). One thread changes it, and any thread reads it.
///
/// A keyspace is recorded for exactly as long as it is listed here, whatever the time. So a
/// recording that is prolonged late has no hole.
final class RecordedKeyspaces {
  /// @param afterVersion every change of the keyspace with a higher version was recorded
  record Recording(long afterVersion, long untilMs, long oldValuesUntilMs) {}

  /// The recordings by keyspace id, sorted so that all replicas encode the same bytes.
  private final Map<Integer, Recording> byKeyspace = new ConcurrentSkipListMap<>();

  void keep(int keyspace, Command.KeepHistory limits, long lastVersion) {
    byKeyspace.merge(
        keyspace,
        new Recording(lastVersion, limits.untilMs(), limits.oldValuesUntilMs()),
        (before, more) ->
            new Recording(
                before.afterVersion(),
                Math.max(before.untilMs(), more.untilMs()),
                Math.max(before.oldValuesUntilMs(), more.oldValuesUntilMs())));
  }

  @Nullable Recording of(int keyspace) {
    return byKeyspace.get(keyspace);
  }

  boolean isEmpty() {
    return byKeyspace.isEmpty();
  }

  boolean anyLastsBeyond(long nowMs) {
    return byKeyspace.values().stream().anyMatch(recording -> recording.untilMs() > nowMs);
  }

  void expire(long nowMs) {
    byKeyspace.values().removeIf(recording -> recording.untilMs() <= nowMs);
  }

  int encodedBytes() {
    return Integer.BYTES + byKeyspace.size() * (Integer.BYTES + 3 * Long.BYTES);
  }

  void encode(ByteBuffer out) {
    out.putInt(byKeyspace.size());
    byKeyspace.forEach((keyspace, recording) ->
        out.putInt(keyspace)
            .putLong(recording.afterVersion())
            .putLong(recording.untilMs())
            .putLong(recording.oldValuesUntilMs()));
  }

  void decode(ByteBuffer in) {
    for (int left = in.getInt(); left > 0; left--) {
      byKeyspace.put(in.getInt(), new Recording(in.getLong(), in.getLong(), in.getLong()));
    }
  }
}
