package io.ringhold.bench.storage;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/// Measures two storage engines in alternating rounds. The round with the median ratio counts: the
/// speed of a machine drifts, but little within a round.
///
/// @param rounds the number of measured rounds
record Turns(int rounds) {
  interface Turn<E> {
    Figures of(E engine, int round);
  }

  Map<String, Figures> measure(Workload workload, List<Contender> engines, Data data, long nanos) {
    return warmed(
        engines, Contender::name, (engine, round) -> workload.measure(engine, data, nanos, round));
  }

  /// Runs `turn` once on each engine to warm up the JIT compiler, and then measures all rounds. It
  /// returns each engine's figures, by name, from the round with the median speed ratio.
  <E> Map<String, Figures> warmed(List<E> engines, Function<E, String> nameOf, Turn<E> turn) {
    engines.forEach(engine -> turn.of(engine, 0));
    return cold(engines, nameOf, turn);
  }

  <E> Map<String, Figures> cold(List<E> engines, Function<E, String> nameOf, Turn<E> turn) {
    List<Round> all = new ArrayList<>();
    for (int round = 1; round <= rounds; round++) {
      // The second one meets what the first has left in the caches, and to be written.
      if (round % 2 == 1) {
        Figures first = turn.of(engines.getFirst(), round);
        all.add(new Round(first, turn.of(engines.getLast(), round)));
      } else {
        Figures last = turn.of(engines.getLast(), round);
        all.add(new Round(turn.of(engines.getFirst(), round), last));
      }
    }
    all.sort(Comparator.comparingDouble(round -> round.last.mean() / round.first.mean()));
    Round median = all.get((rounds - 1) / 2);
    Map<String, Figures> figures = new LinkedHashMap<>();
    figures.put(nameOf.apply(engines.getFirst()), median.first);
    figures.put(nameOf.apply(engines.getLast()), median.last);
    return figures;
  }

  private record Round(Figures first, Figures last) {}
}
