package io.ringhold.verify.txn;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Finds cycles in the dependencies between transactions, which no serial order can explain.
final class DependencyGraph {
  /// The most starting edges that are tried in the search for a component's shortest cycle.
  private static final int SEARCHES_MAX = 64;

  /// Why one transaction precedes another. A cycle is named after the last kind that it needs.
  enum Why {
    /// The later transaction appended the next element.
    WW,
    /// The later transaction read the earlier one's append.
    WR,
    /// The earlier transaction did not see the later one's append.
    RW,
    /// The earlier transaction was answered before the later one began.
    REAL_TIME
  }

  record Edge(int from, int to, Why why, String key) {}

  private final int steps;
  private final List<List<Edge>> edges;

  /// Creates a graph with nodes 0 to `steps - 1` for the transactions, and as many more for their
  /// end times. With those, real-time order needs three edges per transaction, not one per pair.
  DependencyGraph(int steps) {
    this.steps = steps;
    edges = Stream.<List<Edge>>generate(ArrayList::new).limit(2L * steps).toList();
  }

  void add(int from, int to, Why why, String key) {
    if (from != to) {
      edges.get(from).add(new Edge(from, to, why, key));
    }
  }

  /// Returns one dependency cycle for each strongly connected component. It prefers cycles of only
  /// write-write edges, and then admits write-read, read-write and real-time edges in turn.
  List<List<Edge>> cycles() {
    List<List<Edge>> cycles = new ArrayList<>();
    Set<Integer> explained = new HashSet<>();
    for (Why last : Why.values()) {
      for (Set<Integer> component : components(EnumSet.range(Why.WW, last))) {
        if (component.stream().noneMatch(explained::contains)) {
          cycles.add(withoutMoments(cycle(component, last)));
        }
        explained.addAll(component);
      }
    }
    return cycles;
  }

  private List<Edge> cycle(Set<Integer> component, Why last) {
    List<Edge> firsts =
        component.stream()
            .filter(node -> node < steps)
            .sorted()
            .flatMap(node -> edges.get(node).stream())
            .filter(edge -> edge.why == last && component.contains(edge.to))
            .limit(SEARCHES_MAX)
            .toList();
    // A cycle with only one edge of its kind says more.
    return shortest(firsts, edge -> edge.why.compareTo(last) < 0 && component.contains(edge.to))
        .or(() ->
            shortest(firsts, edge -> edge.why.compareTo(last) <= 0 && component.contains(edge.to)))
        .orElseThrow();
  }

  private Optional<List<Edge>> shortest(List<Edge> firsts, Predicate<Edge> usable) {
    return firsts.stream()
        .flatMap(first -> closed(first, usable).stream())
        .min(Comparator.comparingInt(cycle -> withoutMoments(cycle).size()));
  }

  /// Finds the shortest cycle of `first` and `usable` edges, if any. End-time nodes add no length.
  private Optional<List<Edge>> closed(Edge first, Predicate<Edge> usable) {
    Map<Integer, Edge> reachedBy = new HashMap<>(Map.of(first.to, first));
    Deque<Integer> queue = new ArrayDeque<>(List.of(first.to));
    while (!queue.isEmpty() && !reachedBy.containsKey(first.from)) {
      for (Edge edge : edges.get(queue.removeFirst())) {
        if (usable.test(edge) && reachedBy.putIfAbsent(edge.to, edge) == null) {
          if (edge.to < steps) {
            queue.addLast(edge.to);
          } else {
            queue.addFirst(edge.to);
          }
        }
      }
    }
    List<Edge> back = new ArrayList<>();
    for (Edge edge = reachedBy.get(first.from); edge != null; edge = reachedBy.get(edge.from)) {
      back.add(edge);
      if (edge.equals(first)) {
        return Optional.of(back.reversed());
      }
    }
    return Optional.empty();
  }

  private List<Edge> withoutMoments(List<Edge> cycle) {
    List<Edge> direct = new ArrayList<>();
    int from = cycle.getFirst().from;
    for (Edge edge : cycle) {
      if (edge.to < steps) {
        direct.add(new Edge(from, edge.to, edge.why, edge.key));
        from = edge.to;
      }
    }
    return direct;
  }

  /// Returns the strongly connected components of more than one node. It uses Tarjan's algorithm
  /// without recursion, because a path can be as long as the run.
  private List<Set<Integer>> components(Set<Why> usable) {
    List<Set<Integer>> components = new ArrayList<>();
    int[] number = new int[edges.size()];
    int[] low = new int[edges.size()];
    int[] nextEdge = new int[edges.size()];
    Deque<Integer> path = new ArrayDeque<>();
    Deque<Integer> open = new ArrayDeque<>();
    int count = 0;
    for (int root = 0; root < edges.size(); root++) {
      if (number[root] == 0) {
        path.push(root);
      }
      while (!path.isEmpty()) {
        int node = path.getFirst();
        if (number[node] == 0) {
          count++;
          number[node] = count;
          low[node] = count;
          open.push(node);
        }
        if (nextEdge[node] < edges.get(node).size()) {
          Edge edge = edges.get(node).get(nextEdge[node]);
          if (!usable.contains(edge.why)) {
            nextEdge[node]++;
          } else if (number[edge.to] == 0) {
            path.push(edge.to); // and this edge is looked at again on the way back
          } else {
            low[node] = Math.min(low[node], low[edge.to]);
            nextEdge[node]++;
          }
          continue;
        }
        path.removeFirst();
        if (low[node] == number[node]) {
          Set<Integer> component = new HashSet<>();
          while (!component.contains(node)) {
            low[open.getFirst()] = Integer.MAX_VALUE;
            component.add(open.pop());
          }
          if (component.size() > 1) {
            components.add(component);
          }
        }
      }
    }
    return components;
  }
}
