package io.ringhold.verify;

import io.ringhold.client.Receipt;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Records the outcome of each write of a test, and checks the cluster's final contents against it.
///
/// It asks for little and proves much if three rules are kept: each key has one writer, which waits
/// for each answer; no value is written to a key twice; after an answer that left the outcome
/// unknown the key is not written again. Then at the end each key must hold exactly what was
/// acknowledged last, in that version, or what an unknown write left there. Anything else is a
/// write that was lost, applied twice, or applied though it was refused.
///
/// It does not look at the order of operations of several clients on one key.
public final class AcknowledgedWrites {
  /// The outcome of a write.
  public sealed interface WriteOutcome {
    /// The write was acknowledged as applied, with this version.
    record Acknowledged(long version) implements WriteOutcome {}

    /// The write was certainly not applied.
    record Refused() implements WriteOutcome {}

    /// The write may have been applied, or may still be.
    record Unknown() implements WriteOutcome {}
  }

  /// The value and version of a key at one moment.
  ///
  /// @param value null when the key is absent
  public record State(@Nullable String value, long version) {
    static final State NEVER_WRITTEN = new State(null, 0);
  }

  /// An entry that the final scan of the cluster has found.
  public record Found(String key, String value, long version) {}

  private static final class History {
    State newest = State.NEVER_WRITTEN;
    boolean perhapsDeleted;
    final Map<String, WriteOutcome> values = new HashMap<>();
  }

  private final Map<String, History> histories = new HashMap<>();
  private final Map<Integer, Set<Long>> versions = new HashMap<>();
  private final List<String> unexpectedResponses = new ArrayList<>();
  private final WritePauseTracker pauses = new WritePauseTracker();
  private long acknowledged;
  private long refused;
  private long unknown;

  /// Records an acknowledged write (a deletion if `value` is null), and notes a contradiction if
  /// its version is not above the key's last one, or was already given out by its shard.
  public synchronized void acknowledged(
      String key, @Nullable String value, Receipt receipt, long version) {
    History history = history(key);
    if (version <= history.newest.version()) {
      unexpected(
          "%s got version %d after version %d".formatted(key, version, history.newest.version()));
    }
    if (!versions.computeIfAbsent(receipt.shard(), _ -> new HashSet<>()).add(version)) {
      unexpected("two writes to shard %d got version %d".formatted(receipt.shard(), version));
    }
    note(history, value, new WriteOutcome.Acknowledged(version));
    history.newest = new State(value, version);
    pauses.acknowledged(receipt.shard(), System.nanoTime());
    acknowledged++;
  }

  /// Records a write that was refused, or abandoned before it could have been applied.
  public synchronized void refused(String key, @Nullable String value) {
    note(history(key), value, new WriteOutcome.Refused());
    refused++;
  }

  public synchronized void unknown(String key, @Nullable String value) {
    History history = history(key);
    note(history, value, new WriteOutcome.Unknown());
    history.perhapsDeleted |= value == null;
    unknown++;
  }

  /// Records a response that contradicts an earlier acknowledgement.
  public synchronized void unexpected(String what) {
    unexpectedResponses.add(what);
  }

  private History history(String key) {
    return histories.computeIfAbsent(key, _ -> new History());
  }

  private static void note(History history, @Nullable String value, WriteOutcome outcome) {
    if (value != null && history.values.putIfAbsent(value, outcome) != null) {
      throw new IllegalArgumentException("the value " + value + " was written to its key before");
    }
  }

  /// Returns the key's state after its last acknowledged write; a null value and version 0 if none.
  public synchronized State newest(String key) {
    History history = histories.get(key);
    return history == null ? State.NEVER_WRITTEN : history.newest;
  }

  public synchronized long acknowledged() {
    return acknowledged;
  }

  public synchronized long refused() {
    return refused;
  }

  public synchronized long unknown() {
    return unknown;
  }

  /// The longest time between two acknowledged writes of one shard.
  public synchronized WritePauseTracker.Pause longestPause() {
    return pauses.longest();
  }

  /// Compares the recorded writes with the cluster's contents, and returns a line for each
  /// contradiction.
  public synchronized List<String> contradictions(Iterable<Found> all) {
    var lines = new ArrayList<>(unexpectedResponses);
    var missing = new HashSet<>(histories.keySet());
    for (Found found : all) {
      History history = histories.get(found.key());
      if (history == null) {
        lines.add("%s is there, and nobody wrote it".formatted(found));
      } else {
        missing.remove(found.key());
        judge(found, history).ifPresent(lines::add);
      }
    }
    for (String key : missing) {
      History history = histories.get(key);
      if (history != null && history.newest.value() != null && !history.perhapsDeleted) {
        lines.add("%s is lost: it held %s".formatted(key, history.newest));
      }
    }
    return lines;
  }

  private static Optional<String> judge(Found found, History history) {
    State newest = history.newest;
    WriteOutcome outcome = history.values.get(found.value());
    if (found.version() == newest.version() && found.value().equals(newest.value())) {
      return Optional.empty();
    }
    if (found.version() > newest.version() && outcome instanceof WriteOutcome.Unknown) {
      return Optional.empty();
    }
    return Optional.of(
        "%s is there, last acknowledged was %s; the value found was %s"
            .formatted(
                found,
                newest,
                switch (outcome) {
                  case null -> "never written to this key";
                  case WriteOutcome.Acknowledged(long version) ->
                      "acknowledged as version " + version;
                  case WriteOutcome.Refused() -> "refused";
                  case WriteOutcome.Unknown() -> "left unknown";
                }));
  }
}
