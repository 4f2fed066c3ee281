package io.ringhold.server.raft.log;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import com.google.common.primitives.Ints;
import com.google.common.primitives.Longs;
import io.ringhold.bytes.Bytes;
import io.ringhold.ring.Arc;
import io.ringhold.server.shard.StorageKeys;
import io.ringhold.server.time.Deadline;
import io.ringhold.storage.Cursor;
import io.ringhold.storage.Direction;
import io.ringhold.storage.Snapshot;
import io.ringhold.storage.StorageException;
import io.ringhold.storage.Versioned;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Computes hashes of a replica's whole state at marked log indexes, for consistency checks.
/// Replicas whose hashes differ at the same index have diverged.
public final class StateDigests {
  private static final int KEPT_MAX = 4;

  public record Digest(Bytes sha256, long entries) {}

  private final Map<Long, CompletableFuture<Digest>> byIndex =
      Collections.synchronizedMap(
          new LinkedHashMap<>() {
            @Override
            protected boolean removeEldestEntry(Map.Entry<Long, CompletableFuture<Digest>> eldest) {
              return size() > KEPT_MAX;
            }
          });

  /// Hashes the snapshot's keys in `arc` and the shard metadata `attachment` in the background, for
  /// [#await] at `index`, and then closes the snapshot. A storage error is passed to `unreadable`.
  void compute(
      long index,
      Snapshot snapshot,
      Arc arc,
      Bytes attachment,
      Consumer<StorageException> unreadable) {
    CompletableFuture<Digest> digest = new CompletableFuture<>();
    byIndex.put(index, digest);
    Thread.ofVirtual()
        .name("digest-" + index)
        .start(() -> {
          try (snapshot) {
            digest.complete(hash(snapshot, arc, attachment));
          } catch (RuntimeException e) {
            digest.completeExceptionally(e);
            if (e instanceof StorageException failure) {
              unreadable.accept(failure);
            }
          }
        });
  }

  /// Waits for the hash of the state at a log index. Returns null if it is unknown, failed or late.
  public @Nullable Digest await(long index, Deadline deadline) throws InterruptedException {
    CompletableFuture<Digest> digest = byIndex.get(index);
    try {
      return digest == null ? null : digest.get(deadline.remainingNanos(), TimeUnit.NANOSECONDS);
    } catch (ExecutionException | TimeoutException _) {
      return null;
    }
  }

  private static Digest hash(Snapshot snapshot, Arc arc, Bytes attachment) {
    // Numbers go in as bytes: a hasher would put them with the lowest byte first.
    Hasher sha256 = Hashing.sha256().newHasher();
    long entries = 0;
    // Expired values are left out, because some replicas have dropped them already.
    long nowMs = snapshot.position().timestampMs();
    try (Cursor cursor = snapshot.scan(StorageKeys.DATA, Direction.FORWARD, nowMs)) {
      while (cursor.next()) {
        // Keys that a split gave away are left out too, for the same reason.
        if (!StorageKeys.isIn(arc, cursor.key())) {
          continue;
        }
        update(sha256, cursor.key());
        update(sha256, cursor.value());
        sha256.putBytes(Longs.toByteArray(cursor.version()));
        if (cursor.expiresAtMs() != Versioned.NEVER) {
          sha256.putBytes(Longs.toByteArray(cursor.expiresAtMs()));
        }
        entries++;
      }
    }
    update(sha256, attachment);
    return new Digest(Bytes.wrap(sha256.hash().asBytes()), entries);
  }

  private static void update(Hasher sha256, Bytes bytes) {
    sha256.putBytes(Ints.toByteArray(bytes.length())).putBytes(bytes.array());
  }
}
