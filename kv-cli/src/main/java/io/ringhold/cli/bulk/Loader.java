package io.ringhold.cli.bulk;

import io.ringhold.backup.BulkWriter;
import io.ringhold.cli.bulk.RecordReader.Row;
import io.ringhold.cli.display.Meter;
import io.ringhold.client.AvailableKeyspace;
import io.ringhold.client.ClusterMap;
import io.ringhold.client.KvClient;
import io.ringhold.client.KvException;
import io.ringhold.client.Operation;
import io.ringhold.client.Scope;
import io.ringhold.tooling.console.Failure;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Writes the records of `kv load` as fast as the cluster takes them, through parallel queues. Each
/// queue holds batches for one shard. If there are only a few shards, each has several queues.
///
/// One batch of a queue is under way at a time, so that of two records with the same key the later
/// one wins. A batch is retried under one request id for as long as the client's deadline allows,
/// so a lost leader only pauses its queues.
///
/// An AVAILABLE keyspace has no batches. Each record is added there to what its key holds, unless
/// it replaces an earlier record.
final class Loader {
  private static final int ATTEMPTS = 5;

  /// Limits each queue to 1 batch in flight and 2 waiting, of at most 250 records and 1 MB each.
  /// With its framing, a batch then stays below nginx's default limit of 1 MiB.
  private static final BulkWriter.Limits LIMITS = new BulkWriter.Limits(1, 2, 250, 1_000_000);

  /// The minimum number of write queues for all shards together. A cluster with fewer shards gets
  /// several queues per shard, or they would idle between batches. A higher minimum gains nothing.
  private static final int QUEUES_MIN = 8;

  /// Why the load ended early.
  ///
  /// @param line the line of the refused record; 0 if the cluster did not respond
  record LoadError(long line, KvException cause) {}

  private final KvClient client;
  private final String keyspace;
  private final ClusterMap map;
  private final Meter stored;
  private final InstantSource clock;
  private final int queuesOfShard;
  private final BulkWriter<Row> queues;
  private volatile @Nullable LoadError error;

  Loader(KvClient client, String keyspace, ClusterMap map, Meter stored, InstantSource clock) {
    this.clock = clock;
    this.client = client;
    this.keyspace = keyspace;
    this.map = map;
    this.stored = stored;
    int shards = map.shards().size();
    queuesOfShard = Math.ceilDiv(QUEUES_MIN, shards);
    queues = new BulkWriter<>(shards * queuesOfShard, LIMITS, this::store, this::giveUp);
  }

  /// Queues a record, and blocks while its queue is full. Returns false once the load has failed.
  boolean add(Row row) throws InterruptedException {
    byte[] key = row.record().key();
    int queue =
        map.shardOf(key) * queuesOfShard + Math.floorMod(Arrays.hashCode(key), queuesOfShard);
    return error == null && queues.add(queue, row, (long) key.length + row.record().value().length);
  }

  /// Waits until each queued record is stored or has failed. Returns null unless a write failed.
  @Nullable LoadError finish() throws InterruptedException {
    queues.finish();
    return error;
  }

  private synchronized void report(long line, KvException cause) {
    LoadError first = error;
    if (first == null || (first.line() > 0 && line > 0 && line < first.line())) {
      error = new LoadError(line, cause);
    }
  }

  /// Records a failure that belongs to no record, such as a cluster that does not respond.
  private void giveUp(Throwable e) {
    report(
        0,
        e instanceof KvException cause
            ? cause
            : new KvException(
                KvException.Kind.UNAVAILABLE,
                "CLIENT_FAILED",
                "kv failed: " + Failure.reason(e),
                Map.of(),
                e));
  }

  private void store(List<Row> batch) {
    Instant now = clock.instant();
    try {
      client.batch(
          keyspace,
          batch.stream().<Operation>map(row -> row.record().put(now)).toList(),
          Scope.PER_SHARD);
      stored.add(batch.size());
    } catch (KvException e) {
      if (e.kind() != KvException.Kind.REFUSED) {
        throw e;
      }
      if (e.reason().equals("WRONG_MODE")) {
        storeAvailable(batch);
      } else {
        storeSingly(batch);
      }
    }
  }

  private void storeAvailable(List<Row> batch) {
    var byKey =
        batch.stream().collect(Collectors.groupingBy(row -> ByteBuffer.wrap(row.record().key())));
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      // The records of one key stay in order, so that the last one wins.
      byKey.values().forEach(rows -> threads.execute(() -> rows.forEach(this::storeAvailable)));
    }
    if (error instanceof LoadError(var line, var cause) && line == 0) {
      throw cause;
    }
  }

  private void storeAvailable(Row row) {
    if (row.record().expiresAt() != null) {
      String why = LoadRules.NO_TIME_TO_LIVE;
      report(
          row.line(), new KvException(KvException.Kind.REFUSED, "WRONG_MODE", why, Map.of(), null));
      return;
    }
    for (int attempt = 1; ; attempt++) {
      try {
        AvailableKeyspace values = client.available(keyspace);
        byte[] key = row.record().key();
        // The context orders the two writes even if the clocks of their nodes do not.
        values.put(key, row.record().value(), row.replaces() ? values.get(key).context() : "");
        stored.add(1);
        return;
      } catch (KvException e) {
        // A retry does no harm: equal values show once.
        if (e.kind() != KvException.Kind.INDETERMINATE || attempt == ATTEMPTS) {
          report(e.kind() == KvException.Kind.REFUSED ? row.line() : 0, e);
          return;
        }
      }
    }
  }

  /// Puts the records of a refused batch one by one, to find the record that caused the refusal.
  private void storeSingly(List<Row> batch) {
    for (Row row : batch) {
      try {
        Operation.Put put = row.record().put(clock.instant());
        client.put(keyspace, put.key(), put.value(), put.condition(), put.ttl());
        stored.add(1);
      } catch (KvException e) {
        if (e.kind() != KvException.Kind.REFUSED) {
          throw e;
        }
        report(row.line(), e);
      }
    }
  }
}
