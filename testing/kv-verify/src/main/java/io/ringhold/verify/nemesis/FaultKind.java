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
  REPLICAS;

  /// Kinds that split shards. See [io.ringhold.verify.check.HistoryCheck#acrossSplits] for what is
  /// not looked at then.
  public static final Set<FaultKind> SPLITTING =
      Collections.unmodifiableSet(EnumSet.of(SPLIT, GROW));

  /// Whether `--nemesis all` includes this kind.
  public boolean isPartOfAll() {
    return this != REPLICAS && !SPLITTING.contains(this);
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
