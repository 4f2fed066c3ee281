package io.ringhold.available;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ringhold.bytes.Bytes;
import java.util.ArrayList;
import java.util.List;

/// One simulated history: clients and faults, then anti-entropy, perhaps disks that are set back,
/// then old requests once more.
final class History {
  private static final int OPERATIONS = 24;
  private static final int OPERATIONS_AFTER_SET_BACK = 8;
  private static final int STORM_MS = 400;
  private static final int FAULT_MS_MAX = 200;
  private static final int CONVERGENCE_MS_MAX = 60_000;

  private final World world;
  private final Cluster cluster;
  private final int n;
  private final int replicasMax;
  private final List<Clients> keys = new ArrayList<>();

  History(long seed, Flaw flaw, Tally tally) {
    world = new World(seed);
    var policy =
        flaw != Flaw.NONE || world.chance(40)
            ? ConflictPolicy.SIBLINGS
            : world.any(List.of(ConflictPolicy.values()));
    n = world.chance(70) ? 3 : world.between(1, 4);
    replicasMax = world.chance(15) ? n + 1 : n;
    cluster = new Cluster(world, policy, n, flaw, tally);
    for (int left = world.chance(70) ? 1 : 3; left > 0; left--) {
      var key = Bytes.wrap(("key" + world.between(0, 999) + "/" + left).getBytes(UTF_8));
      keys.add(new Clients(cluster, policy, replicasMax, key));
    }
  }

  /// @throws Oracle.Violation when a promise is broken
  void run() {
    var usual = anyQuorums();
    for (int i = 0; i < OPERATIONS; i++) {
      var quorums = world.chance(70) ? usual : anyQuorums();
      world.after(world.between(0, STORM_MS), () -> world.any(keys).act(quorums));
    }
    for (int faults = world.between(0, 6); faults > 0; faults--) {
      world.after(world.between(0, STORM_MS), this::fault);
    }
    cluster.nodes.forEach(node -> world.after(world.between(0, STORM_MS), node::takeSnapshot));
    world.run(STORM_MS);
    cluster.calmDown();
    world.run(FAULT_MS_MAX);
    awaitConvergence();
    if (world.chance(30)) {
      setBack(usual);
    }
    for (var clients : keys) {
      if (holders().getFirst().disk().get(clients.key) == null) {
        cluster.tally.count(Tally.Event.KEY_COLLECTED);
      }
    }
    for (var late : cluster.takeLateRequests()) {
      cluster.tally.count(Tally.Event.LATE_REQUEST);
      late.run();
    }
    checkEachReplica();
    // Long enough for the slowest request: it meets a deadline at each replica in turn.
    cluster.nodes.forEach(Node::stopTicking);
    world.run(10L * Node.DEADLINE_MS_MAX);
    checkEachReplica();
    keys.forEach(Clients::checkAnswers);
  }

  private Quorums anyQuorums() {
    int majority = n / 2 + 1;
    return world.chance(40)
        ? new Quorums(n, majority, majority)
        : new Quorums(n, world.between(1, n), world.between(1, n));
  }

  private void fault() {
    var node = world.any(cluster.nodes);
    int duration = world.between(1, FAULT_MS_MAX);
    switch (world.between(0, 15)) {
      case 0, 1, 2, 3 -> {
        cluster.tally.count(Tally.Event.KILL);
        node.kill();
        world.after(world.chance(50) ? 1 : duration, node::start);
      }
      case 4, 5 -> node.pause(duration);
      case 6, 7, 8, 9 -> cluster.cut(duration);
      case 10 -> {
        node.jumpClock(world.between(-100_000, 100_000));
        keys.forEach(clients -> clients.oracle.clockJumped());
      }
      case 11 -> loseDisk(node, duration);
      case 12 -> cluster.replace(node.store());
      default -> cluster.move(world.between(n, replicasMax));
    }
  }

  private void loseDisk(Node node, int noticedAfterMs) {
    cluster.tally.count(Tally.Event.DISK_LOST);
    var store = node.store();
    node.loseDisk();
    world.after(1, node::start);
    world.after(noticedAfterMs, () -> cluster.replace(store));
  }

  /// All disks but one may be set back, and clients come at once. The network is calm: a replica
  /// cannot learn of the writes that it has forgotten from those that it cannot reach.
  private void setBack(Quorums quorums) {
    world.run(2L * Node.DEADLINE_MS_MAX);
    awaitConvergence();
    var spared = world.any(holders());
    for (var node : holders()) {
      if (!node.equals(spared) && world.chance(70)) {
        cluster.tally.count(Tally.Event.DISK_SET_BACK);
        cluster.lostDisks++;
        node.setBack();
      } else if (world.chance(50)) {
        node.kill();
        node.start();
      }
    }
    for (int i = 0; i < OPERATIONS_AFTER_SET_BACK; i++) {
      world.after(world.between(0, 2 * Node.TICK_MS), () -> world.any(keys).act(quorums));
    }
    world.run(FAULT_MS_MAX);
    awaitConvergence();
  }

  private void awaitConvergence() {
    long end = world.now() + CONVERGENCE_MS_MAX;
    while (!hasConverged()) {
      if (world.now() > end) {
        throw new Oracle.Violation(Oracle.Finding.NOT_CONVERGED, cluster.set.toString());
      }
      world.run(Node.TICK_MS);
    }
    checkEachReplica();
  }

  /// All replicas are equal, and have collected all tombstones.
  private boolean hasConverged() {
    if (cluster.set.isChanging() || !holders().stream().allMatch(node -> node.knows(cluster.set))) {
      return false;
    }
    var first = holders().getFirst().disk().contents();
    return holders().stream().allMatch(node -> node.disk().contents().equals(first))
        && first.values().stream()
            .allMatch(
                all -> !all.isEmpty() && all.stream().allMatch(Sibling.Value.class::isInstance));
  }

  private void checkEachReplica() {
    for (var node : holders()) {
      for (var clients : keys) {
        clients.checkConverged(((Reply.State) node.peek(clients.key)).siblings());
      }
    }
  }

  private List<Node> holders() {
    return cluster.set.to().stream()
        .map(actor -> cluster.nodeWith(actor.store()).orElseThrow())
        .toList();
  }
}
