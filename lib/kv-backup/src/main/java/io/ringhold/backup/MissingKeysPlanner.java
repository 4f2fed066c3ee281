package io.ringhold.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ringhold.api.admin.v1.Keyspace;
import io.ringhold.api.v1.Change;
import io.ringhold.backup.RestoreEffects.Effect;
import io.ringhold.bytes.Bytes;
import io.ringhold.client.KvClient;
import io.ringhold.client.Scan;
import io.ringhold.client.ScanRange;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// Plans a put for each key of a [Replay] that the cluster lacks. It needs no log, and so cannot
/// tell why a key was deleted. But as far as the changes since the replay are known, a key that was
/// created anew and deleted a second time stays deleted.
final class MissingKeysPlanner {
  private final Replay replay;
  private final Restore.Selection selection;
  private final WritePlan plan;
  private final Consumer<String> progress;

  /// The keys that were deleted after the replay, with the [KeyState] of the last put since, if
  /// any.
  private final ScratchTable deleted;

  /// The keys that the cluster has.
  private final ScratchTable present;

  /// The keys that have changed while those were listed.
  private final ScratchTable changed;

  MissingKeysPlanner(
      Replay replay, Restore.Selection selection, WritePlan plan, Consumer<String> progress) {
    this.replay = replay;
    this.selection = selection;
    this.plan = plan;
    this.progress = progress;
    deleted = new ScratchTable(replay.scratch);
    present = new ScratchTable(replay.scratch);
    changed = new ScratchTable(replay.scratch);
  }

  /// Fills the plan, and returns the reader of the changes that the plan does not know.
  ChangeReader plan(TargetCatalog catalog, KvClient client)
      throws IOException, InterruptedException {
    List<Keyspace> saved = chooseKeyspaces(catalog.keyspaces(), client);
    ChangeReader changes = readPast(catalog.nodes());
    for (Keyspace target : plan.targets.values()) {
      if (target.getId() != 0) {
        readPresent(client, target.getName());
      }
    }
    changes.catchUp(change -> {
      if (plan.rowOf(change) instanceof Bytes row) {
        changed.add(row);
      }
    });
    new SavedKeys(replay, saved, selection.prefix()).forEach(progress, this::decide);
    return changes;
  }

  /// Gives the plan its targets, and returns their saved keyspaces.
  private List<Keyspace> chooseKeyspaces(Map<String, Keyspace> existing, KvClient client) {
    List<Keyspace> saved = new ArrayList<>();
    for (Keyspace keyspace : new RestoreChecks(replay, selection, client).selected()) {
      String name = keyspace.getName();
      if (keyspace.hasAvailable()) {
        plan.leftOut.add(LiveRestore.hasNoConditions(name, replay));
      } else if (!existing.containsKey(name) && selection.keyspace() == null) {
        plan.leftOut.add(
            "the cluster has no keyspace %s, which may have been dropped on purpose. To bring it back, add: --keyspace %s"
                .formatted(name, name));
      } else {
        saved.add(keyspace);
        plan.addTarget(existing.getOrDefault(name, withDefaults(keyspace)));
      }
    }
    RestoreChecks.requireFit(saved, existing);
    LiveRestore.requireTargets(plan);
    return saved;
  }

  /// Returns a keyspace that is yet to be created. A new one takes all that any keyspace can hold.
  private static Keyspace withDefaults(Keyspace saved) {
    return Keyspace.newBuilder()
        .setName(saved.getName())
        .setKeyBytesMax(Integer.MAX_VALUE)
        .setValueBytesMax(Integer.MAX_VALUE)
        .build();
  }

  /// Reads what is known of the changes since the replay, and returns a reader of the next ones.
  private ChangeReader readPast(AdminRpcClient nodes) throws IOException, InterruptedException {
    if (!ChangeReader.hasLogOf(nodes, replay.repository)) {
      return ChangeReader.fromNow(nodes);
    }
    try {
      ChangeReader changes = ChangeReader.after(replay, nodes, progress);
      changes.catchUp(this::notePast);
      return changes;
    } catch (ChangeReader.Gap _) {
      return ChangeReader.fromNow(nodes);
    }
  }

  private void notePast(Change change) {
    if (plan.rowOf(change) instanceof Bytes row) {
      boolean wasDeleted = deleted.has(row);
      if (change.hasValue() && wasDeleted) {
        deleted.put(row, KeyState.after(change).encode());
      } else if (!change.hasValue() && !wasDeleted) {
        deleted.add(row);
      }
    }
  }

  private void readPresent(KvClient client, String keyspace) {
    try (Scan scan =
        client.scanKeys(keyspace, ScanRange.prefix(selection.prefix().getBytes(UTF_8)))) {
      for (long count = 1; scan.hasNext(); count++) {
        if (count % 10_000 == 0) {
          progress.accept("keyspace %s: %,d keys listed".formatted(keyspace, count));
        }
        present.add(WritePlan.rowOf(keyspace, Bytes.wrap(scan.next().key())));
      }
    }
  }

  private void decide(String keyspace, Bytes key, SavedValue saved) {
    Bytes row = WritePlan.rowOf(keyspace, key);
    if (present.has(row)) {
      plan.effects.add(Effect.UNCHANGED, keyspace, key);
    } else if (saved.isLeased()) {
      plan.effects.add(Effect.LEASED, keyspace, key);
    } else if (changed.has(row) || wasCreatedAnew(row, saved)) {
      plan.effects.add(Effect.CHANGED_SINCE, keyspace, key);
    } else {
      plan.add(Effect.CREATE, keyspace, new WritePlan.Write(key, WritePlan.MISSING, saved));
    }
  }

  /// A put of the saved value does not count, because an earlier restore may have made it.
  private boolean wasCreatedAnew(Bytes row, SavedValue saved) {
    return deleted.get(row) instanceof Bytes put
        && put.length() > 0
        && KeyState.decode(put).valueHash() != KeyState.hash(saved.value().array());
  }
}
