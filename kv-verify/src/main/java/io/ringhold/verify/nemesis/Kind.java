package io.ringhold.verify.nemesis;

import java.util.Arrays;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/// What can be asked to go wrong.
public enum Kind {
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
  GROW;

  /// Kinds that split shards. See [io.ringhold.verify.check.Judgement#acrossSplits] for what is not
  /// looked at then.
  public static final Set<Kind> SPLITTING = Collections.unmodifiableSet(EnumSet.of(SPLIT, GROW));

  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  public static Optional<Kind> of(String word) {
    return Arrays.stream(values()).filter(kind -> kind.word().equals(word)).findFirst();
  }

  public static List<String> words() {
    return Arrays.stream(values()).map(Kind::word).toList();
  }
}
