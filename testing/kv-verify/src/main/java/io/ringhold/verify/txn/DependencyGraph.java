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
  /// A component is searched for a short cycle from so many edges, which keeps the time linear.
  private static final int SEARCHES_MAX = 64;

  /// Why one precedes another. A cycle is named by the last of these that it needs.
  enum Why {
    /// The other appended next.
    WW,
    /// The other read its append.
    WR,
    /// It did not see the other's append.
    RW,
    /// It was answered before the other began.
    REAL_TIME
  }

  record Edge(int from, int to, Why why, String key) {}

  private final int steps;
  private final List<List<Edge>> edges;

  /// Nodes from `steps` on are moments. With them, real time needs three edges a step, and not one
  /// for each pair.
  DependencyGraph(int steps) {
    this.steps = steps;
    edges = Stream.<List<Edge>>generate(ArrayList::new).limit(2L * steps).toList();
  }

  void add(int from, int to, Why why, String key) {
    if (from != to) {
      edges.get(from).add(new Edge(from, to, why, key));
    }
  }

  /// One for each strongly connected component, of the plainest kind that it has.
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

  /// Breadth first. Moments cost nothing, so they go to the head of the queue.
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

  /// Those of more than one node. Tarjan's algorithm, without recursion: paths are as long as runs.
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
