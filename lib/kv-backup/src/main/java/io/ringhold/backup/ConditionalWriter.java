package io.ringhold.backup;

import com.google.common.primitives.Longs;
import io.ringhold.api.admin.v1.Keyspace;
import io.ringhold.api.v1.Change;
import io.ringhold.backup.RestoreEffects.Effect;
import io.ringhold.backup.WritePlan.Write;
import io.ringhold.bytes.Bytes;
import io.ringhold.client.Condition;
import io.ringhold.client.KvClient;
import io.ringhold.client.KvException;
import io.ringhold.client.Operation;
import io.ringhold.client.Scope;
import io.ringhold.ring.Sharding;
import io.ringhold.storage.Cursor;
import io.ringhold.storage.Versioned;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Makes the writes of a [WritePlan] in a cluster that others write too, and yields to them.
///
/// A condition on its version protects a key that exists. But a key that was put and deleted again
/// is as absent as before, so no condition protects that delete. The writer therefore works in
/// rounds, and reads the cluster's changes between them. It skips the keys that have changed before
/// a round, and deletes its own put again if another write has slipped in before it.
final class ConditionalWriter {
  private static final int ROUND_KEYS = 8_000;
  private static final int ROUND_BYTES = 8 << 20;

  /// A clock that is behind the shard's must not turn the longest time to live into a refused one.
  private static final Duration TTL_MAX = Duration.ofDays(36_500);

  private record Applied(Effect effect, long version) {}

  private final WritePlan plan;
  private final ChangeReader changes;
  private final KvClient client;
  private final TargetCatalog catalog;
  private final InstantSource clock;
  private final Consumer<String> progress;
  private final RestoreEffects effects;

  /// The version of the first change of a planned key that the plan does not know.
  private final ScratchTable firstChanges;

  /// The rows that were written, if the plan has transactions.
  private final ScratchTable written;

  ConditionalWriter(
      Replay replay,
      WritePlan plan,
      ChangeReader changes,
      KvClient client,
      TargetCatalog catalog,
      Consumer<String> progress) {
    this.plan = plan;
    this.changes = changes;
    this.client = client;
    this.catalog = catalog;
    this.progress = progress;
    clock = replay.repository.clock;
    effects = plan.effects.withoutWrites();
    firstChanges = new ScratchTable(replay.scratch);
    written = new ScratchTable(replay.scratch);
  }

  /// Returns what has become of the keys.
  RestoreEffects run() throws IOException, InterruptedException {
    for (Keyspace planned : List.copyOf(plan.targets.values())) {
      Keyspace target = planned.getId() == 0 ? catalog.create(planned) : planned;
      plan.addTarget(target);
      try (Cursor cursor = plan.scan(target.getName())) {
        for (var round = next(target, cursor); !round.isEmpty(); round = next(target, cursor)) {
          write(target, round);
          progress.accept(
              "%,d of %,d keys written".formatted(effects.writes(), plan.effects.writes()));
        }
      }
    }
    plan.targets.keySet().forEach(this::countSplit);
    return effects;
  }

  private void countSplit(String keyspace) {
    try (Cursor cursor = written.scan(WritePlan.rowOf(keyspace, Bytes.EMPTY))) {
      while (cursor.next()) {
        if (plan.transactions.keeps(cursor.key())) {
          effects.add(Effect.SPLIT, keyspace, WritePlan.keyOf(keyspace, cursor.key()));
        }
      }
    }
  }

  private static List<Write> next(Keyspace target, Cursor cursor) {
    List<Write> round = new ArrayList<>();
    for (long bytes = 0; round.size() < ROUND_KEYS && bytes < ROUND_BYTES && cursor.next(); ) {
      round.add(WritePlan.writeAt(target.getName(), cursor));
      bytes += bytes(round.getLast());
    }
    return round;
  }

  private static int bytes(Write write) {
    return write.key().length() + write.wanted().value().length();
  }

  private void write(Keyspace target, List<Write> planned)
      throws IOException, InterruptedException {
    String keyspace = target.getName();
    if (catalog.keyspace(keyspace).getId() != target.getId()) {
      throw new IOException("keyspace %s was dropped meanwhile".formatted(keyspace));
    }
    List<Write> round = withoutChanged(keyspace, planned);
    Map<Bytes, Applied> applied = new ConcurrentHashMap<>();
    var failure = new AtomicReference<@Nullable Throwable>();
    Sharding sharding = client.clusterMap().sharding();
    try (var writer =
        new BulkWriter<Write>(
            sharding.shards(),
            KeyspaceWriter.STRONG,
            batch -> store(keyspace, batch, applied),
            e -> failure.compareAndSet(null, e))) {
      for (Write write : round) {
        var _ = writer.add(sharding.shardOf(write.key().array()), write, bytes(write));
      }
      writer.finish();
    }
    try {
      settle(keyspace, round, applied); // also after a failure, as a repetition could not do it
    } catch (IOException | KvException e) {
      if (failure.get() == null) {
        throw e;
      }
    }
    if (failure.get() instanceof Throwable e) {
      throw KeyspaceWriter.unchecked(e);
    }
  }

  /// Counts the writes that later changes have outdated, and returns the others.
  private List<Write> withoutChanged(String keyspace, List<Write> planned)
      throws IOException, InterruptedException {
    changes.catchUp(this::note);
    List<Write> unchanged = new ArrayList<>();
    for (Write write : planned) {
      if (firstChange(keyspace, write) == Long.MAX_VALUE) {
        unchanged.add(write);
      } else {
        count(Effect.CHANGED_SINCE, keyspace, write);
      }
    }
    List<Write> due = new ArrayList<>();
    for (Write write : unchanged) {
      if (plan.transactions.keeps(WritePlan.rowOf(keyspace, write.key()))) {
        count(Effect.TRANSACTION, keyspace, write);
      } else {
        due.add(write);
      }
    }
    return due;
  }

  private void count(Effect effect, String keyspace, Write write) {
    effects.add(effect, keyspace, write.key());
    Bytes row = WritePlan.rowOf(keyspace, write.key());
    if (effect == Effect.CHANGED_SINCE) {
      plan.transactions.keep(row);
    } else if (effect.writes() && !plan.transactions.isEmpty()) {
      written.add(row);
    }
  }

  private void note(Change change) {
    if (plan.rowOf(change) instanceof Bytes row && plan.has(row) && !firstChanges.has(row)) {
      firstChanges.put(row, Bytes.wrap(Longs.toByteArray(change.getVersion())));
    }
  }

  private long firstChange(String keyspace, Write write) {
    return firstChanges.get(WritePlan.rowOf(keyspace, write.key())) instanceof Bytes version
        ? Longs.fromByteArray(version.array())
        : Long.MAX_VALUE;
  }

  /// Counts the writes of a round, and takes back the puts that have revived a deleted key.
  private void settle(String keyspace, List<Write> round, Map<Bytes, Applied> applied)
      throws IOException, InterruptedException {
    changes.catchUp(this::note);
    for (Write write : round) {
      long firstChange = firstChange(keyspace, write);
      Effect effect = firstChange == Long.MAX_VALUE ? Effect.UNCHANGED : Effect.CHANGED_SINCE;
      if (applied.get(write.key()) instanceof Applied(Effect done, long version)) {
        if (done == Effect.CREATE && firstChange < version) {
          var delete = new Operation.Delete(write.key().array(), Condition.ifVersion(version));
          var _ = isApplied(keyspace, List.of(delete), applied);
        } else {
          effect = done;
        }
      }
      count(effect, keyspace, write);
    }
  }

  private void store(String keyspace, List<Write> batch, Map<Bytes, Applied> applied)
      throws InterruptedException {
    long nowMs = clock.millis();
    List<List<Operation>> keys =
        batch.stream().map(write -> attempts(write, nowMs)).filter(all -> !all.isEmpty()).toList();
    if (!keys.isEmpty()
        && !isApplied(keyspace, keys.stream().map(List::getFirst).toList(), applied)) {
      KeyspaceWriter.singly(
          keys,
          attempts -> {
            var _ = attempts.stream().anyMatch(one -> isApplied(keyspace, List.of(one), applied));
          });
    }
  }

  /// Returns the operations to try for a key until one is applied. There are several if the value
  /// to overwrite has a time to live, because only its shard knows whether it has expired.
  private static List<Operation> attempts(Write write, long nowMs) {
    byte[] key = write.key().array();
    KeyState expected = write.expected();
    Condition same = Condition.ifVersion(expected.version());
    SavedValue wanted = write.wanted();
    if (!wanted.existsAt(nowMs)) {
      return expected.existsAt(nowMs) ? List.of(new Operation.Delete(key, same)) : List.of();
    }
    Duration ttl =
        wanted.expiresAtMs() == Versioned.NEVER
            ? Duration.ZERO
            : Duration.ofMillis(Math.min(wanted.expiresAtMs() - nowMs, TTL_MAX.toMillis()));
    var create = new Operation.Put(key, wanted.value().array(), Condition.IF_ABSENT, ttl);
    var overwrite = new Operation.Put(key, wanted.value().array(), same, ttl);
    if (expected.expiresAtMs() == 0) {
      return List.of(create);
    }
    if (expected.expiresAtMs() == Versioned.NEVER) {
      return List.of(overwrite);
    }
    return expected.existsAt(nowMs)
        ? List.of(overwrite, create)
        : List.of(create, overwrite, create);
  }

  /// Sends a batch, and returns false if a condition has failed.
  private boolean isApplied(
      String keyspace, List<Operation> operations, Map<Bytes, Applied> applied) {
    List<Long> versions;
    try {
      versions = client.batch(keyspace, operations, Scope.PER_SHARD).versions();
    } catch (KvException e) {
      // A batch that a split has divided may be applied in part, and then nobody knows its
      // versions.
      if (e.reason().equals("CONDITION_FAILED")) {
        return false;
      }
      throw e;
    }
    for (int i = 0; i < operations.size(); i++) {
      Operation operation = operations.get(i);
      applied.put(Bytes.wrap(operation.key()), new Applied(effect(operation), versions.get(i)));
    }
    return true;
  }

  private static Effect effect(Operation operation) {
    return switch (operation) {
      case Operation.Delete _ -> Effect.DELETE;
      case Operation.Put put ->
          put.condition().equals(Condition.IF_ABSENT) ? Effect.CREATE : Effect.OVERWRITE;
    };
  }
}
