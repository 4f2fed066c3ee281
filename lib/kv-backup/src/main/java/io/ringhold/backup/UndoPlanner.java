package io.ringhold.backup;

import io.ringhold.api.admin.v1.Keyspace;
import io.ringhold.api.v1.Change;
import io.ringhold.backup.RestoreEffects.Effect;
import io.ringhold.bytes.Bytes;
import io.ringhold.storage.Cursor;
import io.ringhold.storage.Versioned;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Plans the writes that give each key that changed in an interval, and not since, the state that
/// it had before. A transaction has one time in all its shards, so no interval ends inside one.
final class UndoPlanner {
  /// How far the shards may lag behind the end of the interval, as their clocks can differ.
  private static final Duration LAG_MAX = Duration.ofSeconds(10);

  private static final Duration PAUSE = Duration.ofMillis(50);

  private final Replay replay;
  private final Restore.Selection selection;
  private final Undo undo;
  private final WritePlan plan;
  private final Consumer<String> progress;

  /// The [SavedValue] of a key just before the interval.
  private final ScratchTable before;

  /// The [KeyState] after a key's last change in the interval. Only these keys may be written.
  private final ScratchTable during;

  /// The [KeyState] of such a key now, if it has changed since.
  private final ScratchTable since;

  UndoPlanner(
      Replay replay,
      Restore.Selection selection,
      Undo undo,
      WritePlan plan,
      Consumer<String> progress) {
    this.replay = replay;
    this.selection = selection;
    this.undo = undo;
    this.plan = plan;
    this.progress = progress;
    before = new ScratchTable(replay.scratch);
    during = new ScratchTable(replay.scratch);
    since = new ScratchTable(replay.scratch);
  }

  /// Fills the plan, and returns the reader of the changes that the plan does not know.
  ChangeReader plan(TargetCatalog catalog) throws IOException, InterruptedException {
    chooseKeyspaces(catalog.keyspaces());
    if (!ChangeReader.hasLogOf(catalog.nodes(), replay.repository)) {
      throw new BackupException(
          "%s has the log of another cluster, so it cannot tell which keys of this one have changed. Nothing was changed. Check the endpoints, or use --missing-only"
              .formatted(replay.repository.bucket));
    }
    ChangeReader changes = ChangeReader.after(replay, catalog.nodes(), progress);
    try {
      readInterval(changes, catalog.nodes().options.deadline());
      new SavedKeys(replay, List.copyOf(plan.targets.values()), selection.prefix())
          .forEach(progress, this::noteSaved);
      changes.catchUp(this::note);
    } catch (ChangeReader.Gap e) {
      throw new BackupException(
          "%s, so an undo could destroy later writes. Nothing was changed. An undo needs kv backup follow. To put back deleted keys without it, use: --missing-only --to %s"
              .formatted(e.getMessage(), replay.at()));
    }
    decide(replay.repository.clock.millis());
    return changes;
  }

  /// Gives the plan its targets.
  private void chooseKeyspaces(Map<String, Keyspace> existing) {
    Map<String, Keyspace> all = new TreeMap<>(existing);
    all.putAll(replay.keyspaces);
    all.values().removeIf(keyspace -> !selection.has(keyspace) || RestoreMarker.is(keyspace));
    if (all.isEmpty() && selection.keyspace() != null) {
      throw new BackupException(
          "there is no keyspace '%s', and at %s there was none; see: kv keyspace list"
              .formatted(selection.keyspace(), replay.at()));
    }
    for (Keyspace earlier : all.values()) {
      String name = earlier.getName();
      Keyspace now = existing.get(name);
      if (now == null || now.getId() != earlier.getId()) {
        plan.leftOut.add(
            "keyspace %s was dropped after %s, and an undo does not bring it back. For that, use: --keyspace %s --to %s%s"
                .formatted(name, replay.at(), name, replay.at(), now == null ? "" : " --into NEW"));
      } else if (now.hasAvailable()) {
        plan.leftOut.add(LiveRestore.hasNoConditions(name, replay));
      } else {
        plan.addTarget(now);
      }
    }
    LiveRestore.requireTargets(plan);
  }

  /// Reads the changes until no shard can get another one that is dated in the interval.
  private void readInterval(ChangeReader changes, Duration patience)
      throws IOException, InterruptedException {
    changes.catchUp(this::note);
    long began = System.nanoTime();
    while (changes.completeAtMs() <= undo.interval().untilMs()) {
      if (undo.interval().untilMs() - changes.completeAtMs() > LAG_MAX.toMillis()
          || System.nanoTime() - began > patience.plus(LAG_MAX).toNanos()) {
        throw new BackupException(
            "the interval ends at %s, but the cluster has only reached %s, so nothing was changed. Choose an earlier end. If that time is over, check the clocks and see: kv health"
                .formatted(
                    undo.interval().until(), Instant.ofEpochMilli(changes.completeAtMs() - 1)));
      }
      Thread.sleep(PAUSE);
      changes.catchUp(this::note);
    }
  }

  private void note(Change change) {
    Bytes row = plan.rowOf(change);
    if (change.getWrittenAtMs() > undo.interval().untilMs()) {
      if (row != null && during.has(row)) {
        since.put(row, KeyState.after(change).encode());
      }
    } else if (change.getWrittenAtMs() >= undo.interval().fromMs()) {
      if (row != null) {
        during.put(row, KeyState.after(change).encode());
      }
      if (!change.getTransaction().isEmpty() && !undo.splitsTransactions()) {
        plan.transactions.add(change.getTransaction(), row);
      }
    } else if (row != null) {
      before.put(row, SavedValue.after(change).encode()); // the log ends before the interval
    }
  }

  private void noteSaved(String keyspace, Bytes key, SavedValue value) {
    Bytes row = WritePlan.rowOf(keyspace, key);
    if (during.has(row) && !before.has(row)) {
      before.put(row, value.encode());
    }
  }

  private interface Visitor {
    void visit(Effect effect, String keyspace, WritePlan.Write write);
  }

  private void decide(long nowMs) {
    progress.accept("choosing the keys");
    forEachKey(
        nowMs,
        (effect, keyspace, write) -> {
          if (effect == Effect.CHANGED_SINCE || effect == Effect.LEASED) {
            plan.transactions.keep(WritePlan.rowOf(keyspace, write.key()));
          }
        });
    forEachKey(
        nowMs,
        (effect, keyspace, write) -> {
          if (!effect.writes()) {
            plan.effects.add(effect, keyspace, write.key());
          } else if (plan.transactions.keeps(WritePlan.rowOf(keyspace, write.key()))) {
            plan.effects.add(Effect.TRANSACTION, keyspace, write.key());
          } else {
            plan.add(effect, keyspace, write);
          }
        });
  }

  private void forEachKey(long nowMs, Visitor visitor) {
    for (String keyspace : plan.targets.keySet()) {
      try (Cursor cursor = during.scan(WritePlan.rowOf(keyspace, Bytes.EMPTY))) {
        while (cursor.next()) {
          Bytes row = cursor.key();
          SavedValue wanted =
              before.get(row) instanceof Bytes saved ? SavedValue.decode(saved) : SavedValue.ABSENT;
          KeyState left = KeyState.decode(cursor.value());
          Effect effect =
              since.get(row) instanceof Bytes later
                  ? ofChangedKey(wanted, KeyState.decode(later), nowMs)
                  : ofKey(wanted, left, nowMs);
          visitor.visit(
              effect, keyspace, new WritePlan.Write(WritePlan.keyOf(keyspace, row), left, wanted));
        }
      }
    }
  }

  private static Effect ofKey(SavedValue wanted, KeyState left, long nowMs) {
    boolean existed = wanted.existsAt(nowMs);
    if (!left.existsAt(nowMs)) {
      return !existed ? Effect.UNCHANGED : wanted.isLeased() ? Effect.LEASED : Effect.CREATE;
    }
    if (left.isLeased() || (existed && wanted.isLeased())) {
      return Effect.LEASED;
    }
    if (!existed) {
      return Effect.DELETE;
    }
    return hasValue(left, wanted) && left.expiresAtMs() == wanted.expiresAtMs()
        ? Effect.UNCHANGED
        : Effect.OVERWRITE;
  }

  /// Tells a later write from one of an interrupted undo, which must not hold back the other keys
  /// of its transaction. Times to live are relative, so an undo does not restore the exact expiry.
  private static Effect ofChangedKey(SavedValue wanted, KeyState now, long nowMs) {
    boolean isUndone =
        now.existsAt(nowMs)
            ? wanted.existsAt(nowMs)
                && hasValue(now, wanted)
                && (now.expiresAtMs() == Versioned.NEVER)
                    == (wanted.expiresAtMs() == Versioned.NEVER)
            : !wanted.existsAt(nowMs);
    return isUndone ? Effect.UNCHANGED : Effect.CHANGED_SINCE;
  }

  private static boolean hasValue(KeyState state, SavedValue wanted) {
    return state.valueHash() == KeyState.hash(wanted.value().array());
  }
}
