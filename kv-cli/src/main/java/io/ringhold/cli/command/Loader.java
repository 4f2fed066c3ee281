package io.ringhold.cli.command;

import io.ringhold.cli.display.Meter;
import io.ringhold.client.ClusterMap;
import io.ringhold.client.KvClient;
import io.ringhold.client.KvException;
import io.ringhold.client.Operation;
import io.ringhold.client.Scope;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Stores records as fast as the cluster takes them: in lanes, in which batches follow each other.
/// A lane has records of one shard. If there are only a few shards, each has several lanes.
///
/// One batch of a lane is under way at a time, so that of two records with the same key the later
/// one wins. A batch is retried under one request id for as long as the client's deadline allows,
/// so a lost leader only pauses its lanes.
///
/// An AVAILABLE keyspace has no batches. Each record is added there to what its key holds.
final class Loader {
  private static final int ATTEMPTS = 5;
  private static final int BATCH_RECORDS_MAX = 250;
  private static final int BATCH_BYTES_MAX = 1 << 20;
  private static final int LANE_RECORDS_MAX = 2 * BATCH_RECORDS_MAX;

  /// Of the records in all lanes. In a pod `kv` has 128 MiB of memory, and a value can have 1 MiB.
  private static final int BYTES_MAX = 16 << 20;

  /// With fewer lanes, a shard is idle between two batches. More are no faster.
  private static final int LANES_MIN = 8;

  /// Small batches cost the cluster almost as much as full ones, so a lane waits for more records.
  private static final Duration LINGER = Duration.ofMillis(100);

  /// A record and the line of the file that it stands in.
  record Numbered(long line, RecordForm.Parsed record) {
    private static final Numbered END =
        new Numbered(-1, new RecordForm.Parsed(new byte[0], new byte[0], null));

    int bytes() {
      return record.key().length + record.value().length;
    }

    int room() {
      return Math.min(bytes(), BYTES_MAX);
    }
  }

  /// Why the load ended early.
  ///
  /// @param line of the record that was refused; 0 when the cluster did not answer
  record Trouble(long line, KvException cause) {}

  private final KvClient client;
  private final String keyspace;
  private final ClusterMap map;
  private final Meter stored;
  private final InstantSource clock;
  private final int lanesOfShard;
  private final Semaphore room = new Semaphore(BYTES_MAX);
  private final List<Lane> lanes = new ArrayList<>();
  private volatile @Nullable Trouble trouble;

  Loader(KvClient client, String keyspace, ClusterMap map, Meter stored, InstantSource clock) {
    this.clock = clock;
    this.client = client;
    this.keyspace = keyspace;
    this.map = map;
    this.stored = stored;
    int shards = map.shards().size();
    lanesOfShard = Math.ceilDiv(LANES_MIN, shards);
    for (int lane = 0; lane < shards * lanesOfShard; lane++) {
      lanes.add(new Lane(lane));
    }
  }

  /// Waits for a place in the lane. Returns false when there is [#trouble] and no further record
  /// will be taken.
  boolean add(long line, RecordForm.Parsed record) throws InterruptedException {
    var numbered = new Numbered(line, record);
    while (!room.tryAcquire(numbered.room(), 100, TimeUnit.MILLISECONDS)) {
      if (trouble != null) {
        return false;
      }
    }
    int ofShard = Math.floorMod(Arrays.hashCode(record.key()), lanesOfShard);
    return lanes.get(map.shardOf(record.key()) * lanesOfShard + ofShard).add(numbered);
  }

  /// Waits until all that was added is stored, or given up.
  @Nullable Trouble finish() throws InterruptedException {
    for (Lane lane : lanes) {
      lane.end();
    }
    return trouble;
  }

  private synchronized void report(long line, KvException cause) {
    Trouble first = trouble;
    if (first == null || (first.line() > 0 && line > 0 && line < first.line())) {
      trouble = new Trouble(line, cause);
    }
  }

  /// Whether the cluster does not answer. After a refusal the lanes still store their records.
  private boolean gaveUp() {
    Trouble known = trouble;
    return known != null && known.line() == 0;
  }

  private final class Lane {
    private final BlockingQueue<Numbered> queue = new ArrayBlockingQueue<>(LANE_RECORDS_MAX);
    private final Thread thread;
    private @Nullable Numbered held;

    Lane(int number) {
      thread = Thread.ofVirtual().name("load-lane-" + number).start(this::run);
    }

    boolean add(Numbered numbered) throws InterruptedException {
      while (trouble == null) {
        if (queue.offer(numbered, 100, TimeUnit.MILLISECONDS)) {
          return true;
        }
      }
      return false;
    }

    void end() throws InterruptedException {
      while (thread.isAlive() && !queue.offer(Numbered.END, 100, TimeUnit.MILLISECONDS)) {
        // the lane is full and its cluster slow
      }
      thread.join();
    }

    private void run() {
      try {
        for (List<Numbered> batch = next(); !batch.isEmpty() && !gaveUp(); batch = next()) {
          store(batch);
          room.release(batch.stream().mapToInt(Numbered::room).sum());
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      } catch (KvException e) {
        report(0, e);
      } catch (RuntimeException | Error e) { // else its records would be missing without a word
        report(
            0,
            new KvException(
                KvException.Kind.UNAVAILABLE, "CLIENT_FAILED", "kv failed: " + e, Map.of(), e));
      }
    }

    /// At least one record, and those that come soon after it; none at the end.
    private List<Numbered> next() throws InterruptedException {
      var batch = new ArrayList<Numbered>();
      Numbered next = held == null ? queue.take() : held;
      held = null;
      if (next.line() >= 0
          && queue.size() < BATCH_RECORDS_MAX
          && room.availablePermits() > BYTES_MAX / 2) {
        Thread.sleep(LINGER);
      }
      int bytes = 0;
      while (next != null && next.line() >= 0 && batch.size() < BATCH_RECORDS_MAX) {
        bytes += next.bytes();
        if (bytes > BATCH_BYTES_MAX && !batch.isEmpty()) {
          break;
        }
        batch.add(next);
        next = queue.poll();
      }
      held = next;
      return batch;
    }

    private void store(List<Numbered> batch) {
      Instant now = clock.instant();
      try {
        client.batch(
            keyspace,
            batch.stream().<Operation>map(numbered -> numbered.record().put(now)).toList(),
            Scope.PER_SHARD);
        stored.add(batch.size());
      } catch (KvException e) {
        if (e.kind() != KvException.Kind.REFUSED) {
          throw e;
        }
        if (Modes.isWrongMode(e)) {
          storeAvailable(batch);
        } else {
          storeSingly(batch);
        }
      }
    }

    private void storeAvailable(List<Numbered> batch) {
      try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
        batch.forEach(numbered -> threads.execute(() -> storeAvailable(numbered)));
      }
    }

    private void storeAvailable(Numbered numbered) {
      if (numbered.record().expiresAt() != null) {
        String why = "it has a time to live, and the values of an AVAILABLE keyspace have none";
        report(
            numbered.line(),
            new KvException(KvException.Kind.REFUSED, "WRONG_MODE", why, Map.of(), null));
        return;
      }
      for (int attempt = 1; ; attempt++) {
        try {
          client.available(keyspace).put(numbered.record().key(), numbered.record().value(), "");
          stored.add(1);
          return;
        } catch (KvException e) {
          // A retry does no harm: equal values show once.
          if (e.kind() != KvException.Kind.INDETERMINATE || attempt == ATTEMPTS) {
            report(e.kind() == KvException.Kind.REFUSED ? numbered.line() : 0, e);
            return;
          }
        }
      }
    }

    /// The batch was refused because of one of its records. Single puts find out which one.
    private void storeSingly(List<Numbered> batch) {
      for (Numbered numbered : batch) {
        try {
          Operation.Put put = numbered.record().put(clock.instant());
          client.put(keyspace, put.key(), put.value(), put.condition(), put.ttl());
          stored.add(1);
        } catch (KvException e) {
          if (e.kind() != KvException.Kind.REFUSED) {
            throw e;
          }
          report(numbered.line(), e);
        }
      }
    }
  }
}
