package io.ringhold.verify.txn;

import static io.ringhold.verify.txn.TxnRecord.line;
import static java.util.stream.Collectors.joining;

import io.ringhold.verify.check.Violation;
import io.ringhold.verify.txn.DependencyGraph.Edge;
import io.ringhold.verify.txn.DependencyGraph.Why;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;

/// Checks that appends to lists are strictly serializable, in the manner of Elle (Kingsbury and
/// Alvaro). Each element is appended once, so the longest read of a key shows the order of its
/// writers. The anomalies have Adya's names.
final class ListAppendChecker {
  private static final String NAME = "lists";

  private record Element(String key, long number) {}

  private record Read(int step, String key, List<Long> list) {}

  private final List<TxnRecord> history;
  private final List<Integer> steps;
  private final List<Read> reads = new ArrayList<>();
  private final Map<Element, Integer> writers = new HashMap<>();
  private final Map<String, Read> longest = new HashMap<>();

  /// The history indexes of the transactions that were acknowledged, or whose appends were read.
  private final Set<Integer> committed = new HashSet<>();

  /// The keys whose reads already showed an anomaly, and which the dependency graph leaves out.
  private final Set<String> broken = new HashSet<>();

  private final Map<String, Violation> violations = new LinkedHashMap<>();

  private ListAppendChecker(List<TxnRecord> history) {
    this.history = history;
    steps =
        IntStream.range(0, history.size())
            .filter(index -> history.get(index).kind().isOfLists())
            .boxed()
            .toList();
  }

  /// Checks a history, and returns a violation for each dependency cycle and each anomaly of a key.
  static List<Violation> of(List<TxnRecord> history) {
    var check = new ListAppendChecker(history);
    check.steps.forEach(check::note);
    check.reads.forEach(check::checkRead);
    check.steps.forEach(check::checkFinal);
    check.graph().cycles().forEach(check::report);
    return List.copyOf(check.violations.values());
  }

  private void note(int index) {
    TxnRecord step = history.get(index);
    if (step.isAcknowledged()) {
      committed.add(index);
    }
    step.writes()
        .forEach((key, numbers) ->
            numbers.forEach(number -> writers.put(new Element(key, number), index)));
    // The reads of a failed transaction count too, because they were linearizable gets.
    step.reads().forEach((key, list) -> reads.add(new Read(index, key, list)));
  }

  private void checkRead(Read read) {
    Read other = longest.getOrDefault(read.key, read);
    int common = Math.min(read.list.size(), other.list.size());
    if (!read.list.subList(0, common).equals(other.list.subList(0, common))) {
      breaks("incompatible order", read, "and %s read %s".formatted(line(other.step), other.list));
    }
    longest.put(read.key, read.list.size() > other.list.size() ? read : other);
    if (new HashSet<>(read.list).size() < read.list.size()) {
      breaks("duplicate", read, "so an append was applied twice");
    }
    for (long number : read.list) {
      Integer writer = writers.get(new Element(read.key, number));
      if (writer == null) {
        breaks("foreign element", read, "but nobody appended " + number);
      } else if (history.get(writer).outcome() == TxnRecord.Outcome.FAILED) {
        breaks("G1a", read, "but %s, which appended %d, failed".formatted(line(writer), number));
      } else {
        committed.add(writer);
        List<Long> all = history.get(writer).writes().getOrDefault(read.key, List.of());
        if (!read.list.containsAll(all)) {
          breaks("G1b", read, "but %s appended %s at once".formatted(line(writer), all));
        }
      }
    }
  }

  private void breaks(String anomaly, Read read, String contradiction) {
    broken.add(read.key);
    report(
        anomaly,
        read.key,
        "%s read %s = %s, %s".formatted(line(read.step), read.key, read.list, contradiction));
  }

  /// If this history entry is the final read of all lists, reports committed appends that it lacks.
  private void checkFinal(int index) {
    TxnRecord last = history.get(index);
    if (last.kind() != TxnRecord.Kind.FINAL_LISTS || !last.isAcknowledged()) {
      return;
    }
    writers.forEach((element, writer) -> {
      List<Long> list = last.reads().getOrDefault(element.key, List.of());
      if (committed.contains(writer) && !list.contains(element.number)) {
        report(
            "lost append",
            element.key,
            "%s committed and appended %d to %s, which is %s in the end"
                .formatted(line(writer), element.number, element.key, list));
      }
    });
  }

  private DependencyGraph graph() {
    var graph = new DependencyGraph(history.size());
    Map<String, List<Integer>> orders = new HashMap<>();
    longest.forEach((key, read) -> {
      if (!broken.contains(key)) {
        List<Integer> order = new ArrayList<>();
        read.list.forEach(number -> order.add(writers.getOrDefault(new Element(key, number), 0)));
        orders.put(key, order);
        for (int i = 1; i < order.size(); i++) {
          graph.add(order.get(i - 1), order.get(i), Why.WW, key);
        }
      }
    });
    for (Read read : reads) {
      List<Integer> order = orders.get(read.key);
      if (order != null && committed.contains(read.step)) {
        int seen = read.list.size();
        if (seen > 0) {
          graph.add(order.get(seen - 1), read.step, Why.WR, read.key);
        }
        if (seen < order.size()) {
          graph.add(read.step, order.get(seen), Why.RW, read.key);
        }
      }
    }
    addRealTime(graph);
    return graph;
  }

  /// Orders each acknowledged transaction before the committed ones that began after it ended.
  private void addRealTime(DependencyGraph graph) {
    TreeMap<Long, Integer> moments = new TreeMap<>();
    for (int index :
        steps.stream()
            .filter(step -> history.get(step).isAcknowledged())
            .sorted(Comparator.comparingLong(step -> history.get(step).endNanos()))
            .toList()) {
      int moment = history.size() + index;
      graph.add(index, moment, Why.REAL_TIME, "");
      if (!moments.isEmpty()) {
        graph.add(moments.lastEntry().getValue(), moment, Why.REAL_TIME, "");
      }
      moments.put(history.get(index).endNanos(), moment);
    }
    for (int index : committed) {
      var before = moments.lowerEntry(history.get(index).startNanos());
      if (before != null) {
        graph.add(before.getValue(), index, Why.REAL_TIME, "");
      }
    }
  }

  private void report(List<Edge> cycle) {
    Why last = cycle.stream().map(Edge::why).max(Comparator.naturalOrder()).orElseThrow();
    String anomaly =
        switch (last) {
          case WW -> "G0";
          case WR -> "G1c";
          case RW -> cycle.stream().filter(e -> e.why() == Why.RW).count() == 1 ? "G-single" : "G2";
          case REAL_TIME -> "real time";
        };
    String witness = cycle.stream().map(ListAppendChecker::sentence).collect(joining("; "));
    report(anomaly, witness, "no serial order explains this: " + witness);
  }

  private static String sentence(Edge edge) {
    String from = line(edge.from());
    String to = line(edge.to());
    return switch (edge.why()) {
      case WW -> "%s appended to %s before %s".formatted(from, edge.key(), to);
      case WR -> "%s appended to %s what %s read".formatted(from, edge.key(), to);
      case RW -> "%s read %s without the append of %s".formatted(from, edge.key(), to);
      case REAL_TIME -> "%s ended before %s began".formatted(from, to);
    };
  }

  private void report(String anomaly, String about, String message) {
    violations.putIfAbsent(anomaly + " " + about, TxnFindings.violation(NAME, anomaly, message));
  }
}
