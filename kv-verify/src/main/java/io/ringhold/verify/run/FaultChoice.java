package io.ringhold.verify.run;

import static java.util.stream.Collectors.joining;

import io.ringhold.tooling.console.Failure;
import io.ringhold.verify.nemesis.Kind;
import io.ringhold.verify.nemesis.Need;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/// The kinds of faults of a run. Who names a kind insists on it; who names none, or wants all there
/// is, gets those that are possible.
///
/// @param kinds each of these must take place, or the run is VOID
/// @param leftOut the kinds that are not possible and that nobody insists on, with the reason
/// @param inVain the same for those of `kinds` that are not possible
record FaultChoice(Set<Kind> kinds, List<String> leftOut, List<String> inVain) {
  private static final Set<Kind> USUAL =
      Set.of(Kind.KILL, Kind.PAUSE, Kind.PARTITION, Kind.LOSS, Kind.SLOW);

  static FaultChoice exactly(Set<Kind> kinds) {
    return new FaultChoice(kinds, List.of(), List.of());
  }

  /// @param words of `--nemesis`; none = the usual kinds
  static FaultChoice of(List<String> words, List<Need> needs) {
    Set<Kind> named = EnumSet.noneOf(Kind.class);
    Set<Kind> possible = EnumSet.noneOf(Kind.class);
    if (words.isEmpty()) {
      possible.addAll(USUAL);
    }
    for (String word : words) {
      switch (word) {
        case "none" -> {}
        case "all" -> possible.addAll(EnumSet.complementOf(EnumSet.copyOf(Kind.SPLITTING)));
        default -> named.add(kind(word));
      }
    }
    possible.addAll(named);
    List<String> leftOut = new ArrayList<>();
    List<String> inVain = new ArrayList<>();
    for (Need need : needs) {
      List<Kind> hit = possible.stream().filter(need.of()::contains).toList();
      if (!hit.isEmpty() && !need.met().getAsBoolean()) {
        possible.removeAll(hit);
        note(hit.stream().filter(kind -> !named.contains(kind)).toList(), need, leftOut);
        note(hit.stream().filter(named::contains).toList(), need, inVain);
      }
    }
    possible.addAll(named);
    return new FaultChoice(possible, leftOut, inVain);
  }

  private static Kind kind(String word) {
    return Kind.of(word)
        .orElseThrow(() ->
            Failure.usage(
                "--nemesis knows %s, all and none, not '%s'"
                    .formatted(String.join(", ", Kind.words()), word)));
  }

  private static void note(List<Kind> kinds, Need need, List<String> notes) {
    if (!kinds.isEmpty()) {
      notes.add(words(kinds) + ": " + need.otherwise());
    }
  }

  /// Such as `kill, pause`.
  String words() {
    return kinds.isEmpty() ? "none" : words(kinds);
  }

  private static String words(Collection<Kind> kinds) {
    return kinds.stream().sorted().map(Kind::word).collect(joining(", "));
  }
}
