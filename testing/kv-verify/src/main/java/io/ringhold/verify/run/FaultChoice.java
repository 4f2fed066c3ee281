package io.ringhold.verify.run;

import static java.util.stream.Collectors.joining;

import io.ringhold.tooling.console.Failure;
import io.ringhold.verify.nemesis.FaultKind;
import io.ringhold.verify.nemesis.FaultPrerequisite;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/// The kinds of faults selected by `--nemesis`. A kind that is named is required; the default and
/// `all` leave out the kinds that are not possible here.
///
/// @param kinds each of these must take place, or the run is VOID
/// @param leftOut the kinds that are not possible and that nobody insists on, with the reason
/// @param unmet the kinds that are required but not possible, with the reason
record FaultChoice(Set<FaultKind> kinds, List<String> leftOut, List<String> unmet) {
  private static final Set<FaultKind> USUAL =
      Set.of(FaultKind.KILL, FaultKind.PAUSE, FaultKind.PARTITION, FaultKind.LOSS, FaultKind.SLOW);

  static FaultChoice exactly(Set<FaultKind> kinds) {
    return new FaultChoice(kinds, List.of(), List.of());
  }

  /// Parses the values of `--nemesis` and checks prerequisites. An empty list selects the defaults.
  static FaultChoice of(List<String> words, List<FaultPrerequisite> prerequisites) {
    Set<FaultKind> named = EnumSet.noneOf(FaultKind.class);
    Set<FaultKind> possible = EnumSet.noneOf(FaultKind.class);
    if (words.isEmpty()) {
      possible.addAll(USUAL);
    }
    for (String word : words) {
      switch (word) {
        case "none" -> {}
        case "all" ->
            EnumSet.allOf(FaultKind.class).stream()
                .filter(FaultKind::isPartOfAll)
                .forEach(possible::add);
        default -> named.add(kind(word));
      }
    }
    possible.addAll(named);
    List<String> leftOut = new ArrayList<>();
    List<String> unmet = new ArrayList<>();
    for (FaultPrerequisite prerequisite : prerequisites) {
      List<FaultKind> hit = possible.stream().filter(prerequisite.of()::contains).toList();
      if (!hit.isEmpty() && !prerequisite.met().getAsBoolean()) {
        possible.removeAll(hit);
        note(hit.stream().filter(kind -> !named.contains(kind)).toList(), prerequisite, leftOut);
        note(hit.stream().filter(named::contains).toList(), prerequisite, unmet);
      }
    }
    possible.addAll(named);
    return new FaultChoice(possible, leftOut, unmet);
  }

  private static FaultKind kind(String word) {
    return FaultKind.of(word)
        .orElseThrow(() ->
            Failure.usage(
                "--nemesis knows %s, all and none, not '%s'"
                    .formatted(String.join(", ", FaultKind.words()), word)));
  }

  private static void note(
      List<FaultKind> kinds, FaultPrerequisite prerequisite, List<String> notes) {
    if (!kinds.isEmpty()) {
      notes.add(words(kinds) + ": " + prerequisite.otherwise());
    }
  }

  String words() {
    return kinds.isEmpty() ? "none" : words(kinds);
  }

  private static String words(Collection<FaultKind> kinds) {
    return kinds.stream().sorted().map(FaultKind::word).collect(joining(", "));
  }
}
