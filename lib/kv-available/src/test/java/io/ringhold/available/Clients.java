package io.ringhold.available;

import io.ringhold.bytes.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// Three clients that read and write one key through any node, and tell the [Oracle].
///
/// Write number i puts or adds the value i, or increments by 2 to the power of i.
final class Clients {
  private record View(VersionVector context, long shown) {}

  private static final View BLIND = new View(VersionVector.EMPTY, 0);

  final Bytes key;
  final Oracle oracle;
  private final Cluster cluster;
  private final World world;
  private final ConflictPolicy policy;
  private final int replicasMax;
  private final View[] views = {BLIND, BLIND, BLIND};
  private final List<BooleanSupplier> answeredOnce = new ArrayList<>();
  private int writes;

  Clients(Cluster cluster, ConflictPolicy policy, int replicasMax, Bytes key) {
    this.cluster = cluster;
    this.world = cluster.world;
    this.policy = policy;
    this.replicasMax = replicasMax;
    this.key = key;
    this.oracle = new Oracle(policy);
  }

  void act(Quorums quorums) {
    var node = world.any(cluster.nodes);
    int client = world.between(0, views.length - 1);
    if (!node.isUp()) {
      return;
    }
    if (world.chance(45)) {
      read(node, client, quorums);
    } else {
      write(node, client, quorums);
    }
  }

  /// After anti-entropy, each replica on its own must show every write that had a disk to spare.
  void checkConverged(Siblings siblings) {
    oracle.check(shown(siblings), oracle.acknowledged().atLeast(cluster.lostDisks + 1));
  }

  void checkAnswers() {
    if (!answeredOnce.stream().allMatch(BooleanSupplier::getAsBoolean)) {
      throw new Oracle.Violation(Oracle.Finding.NOT_ANSWERED_ONCE, "key " + key);
    }
  }

  private void read(Node node, int client, Quorums quorums) {
    var before = oracle.acknowledged();
    var then =
        once(
            node,
            outcome -> {
              if (outcome instanceof Outcome.Done(var siblings)) {
                // A regular register if R + W > N; each lost disk takes one replica from the
                // overlap.
                long required = before.atLeast(replicasMax + cluster.lostDisks - quorums.r() + 1);
                cluster.tally.count(
                    required == 0 ? Tally.Event.READ : Tally.Event.READ_THAT_MUST_SEE_A_WRITE);
                show(client, siblings, required);
              }
            });
    node.coordinate(coordinator -> coordinator.read(key, quorums, then));
  }

  private void write(Node node, int client, Quorums quorums) {
    int write = writes++;
    var change = begin(write, world.chance(10) ? BLIND : views[client]);
    var then =
        once(
            node,
            outcome -> {
              switch (outcome) {
                case Outcome.Done(var siblings) -> {
                  cluster.tally.count(Tally.Event.ACKNOWLEDGED);
                  oracle.acknowledge(write, quorums.w());
                  show(client, siblings, 1L << write);
                }
                case Outcome.NotApplied _ -> {
                  cluster.tally.count(Tally.Event.NOT_APPLIED);
                  oracle.notApplied(write);
                }
                case Outcome.Indeterminate _ -> cluster.tally.count(Tally.Event.INDETERMINATE);
              }
            });
    node.coordinate(coordinator -> coordinator.write(key, change, quorums, node.clock(), then));
  }

  private Change begin(int write, View view) {
    if (policy == ConflictPolicy.COUNTER) {
      oracle.begin(write, 0);
      return new Change.Increment(1L << write);
    }
    boolean set = policy == ConflictPolicy.ADD_WINS_SET;
    if (set && view.shown() != 0 && world.chance(35)) {
      int element = Long.numberOfTrailingZeros(view.shown());
      oracle.beginDelete(write, 1L << element);
      return new Change.Remove(value(element), view.context());
    }
    if (world.chance(set ? 10 : 35)) {
      oracle.beginDelete(write, view.shown());
      return new Change.Delete(view.context());
    }
    oracle.begin(write, set ? 0 : view.shown());
    return set ? new Change.Add(value(write)) : new Change.Put(value(write), view.context());
  }

  private void show(int client, Siblings siblings, long required) {
    long shown = shown(siblings);
    oracle.check(shown, required);
    views[client] = new View(siblings.vector(), shown);
    if (policy == ConflictPolicy.SIBLINGS && Long.bitCount(shown) > 1) {
      cluster.tally.count(Tally.Event.SIBLINGS_SHOWN);
    }
  }

  private long shown(Siblings siblings) {
    if (policy == ConflictPolicy.COUNTER) {
      return siblings.count();
    }
    var values = siblings.values();
    if (values.size() != siblings.live().count()) {
      throw new Oracle.Violation(Oracle.Finding.TOO_MANY_SIBLINGS, "a write has two dots");
    }
    return values.stream().mapToLong(value -> 1L << value.array()[0]).sum();
  }

  private Consumer<Outcome> once(Node node, Consumer<Outcome> then) {
    var answers = new ArrayList<Outcome>();
    int life = node.life();
    answeredOnce.add(() -> answers.size() == 1 || (answers.isEmpty() && node.life() != life));
    return outcome -> {
      answers.add(outcome);
      then.accept(outcome);
    };
  }

  private static Bytes value(int write) {
    return Bytes.wrap(new byte[] {(byte) write});
  }
}
