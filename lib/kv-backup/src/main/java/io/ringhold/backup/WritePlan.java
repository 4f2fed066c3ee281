package io.ringhold.backup;

import io.ringhold.api.admin.v1.Keyspace;
import io.ringhold.api.v1.Change;
import io.ringhold.backup.RestoreEffects.Effect;
import io.ringhold.bytes.Bytes;
import io.ringhold.storage.Cursor;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The writes of a [LiveRestore], in the scratch directory. All are known before the first is made.
///
/// Its tables, and those of the planners, have keys of the form that [#rowOf] gives. They name the
/// keyspace, because one that the restore has to create has no id yet.
final class WritePlan {
  /// @param expected what the key must still be like
  record Write(Bytes key, KeyState expected, SavedValue wanted) {}

  static final KeyState MISSING = new KeyState(0, 0, 0, false);

  private static final int STATE_BYTES = MISSING.encode().length();

  final RestoreEffects effects = new RestoreEffects();

  /// A sentence for each keyspace that cannot be restored in this way.
  final List<String> leftOut = new ArrayList<>();

  /// The keyspaces to write, by name. The id of one that the cluster lacks is 0.
  final Map<String, Keyspace> targets = new TreeMap<>();

  /// The transactions that are to be taken back whole or not at all. Their keys are rows.
  final WholeTransactions transactions;

  private final Map<Integer, String> nameById = new HashMap<>();
  private final Map<String, LimitCheck> limits = new HashMap<>();
  private final Bytes prefix;
  private final ScratchTable writes;

  WritePlan(ScratchEngine scratch, String prefix) {
    this.prefix = Bytes.utf8(prefix);
    writes = new ScratchTable(scratch);
    transactions = new WholeTransactions(scratch);
  }

  void addTarget(Keyspace target) {
    targets.put(target.getName(), target);
    nameById.put(target.getId(), target.getName());
    limits.put(target.getName(), new LimitCheck(target));
  }

  /// Returns the key of a row. No name of a keyspace has a zero byte.
  static Bytes rowOf(String keyspace, Bytes key) {
    return Bytes.utf8(keyspace).next().concat(key);
  }

  /// Returns the row for a key of the cluster, or null if the restore is not about that key.
  @Nullable Bytes rowOf(Change change) {
    Bytes stored = Bytes.wrap(change.getKey().toByteArray());
    Bytes key = stored.slice(Integer.BYTES, stored.length());
    String keyspace = nameById.get(change.getKey().asReadOnlyByteBuffer().getInt());
    return keyspace != null && key.startsWith(prefix) ? rowOf(keyspace, key) : null;
  }

  static Bytes keyOf(String keyspace, Bytes row) {
    return row.slice(Bytes.utf8(keyspace).length() + 1, row.length());
  }

  void add(Effect effect, String keyspace, Write write) {
    if (effect != Effect.DELETE && limits.get(keyspace) instanceof LimitCheck check) {
      check.add(write.key().length(), write.wanted().value().length());
    }
    effects.add(effect, keyspace, write.key());
    writes.put(
        rowOf(keyspace, write.key()), write.expected().encode().concat(write.wanted().encode()));
  }

  boolean has(Bytes row) {
    return writes.has(row);
  }

  /// Returns a cursor over the writes of a keyspace, for [#writeAt].
  Cursor scan(String keyspace) {
    return writes.scan(rowOf(keyspace, Bytes.EMPTY));
  }

  static Write writeAt(String keyspace, Cursor cursor) {
    Bytes row = cursor.value();
    return new Write(
        keyOf(keyspace, cursor.key()),
        KeyState.decode(row),
        SavedValue.decode(row.slice(STATE_BYTES, row.length())));
  }
}
