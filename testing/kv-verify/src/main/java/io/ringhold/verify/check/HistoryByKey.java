package io.ringhold.verify.check;

import io.ringhold.client.Receipt;
import io.ringhold.verify.history.Action;
import io.ringhold.verify.history.Operation;
import io.ringhold.verify.history.Outcome;
import io.ringhold.verify.history.Verb;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/// Partitions a history by key, because linearizability can be checked for each key alone.
///
/// A batch becomes a write of each of its keys, a scan a read of each key that anybody tried to
/// write in its range. That loses what binds them together, for which there are other judges.
final class HistoryByKey {
  private final ProvenanceChecker provenance;
  private final NavigableMap<String, List<KeyOperation>> byKey = new TreeMap<>();
  private final List<VersionedWrite> changes = new ArrayList<>();

  private HistoryByKey(ProvenanceChecker provenance) {
    this.provenance = provenance;
  }

  static HistoryByKey of(List<Operation> history, ProvenanceChecker provenance) {
    var accesses = new HistoryByKey(provenance);
    history.forEach(accesses::add);
    history.forEach(accesses::addScan);
    return accesses;
  }

  NavigableMap<String, KeyHistory> keys() {
    NavigableMap<String, KeyHistory> keys = new TreeMap<>();
    byKey.forEach((name, accesses) -> keys.put(name, KeyHistory.of(name, accesses)));
    return keys;
  }

  /// Returns all writes that were or may have been applied, with their versions where known.
  List<VersionedWrite> changes() {
    return changes;
  }

  private void add(Operation operation) {
    if (operation.action() instanceof Action.Get(var key, var _)
        && operation.outcome() instanceof Outcome.Ok ok) {
      var found = ok.entries().isEmpty() ? null : ok.entries().getFirst();
      of(key).add(new KeyOperation.Read(operation, found, ok.receipt()));
    }
    List<? extends Action.Write> writes = VersionedWrite.writes(operation.action());
    writes.forEach(write -> of(write.key()));
    if (operation.outcome() instanceof Outcome.Failed(var _, int at, long current)
        && current != Outcome.Failed.SAYS_NOTHING
        && !writes.isEmpty()) {
      Action.Write refused = writes.get(at);
      of(refused.key()).add(new KeyOperation.Refused(operation, refused.condition(), current));
    }
    if (operation.mayHaveWritten()) {
      if (operation.action() instanceof Verb) {
        addVersions(operation);
      } else {
        addWrites(operation, writes);
      }
    }
  }

  /// Adds an increment, TTL or other [Verb] write to `changes`, with its version or 0 if that is
  /// unknown. It skips the write if the response says that no key was affected.
  private void addVersions(Operation operation) {
    switch (operation.outcome()) {
      case Outcome.Ok ok when !ok.versions().isEmpty() ->
          changes.add(new VersionedWrite(operation, 1, ok.versions().getFirst(), ok.receipt()));
      case Outcome.Ok ok when Verb.foundNothing(ok) -> {}
      default -> changes.add(new VersionedWrite(operation, 1, 0, null));
    }
  }

  private void addWrites(Operation operation, List<? extends Action.Write> writes) {
    int size = operation.action() instanceof Action.Filler(int many) ? many : writes.size();
    Receipt receipt = operation.outcome() instanceof Outcome.Ok ok ? ok.receipt() : null;
    var change = new VersionedWrite(operation, size, provenance.firstVersion(operation), receipt);
    changes.add(change);
    for (int i = 0; i < writes.size(); i++) {
      Action.Write write = writes.get(i);
      of(write.key())
          .add(new KeyOperation.Write(change, write, change.isKnown() ? change.first() + i : 0));
    }
  }

  private void addScan(Operation operation) {
    if (operation.action() instanceof Action.Scan(var prefix, var _)
        && operation.outcome() instanceof Outcome.Ok ok) {
      Map<String, Outcome.Found> found = found(ok);
      within(byKey, prefix)
          .forEach((key, accesses) ->
              accesses.add(new KeyOperation.Read(operation, found.get(key), null)));
    }
  }

  private List<KeyOperation> of(String key) {
    return byKey.computeIfAbsent(key, _ -> new ArrayList<>());
  }

  static Map<String, Outcome.Found> found(Outcome.Ok scan) {
    Map<String, Outcome.Found> found = new HashMap<>();
    scan.entries().forEach(entry -> found.put(entry.key(), entry));
    return found;
  }

  static <T> NavigableMap<String, T> within(NavigableMap<String, T> keys, String prefix) {
    return keys.subMap(prefix, true, prefix + Character.MAX_VALUE, false);
  }
}
