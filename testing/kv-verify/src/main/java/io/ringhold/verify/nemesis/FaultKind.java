package io.ringhold.verify.nemesis;

import java.util.Arrays;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/// The kinds of faults that `kv verify --nemesis` can select.
public enum FaultKind {
  KILL,
  POWER,
  PAUSE,
  PARTITION,
  LOSS,
  SLOW,
  WIPE,
  SETBACK,
  MEMBERSHIP,
  REOPEN,
  DISK,
  CLOCK,
  SESSIONS,
  OVERLOAD,
  SPLIT,
  GROW,
  REPLICAS,
  LAG,
  FULL;

  /// The kinds that split shards. [io.ringhold.verify.check.HistoryCheck#acrossSplits] says what
  /// cannot be checked after a split.
  public static final Set<FaultKind> SPLITTING =
      Collections.unmodifiableSet(EnumSet.of(SPLIT, GROW));

  /// Whether `--nemesis all` includes this kind.
  public boolean isPartOfAll() {
    return this != REPLICAS && this != LAG && this != FULL && !SPLITTING.contains(this);
  }

  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  public static Optional<FaultKind> of(String word) {
    return Arrays.stream(values()).filter(kind -> kind.word().equals(word)).findFirst();
  }

  public static List<String> words() {
    return Arrays.stream(values()).map(FaultKind::word).toList();
  }
}
