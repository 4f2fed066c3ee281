package io.ringhold.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.ringhold.api.admin.v1.Keyspace;
import io.ringhold.api.admin.v1.RestoreValueRequest;
import io.ringhold.bytes.Bytes;
import io.ringhold.client.Operation;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Restores the values of an AVAILABLE key that ordinary writes cannot add. Replicas never refuse
/// to merge, so a saved key can have more than 1,000 values or 3 MiB.
final class OversizedKeys {
  private final Replay replay;
  private final AdminRpcClient nodes;

  /// A message for each key of which the cluster has refused a value, with the reason.
  private final List<String> refused = new ArrayList<>();

  OversizedKeys(Replay replay, AdminRpcClient nodes) {
    this.replay = replay;
    this.nodes = nodes;
  }

  /// Writes the values that ordinary writes refused, reading them from the backup once more.
  ///
  /// @param saved the keyspace, with its id in the backup and its name in the target
  /// @param fullKeys the keys that hit the limit, each with the number of values already written
  void complete(Keyspace saved, Map<Bytes, Integer> fullKeys)
      throws IOException, InterruptedException {
    if (fullKeys.isEmpty()) {
      return;
    }
    Map<Bytes, Integer> toSkip = new HashMap<>(fullKeys);
    replay.available.forEach(
        saved,
        "",
        put -> {
          Bytes key = Bytes.wrap(put.key());
          if (toSkip.get(key) instanceof Integer written) {
            if (written > 0) {
              toSkip.put(key, written - 1);
            } else if (!add(saved.getName(), put)) {
              toSkip.remove(key);
            }
          }
        });
  }

  /// Adds one value to a key beyond the usual limits. It can be repeated: equal values show once.
  ///
  /// @return false if the cluster refuses the value, as an older release does
  private boolean add(String keyspace, Operation.Put put) throws InterruptedException {
    RestoreValueRequest request =
        RestoreValueRequest.newBuilder()
            .setKeyspace(keyspace)
            .setKey(ByteString.copyFrom(put.key()))
            .setValue(ByteString.copyFrom(put.value()))
            .build();
    try {
      var _ = nodes.ask(admin -> admin.restoreValue(request));
      return true;
    } catch (BackupException e) {
      refused.add(
          "'%s' in keyspace %s (%s)"
              .formatted(new String(put.key(), UTF_8), keyspace, e.getMessage()));
      return false;
    } catch (IOException e) {
      throw new BackupException(String.valueOf(e.getMessage()));
    }
  }

  void requireAllComplete() {
    if (!refused.isEmpty()) {
      throw new BackupException(
          "the restore has finished, but %d keys with more than 1,000 values or 3 MiB lack some of their values. The backup still has them. If nodes run an older release, upgrade them, and restore those keys again with --keyspace, --prefix and --replace. The first: %s"
              .formatted(refused.size(), refused.getFirst()));
    }
  }
}
