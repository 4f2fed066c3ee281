package io.ringhold.verify.check;

import io.ringhold.client.Receipt;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// All recorded operations on one key, with its writes indexed by version for the checkers.
///
/// @param shard the shard that has responded for the key; [#NOBODY] if none has
/// @param writes the writes whose versions are known, by version
/// @param lastRead the linearizable read that began last; null if there is none
/// @param mayVanish whether the value may have gone without a recorded deletion
record KeyHistory(
    String name,
    int shard,
    List<KeyOperation> accesses,
    NavigableMap<Long, KeyOperation.Write> writes,
    KeyOperation.@Nullable Read lastRead,
    boolean mayVanish) {
  static final int NOBODY = -1;

  KeyHistory ofNobody() {
    return new KeyHistory(name, NOBODY, accesses, writes, lastRead, mayVanish);
  }

  static KeyHistory of(String name, List<KeyOperation> accesses) {
    NavigableMap<Long, KeyOperation.Write> writes = new TreeMap<>();
    KeyOperation.Read lastRead = null;
    boolean mayVanish = false;
    for (KeyOperation access : accesses) {
      if (access instanceof KeyOperation.Read read
          && read.isLinearizable()
          && (lastRead == null || lastRead.start() < read.start())) {
        lastRead = read;
      }
      if (access instanceof KeyOperation.Write write) {
        mayVanish |= write.ttlNanos() != 0 || (write.version() == 0 && write.value() == null);
        if (write.version() != 0) {
          writes.put(write.version(), write);
        }
      }
    }
    int shard =
        accesses.stream()
            .map(KeyOperation::receipt)
            .filter(Objects::nonNull)
            .findFirst()
            .map(Receipt::shard)
            .orElse(NOBODY);
    return new KeyHistory(name, shard, accesses, writes, lastRead, mayVanish);
  }
}
