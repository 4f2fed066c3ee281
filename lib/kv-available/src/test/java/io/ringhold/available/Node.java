package io.ringhold.available;

import io.ringhold.bytes.Bytes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A shell around the core, as ADR 22 describes it, that can be killed, paused and flawed.
final class Node implements ReplicaTransport {
  static final int TICK_MS = 40;
  static final int DEADLINE_MS_MAX = 300;

  private enum Purpose {
    HINT,
    READ_REPAIR,
    OTHER
  }

  final int index;
  private final Cluster cluster;
  private final World world;
  private final List<Runnable> awaitingSync = new ArrayList<>();
  private String store;
  private ReplicaSet set;
  private Disk disk = new Disk();
  private Disk snapshot = new Disk();
  private QuorumCoordinator coordinator;
  private @Nullable Replica replica;
  private boolean up;
  private boolean ticking = true;
  private int life;
  private long pausedUntil;
  private long clockError;

  /// That of a merge which the core asks for now.
  private Purpose purpose = Purpose.OTHER;

  Node(Cluster cluster, int index, String store) {
    this.cluster = cluster;
    this.world = cluster.world;
    this.index = index;
    this.store = store;
    this.set = cluster.set;
    this.coordinator = new QuorumCoordinator(cluster.policy, set, this, new HintedHandoff(0, 0));
  }

  String store() {
    return store;
  }

  Disk disk() {
    return disk;
  }

  int life() {
    return life;
  }

  boolean isUp() {
    return up;
  }

  boolean knows(ReplicaSet newest) {
    return up && set.epoch() == newest.epoch();
  }

  /// It runs fast, so that the time of a write which is raised by 1 stays before the next write.
  long clock() {
    return (world.now() + clockError) * 1000;
  }

  void start() {
    if (!up) {
      up = true;
      var hints =
          new HintedHandoff(world.any(List.of(300, 10_000)), world.between(50, 2000) * 1000L);
      coordinator = new QuorumCoordinator(cluster.policy, set, this, hints);
      open();
      later(world.between(1, TICK_MS), this::tick);
    }
  }

  void kill() {
    up = false;
    life++;
    replica = null;
    awaitingSync.clear();
    disk.crash(world);
  }

  void loseDisk() {
    kill();
    store = "disk" + index + "-" + life;
    disk = new Disk();
    snapshot = new Disk();
  }

  void takeSnapshot() {
    snapshot = disk.copy();
  }

  /// Starts again on the last snapshot of its replica, or on the empty one that it began with.
  void setBack() {
    kill();
    disk = snapshot.copy();
    start();
  }

  void pause(long durationMs) {
    pausedUntil = world.now() + durationMs;
  }

  void stopTicking() {
    ticking = false;
  }

  void jumpClock(long byMs) {
    clockError += byMs;
  }

  void coordinate(Consumer<QuorumCoordinator> request) {
    run(life, () -> request.accept(coordinator));
  }

  Reply peek(Bytes key) {
    return replica == null
        ? new Reply.Unknown()
        : replica.answer(set.epoch(), new Request.Get(key));
  }

  @Override
  public List<Actor> nearestFirst(List<Actor> replicas) {
    var order = new ArrayList<>(replicas);
    Collections.rotate(order, world.between(0, 4));
    order.sort(Comparator.comparing(actor -> !actor.store().equals(store)));
    return order;
  }

  @Override
  public boolean seemsDown(Actor replica) {
    return cluster.nodeWith(replica.store()).filter(Node::isUp).isEmpty();
  }

  @Override
  public void ask(Actor actor, long epoch, Request request, Consumer<Reply> then) {
    var why = request instanceof Request.Merge ? purpose : Purpose.OTHER;
    var call = new Call(request, why, then);
    later(world.chance(90) ? 40 : DEADLINE_MS_MAX, () -> call.end(new Reply.Unknown()));
    if (why != Purpose.OTHER) {
      cluster.tally.count(why == Purpose.HINT ? Tally.Event.HINT_SENT : Tally.Event.READ_REPAIR);
    }
    int asker = life;
    cluster
        .nodeWith(actor.store())
        .ifPresent(peer -> {
          Consumer<Reply> back =
              reply -> cluster.send(peer, this, () -> run(asker, () -> call.end(reply)));
          Runnable arrival = () -> peer.run(peer.life, () -> peer.serve(actor, epoch, call, back));
          cluster.send(this, peer, arrival);
          if (request instanceof Request.Merge || request instanceof Request.Issue) {
            cluster.mayArriveLate(arrival);
          }
        });
  }

  private final class Call {
    final Request request;
    final Purpose why;
    private final Consumer<Reply> then;
    private boolean ended;

    Call(Request request, Purpose why, Consumer<Reply> then) {
      this.request = request;
      this.why = why;
      this.then = then;
    }

    void end(Reply reply) {
      if (!ended) {
        ended = true;
        boolean read = request instanceof Request.Get || request instanceof Request.GetDigest;
        purpose = read ? Purpose.READ_REPAIR : why;
        then.accept(reply);
      }
    }
  }

  private void serve(Actor actor, long epoch, Call call, Consumer<Reply> back) {
    if (replica != null && actor.store().equals(store)) {
      var reply = replica.answer(epoch, flawed(call));
      if (cluster.flaw == Flaw.HINT_OVERWRITES
          && call.why == Purpose.HINT
          && reply instanceof Reply.Merged
          && call.request instanceof Request.Merge(var key, var siblings)) {
        disk.put(new MerkleTree(cluster.treeDepth).leafOf(key), key, siblings);
        open();
      }
      if (cluster.flaw == Flaw.TOMBSTONE_DROPPED_EARLY) {
        disk.contents().forEach(this::dropIfDeleted);
      }
      afterSync(() -> back.accept(flawed(reply)));
    }
  }

  private Request flawed(Call call) {
    return cluster.flaw == Flaw.REPAIR_LOSES_A_SIBLING
            && call.why == Purpose.READ_REPAIR
            && call.request instanceof Request.Merge(var key, var siblings)
            && siblings.all().size() > 1
        ? new Request.Merge(key, siblings.without(siblings.all().getFirst()::equals))
        : call.request;
  }

  private Reply flawed(Reply reply) {
    return cluster.flaw == Flaw.DISK_TRUSTED_AT_START && reply instanceof Reply.Ticket ticket
        ? new Reply.Ticket(ticket.number(), false)
        : reply;
  }

  private void afterSync(Runnable send) {
    if (disk.isSynced() || cluster.flaw == Flaw.REPLY_BEFORE_SYNC) {
      send.run();
      return;
    }
    awaitingSync.add(send);
    if (awaitingSync.size() == 1) {
      later(
          world.between(1, 10),
          () -> {
            disk.sync();
            awaitingSync.forEach(Runnable::run);
            awaitingSync.clear();
          });
    }
  }

  private void tick() {
    if (ticking) {
      later(TICK_MS, this::tick);
    }
    if (!knows(cluster.set) && world.chance(40)) {
      adopt(cluster.set);
    }
    purpose = Purpose.HINT;
    coordinator.handOff(clock());
    if (replica != null) {
      replica.runAntiEntropy();
      if (set.isChanging() && replica.isSettled()) {
        long epoch = set.epoch();
        afterSync(() -> cluster.settled(epoch));
      }
    }
    if (cluster.flaw == Flaw.REPLY_BEFORE_SYNC) {
      disk.sync();
    }
  }

  private void dropIfDeleted(Bytes key, List<Sibling> siblings) {
    if (siblings.stream().allMatch(Sibling.Tombstone.class::isInstance)) {
      disk.remove(0, key);
      open();
    }
  }

  private void adopt(ReplicaSet newer) {
    boolean sameActor = newer.actorOn(store).equals(set.actorOn(store));
    set = newer;
    coordinator.adopt(newer);
    if (!sameActor) {
      // Replies that wait for the old disk are never sent.
      awaitingSync.replaceAll(_ -> () -> {});
      disk = new Disk();
      snapshot = new Disk();
      open();
    } else if (replica != null) {
      replica.adopt(newer);
    }
  }

  private void open() {
    if (replica != null) {
      replica.stop();
    }
    var own = disk;
    own.defers =
        then -> {
          boolean isCold = world.chance(30);
          if (isCold) {
            later(world.between(1, 20), then);
          }
          return isCold;
        };
    long firstTicket = world.random.nextLong();
    replica =
        set.actorOn(store)
            .map(self ->
                new Replica(self, cluster.policy, set, this, own, cluster.treeDepth, firstTicket))
            .orElse(null);
  }

  private void later(long delayMs, Runnable action) {
    int born = life;
    world.after(delayMs, () -> run(born, action));
  }

  private void run(int born, Runnable action) {
    if (up && born == life) {
      if (world.now() < pausedUntil) {
        later(pausedUntil - world.now(), action);
      } else {
        action.run();
      }
    }
  }
}
