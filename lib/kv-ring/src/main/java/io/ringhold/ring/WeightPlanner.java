package io.ringhold.ring;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.ToLongFunction;

/// Rebalances replicas and leaders by bytes and load. It chooses only among the placements that
/// [PlacementPlanner] leaves as they are, so the two never undo each other's work.
///
/// In each step a node that is over its limit in one measure trades places with a lighter node, in
/// one shard or two. That lowers the sum of the squared excesses in this measure, and adds no
/// excess in the other one. So the steps end, and no change of the load makes bytes uneven again.
public final class WeightPlanner {
  /// A node is rebalanced by size only if it exceeds the mean by this many bytes, and by a quarter.
  private static final long BYTES_SLACK_MIN = 1L << 30;

  private static final long LOAD_SLACK_MIN = 1_000;

  private final List<Node> nodes;
  private final List<ShardWeight> weights;
  private final Map<String, Long> room;
  private final Map<Node, NodeWeight> nodeWeights = new HashMap<>();
  private final BitSet traded = new BitSet();
  private List<List<String>> replicas;

  private WeightPlanner(
      List<List<String>> replicas,
      List<Node> nodes,
      List<ShardWeight> weights,
      Map<String, Long> room) {
    this.replicas = replicas;
    this.nodes = nodes.stream().sorted(Comparator.comparing(Node::name)).toList();
    this.weights = weights;
    this.room = new HashMap<>(room);
    nodes.forEach(node -> nodeWeights.put(node, NodeWeight.on(node.name(), replicas, weights)));
  }

  /// Returns a better balanced placement, or the same one. A shard changes at most once: either one
  /// replica moves to another node, or another replica becomes the preferred leader.
  ///
  /// @param replicas the placement that [PlacementPlanner] has made for these nodes
  /// @param weights the weight of each shard, indexed by shard number
  /// @param room how many more bytes each node can take, by its name
  public static List<List<String>> even(
      List<List<String>> replicas,
      List<Node> nodes,
      List<ShardWeight> weights,
      Map<String, Long> room) {
    var planner = new WeightPlanner(replicas, nodes, weights, room);
    Measure bytes = planner.measure(NodeWeight::bytes, BYTES_SLACK_MIN);
    Measure load = planner.measure(NodeWeight::load, LOAD_SLACK_MIN);
    boolean stepped;
    do {
      stepped = planner.step(bytes, load) || planner.step(load, bytes);
    } while (stepped);
    return planner.replicas;
  }

  private record Measure(ToLongFunction<NodeWeight> amount, long mean, long slack) {
    long of(NodeWeight weight) {
      return amount.applyAsLong(weight);
    }

    boolean isOverLimit(NodeWeight weight) {
      return of(weight) > mean + slack;
    }

    /// Whether a node's bytes or load may change like this: it must not grow, or must end well
    /// below the limit for rebalancing, which avoids flapping.
    boolean allows(NodeWeight before, NodeWeight after) {
      return of(after) <= Math.max(of(before), mean + slack * 3 / 4);
    }
  }

  /// Two nodes change places in a shard. If only one holds it, its replica moves to the other.
  private record Trade(int shard, List<String> after, NodeWeight given) {}

  private record Step(Node heavy, Node light, List<Trade> trades, NodeWeight given) {
    int copies() {
      return trades.stream().mapToInt(trade -> Math.abs(trade.given().replicas())).sum();
    }
  }

  private Measure measure(ToLongFunction<NodeWeight> amount, long slackMin) {
    long mean = nodeWeights.values().stream().mapToLong(amount).sum() / nodes.size();
    return new Measure(amount, mean, Math.max(slackMin, mean / 4));
  }

  private boolean step(Measure uneven, Measure other) {
    Optional<Step> step =
        nodes.stream()
            .filter(node -> uneven.isOverLimit(on(node)))
            .sorted(Comparator.comparingLong(node -> -uneven.of(on(node))))
            .flatMap(heavy -> best(heavy, uneven, other).stream())
            .findFirst();
    step.ifPresent(this::take);
    return step.isPresent();
  }

  /// Returns the best exchange of replicas or leaderships between `heavy` and another node: the one
  /// that copies the fewest replicas, and of those the one that evens the two most. It must improve
  /// the measure `uneven` (bytes or load) without unbalancing the `other`.
  private Optional<Step> best(Node heavy, Measure uneven, Measure other) {
    Comparator<Step> order =
        Comparator.comparingInt(Step::copies)
            .thenComparingLong(
                step -> Math.max(uneven.of(heavyAfter(step)), uneven.of(lightAfter(step))));
    Step best = null;
    for (Node light : nodes) {
      List<Trade> trades = trades(heavy, light);
      for (Trade away : trades.stream().filter(one -> uneven.of(one.given()) > 0).toList()) {
        for (Trade back : trades) {
          Step step =
              away.shard() == back.shard()
                  ? new Step(heavy, light, List.of(away), away.given())
                  : new Step(heavy, light, List.of(away, back), away.given().plus(back.given()));
          if (keepsCounts(step)
              && pays(step, uneven)
              && other.allows(on(heavy), heavyAfter(step))
              && other.allows(on(light), lightAfter(step))
              && (best == null || order.compare(step, best) < 0)
              && isLeftAlone(after(step))) {
            best = step;
          }
        }
      }
    }
    return Optional.ofNullable(best);
  }

  private List<Trade> trades(Node heavy, Node light) {
    List<Trade> trades = new ArrayList<>();
    var partners = new HashMap<String, String>();
    partners.put(heavy.name(), light.name());
    partners.put(light.name(), heavy.name());
    for (int shard = 0; shard < replicas.size(); shard++) {
      List<String> before = replicas.get(shard);
      NodeWeight given =
          NodeWeight.ofShard(heavy.name(), before, weights.get(shard))
              .minus(NodeWeight.ofShard(light.name(), before, weights.get(shard)));
      boolean isPossible =
          switch (given.replicas()) {
            case 1 -> canMove(shard, heavy, light);
            case -1 -> canMove(shard, light, heavy);
            default -> given.leaders() != 0;
          };
      if (isPossible && !traded.get(shard)) {
        var after = before.stream().map(name -> partners.getOrDefault(name, name)).toList();
        trades.add(new Trade(shard, after, given));
      }
    }
    return trades;
  }

  private boolean canMove(int shard, Node from, Node to) {
    return weights.get(shard).bytes() <= room.getOrDefault(to.name(), 0L)
        && Zones.staySpread(replicas.get(shard), from, to, nodes);
  }

  /// Whether an exchange keeps two nodes' replica counts and leader counts as even as before: each
  /// count is unchanged, or the node that has exactly one more gives one to the other.
  private boolean keepsCounts(Step step) {
    NodeWeight more = on(step.heavy()).minus(on(step.light()));
    return keeps(step.given().replicas(), more.replicas())
        && keeps(step.given().leaders(), more.leaders());
  }

  private static boolean keeps(int given, int more) {
    return given == 0 || (given == more && Math.abs(given) == 1);
  }

  /// Whether an exchange between two nodes gains more than the noise of measurements: it relieves
  /// the heavy node noticeably, does not just shift the excess, and swaps no nearly equal shards.
  private boolean pays(Step step, Measure uneven) {
    long before = uneven.of(on(step.heavy()));
    long given = uneven.of(step.given());
    return given >= before / 32
        && uneven.of(lightAfter(step)) <= before - before / 10
        && given * 4
            >= step.trades().stream().mapToLong(trade -> Math.abs(uneven.of(trade.given()))).sum();
  }

  /// Whether [PlacementPlanner] would keep this placement. With unequal zones it may change it.
  private boolean isLeftAlone(List<List<String>> next) {
    return PlacementPlanner.replan(new Placement(0, next), nodes, next.get(0).size())
        .replicas()
        .equals(next);
  }

  private void take(Step step) {
    replicas = after(step);
    nodeWeights.put(step.heavy(), heavyAfter(step));
    nodeWeights.put(step.light(), lightAfter(step));
    for (Trade trade : step.trades()) {
      traded.set(trade.shard());
      // A replica that leaves frees no room here: it may go only after the new ones have come.
      Node taker = trade.given().replicas() > 0 ? step.light() : step.heavy();
      room.merge(taker.name(), -Math.abs(trade.given().bytes()), Long::sum);
    }
  }

  private List<List<String>> after(Step step) {
    List<List<String>> next = new ArrayList<>(replicas);
    step.trades().forEach(trade -> next.set(trade.shard(), trade.after()));
    return next;
  }

  private NodeWeight heavyAfter(Step step) {
    return on(step.heavy()).minus(step.given());
  }

  private NodeWeight lightAfter(Step step) {
    return on(step.light()).plus(step.given());
  }

  private NodeWeight on(Node node) {
    return Objects.requireNonNull(nodeWeights.get(node));
  }
}
