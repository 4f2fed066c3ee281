package io.ringhold.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.primitives.Ints;
import com.google.common.primitives.Longs;
import io.ringhold.api.admin.v1.Keyspace;
import io.ringhold.backup.RestoreEffects.Effect;
import io.ringhold.bytes.Bytes;
import io.ringhold.client.Entry;
import io.ringhold.client.KvClient;
import io.ringhold.client.Operation;
import io.ringhold.client.Scan;
import io.ringhold.client.ScanRange;
import io.ringhold.storage.Cursor;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// Compares the keys of a [Restore] with those of the cluster, without changing any. It reads all
/// shards of the backup once, and so verifies them. With `--replace` it also checks the limits.
final class RestorePreview {
  private final Replay replay;
  private final Restore.Selection selection;
  private final KvClient client;
  private final Consumer<String> progress;
  private final RestoreEffects effects = new RestoreEffects();

  /// For each saved key that may meet one of the cluster, the sum of the hashes of its values.
  private final ScratchTable hashes;

  RestorePreview(
      Replay replay, Restore.Selection selection, KvClient client, Consumer<String> progress) {
    this.replay = replay;
    this.selection = selection;
    this.client = client;
    this.progress = progress;
    hashes = new ScratchTable(replay.scratch);
  }

  /// @param restored the keyspaces, with their ids in the backup and their names in the target
  RestoreEffects of(List<Keyspace> restored, Map<String, Keyspace> existing)
      throws IOException, InterruptedException {
    List<Keyspace> withKeys =
        restored.stream()
            .filter(saved -> existing.containsKey(saved.getName()) && hasKeys(saved))
            .toList();
    Map<Keyspace, Replay.Puts> strong = new LinkedHashMap<>();
    for (Keyspace saved : restored) {
      Replay.Puts puts =
          withKeys.contains(saved) || saved.hasAvailable()
              ? put -> note(saved, put)
              : put -> effects.add(Effect.CREATE, saved.getName(), Bytes.wrap(put.key()));
      if (selection.replaces() && existing.get(saved.getName()) instanceof Keyspace target) {
        puts = checked(target, puts);
      }
      if (saved.hasAvailable()) {
        replay.available.forEach(saved, selection.prefix(), puts);
      } else {
        strong.put(saved, puts);
      }
    }
    if (!strong.isEmpty()) {
      replay.rebuilder.forEach(wave -> {
        for (var one : strong.entrySet()) {
          replay.forEach(wave, one.getKey(), selection.prefix(), one.getValue());
        }
      });
    }
    for (Keyspace saved : restored) {
      try (Cursor cursor = hashes.scan(id(saved))) {
        boolean hasSaved = cursor.next();
        if (withKeys.contains(saved)) {
          hasSaved = compare(saved.getName(), cursor, hasSaved);
        }
        for (; hasSaved; hasSaved = cursor.next()) {
          effects.add(Effect.CREATE, saved.getName(), key(cursor));
        }
      }
    }
    return effects;
  }

  private static Replay.Puts checked(Keyspace target, Replay.Puts puts) {
    var limits = new LimitCheck(target);
    return put -> {
      limits.add(put.key().length, put.value().length);
      puts.add(put);
    };
  }

  private boolean hasKeys(Keyspace saved) {
    try (Scan scan = client.scanKeys(saved.getName(), range().limit(1))) {
      return scan.hasNext();
    }
  }

  private ScanRange range() {
    return ScanRange.prefix(selection.prefix().getBytes(UTF_8));
  }

  private void note(Keyspace saved, Operation.Put put) {
    Bytes key = id(saved).concat(Bytes.wrap(put.key()));
    // A value with a time to live equals none, because the restore also sets its expiry.
    long hash = KeyState.hash(put.value()) + (put.ttl().isZero() ? 0 : 1);
    if (saved.hasAvailable() && hashes.get(key) instanceof Bytes ofSiblings) {
      hash += Longs.fromByteArray(ofSiblings.array());
    }
    hashes.put(key, Bytes.wrap(Longs.toByteArray(hash)));
  }

  /// Counts the keys of the cluster, and the saved ones before the last of them. Returns whether
  /// the cursor is at a further saved key, as `hasSaved` says at first.
  private boolean compare(String keyspace, Cursor saved, boolean hasSaved) {
    try (Scan scan = client.scan(keyspace, range())) {
      for (long count = 1; scan.hasNext(); count++) {
        if (count % 10_000 == 0) {
          progress.accept("keyspace %s: %,d keys compared".formatted(keyspace, count));
        }
        Entry entry = scan.next();
        Bytes key = Bytes.wrap(entry.key());
        for (; hasSaved && key(saved).compareTo(key) < 0; hasSaved = saved.next()) {
          effects.add(Effect.CREATE, keyspace, key(saved));
        }
        Effect effect = Effect.DELETE;
        if (hasSaved && key(saved).equals(key)) {
          long hash = entry.values().stream().mapToLong(KeyState::hash).sum();
          boolean isSame =
              entry.expiresAt() == null && hash == Longs.fromByteArray(saved.value().array());
          effect = isSame ? Effect.UNCHANGED : Effect.OVERWRITE;
          hasSaved = saved.next();
        }
        // Without --replace, only a repeated restore meets keys, and it leaves them alone.
        effects.add(selection.replaces() ? effect : Effect.UNCHANGED, keyspace, key);
      }
    }
    return hasSaved;
  }

  private static Bytes id(Keyspace saved) {
    return Bytes.wrap(Ints.toByteArray(saved.getId()));
  }

  private static Bytes key(Cursor saved) {
    Bytes stored = saved.key();
    return stored.slice(Integer.BYTES, stored.length());
  }
}
