package io.ringhold.available;

import static io.ringhold.bytes.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.bytes.Bytes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Three replicas whose requests a test delivers by hand, for orders that chance seldom finds.
final class Trio implements ReplicaTransport {
  static final Bytes KEY = utf8("key");
  static final Actor A = new Actor("a", 1);
  static final Actor B = new Actor("b", 1);
  static final Actor C = new Actor("c", 1);

  record Call(Actor to, long epoch, Request request, Consumer<Reply> then) {}

  final ReplicaSet set = ReplicaSet.first(1, List.of("a", "b", "c"));
  final Map<Actor, Disk> disks = new TreeMap<>();
  final Set<Actor> down = new HashSet<>();
  final Deque<Call> calls = new ArrayDeque<>();
  final List<Request> delivered = new ArrayList<>();
  final HintedHandoff hints = new HintedHandoff(200, 1000);
  final QuorumCoordinator coordinator;
  private final Map<Actor, Replica> replicas = new TreeMap<>();
  private final ConflictPolicy policy;
  private final int treeDepth;

  /// The coordinator's time.
  long nowMs;

  /// Whether anti-entropy finds no room for values.
  boolean isFull;

  Trio(ConflictPolicy policy) {
    this(policy, 1);
  }

  Trio(ConflictPolicy policy, int treeDepth) {
    coordinator = new QuorumCoordinator(policy, set, this, hints);
    this.policy = policy;
    this.treeDepth = treeDepth;
    set.members().forEach(actor -> start(actor, new Disk()));
    runAntiEntropy();
    delivered.clear();
  }

  void start(Actor actor, Disk disk) {
    disks.put(actor, disk);
    replicas.put(actor, new Replica(actor, policy, set, this, disk, treeDepth, 0));
  }

  Disk snapshot(Actor actor) {
    return Objects.requireNonNull(disks.get(actor)).copy();
  }

  static Change put(String value) {
    return new Change.Put(utf8(value), VersionVector.EMPTY);
  }

  static Siblings siblings(Outcome outcome) {
    return ((Outcome.Done) outcome).siblings();
  }

  Replica replica(Actor actor) {
    return Objects.requireNonNull(replicas.get(actor));
  }

  Siblings at(Actor actor) {
    return ((Reply.State) replica(actor).answer(1, new Request.Get(KEY))).siblings();
  }

  /// A write that only one replica hears of.
  Reply issue(Actor actor, Bytes key, Change change, long nowMs) {
    var ticket = (Reply.Ticket) replica(actor).answer(1, new Request.Reserve(false));
    return replica(actor).answer(1, new Request.Issue(ticket.number(), key, change, nowMs));
  }

  Siblings issue(Actor actor, Change change) {
    return ((Reply.State) issue(actor, KEY, change, 0)).siblings();
  }

  Outcome write(Change change, int w) {
    return write(KEY, change, w);
  }

  Outcome write(Bytes key, Change change, int w) {
    return outcome(then -> coordinator.write(key, change, new Quorums(3, 1, w), nowMs, then));
  }

  Outcome read(int r) {
    return outcome(then -> coordinator.read(KEY, new Quorums(3, r, 1), then));
  }

  void runAntiEntropy() {
    for (int step = 0; step < 50; step++) {
      replicas.keySet().stream()
          .filter(one -> !down.contains(one))
          .forEach(one -> replica(one).runAntiEntropy());
      deliverAll();
    }
  }

  void deliverAll() {
    while (!calls.isEmpty()) {
      var call = calls.remove();
      call.then().accept(answer(call));
    }
  }

  Reply answer(Call call) {
    if (down.contains(call.to())) {
      return new Reply.Unknown();
    }
    delivered.add(call.request());
    return replica(call.to()).answer(call.epoch(), call.request());
  }

  @Override
  public void ask(Actor replica, long epoch, Request request, Consumer<Reply> then) {
    calls.add(new Call(replica, epoch, request, then));
  }

  @Override
  public List<Actor> nearestFirst(List<Actor> all) {
    return all;
  }

  @Override
  public boolean hasRoomFor(Bytes key, Siblings fetched) {
    return !isFull || fetched.live().findAny().isEmpty();
  }

  @Override
  public boolean seemsDown(Actor replica) {
    return false;
  }

  private Outcome outcome(Consumer<Consumer<Outcome>> request) {
    var outcomes = new ArrayList<Outcome>();
    request.accept(outcomes::add);
    deliverAll();
    assertThat(outcomes).hasSize(1);
    return outcomes.getFirst();
  }
}
