package io.ringhold.server.routing;

import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import io.ringhold.ring.Sharding;
import io.ringhold.server.access.Usage;
import io.ringhold.server.cluster.Keyspace;
import io.ringhold.server.disk.DiskGuard;
import io.ringhold.server.raft.replica.ShardReplica;
import io.ringhold.server.shard.Answer;
import io.ringhold.server.shard.Command;
import io.ringhold.server.shard.Condition;
import io.ringhold.server.shard.Operation;
import io.ringhold.server.shard.Outcome;
import io.ringhold.server.shard.Query;
import io.ringhold.server.shard.ReadLevel;
import io.ringhold.server.shard.Refusal;
import io.ringhold.server.time.Deadline;
import java.time.Duration;
import java.util.List;
import java.util.function.IntSupplier;
import java.util.function.Predicate;

/// Writes to shards and reads them, wherever they are led: on this node, or on another one that the
/// request is passed on to, once. Every protocol that clients speak stands on this class.
///
/// The answers are values, and the two kinds of failure stay apart in them: what was refused was
/// surely not carried out, what is indeterminate may have been. Only a refusal is tried again, and
/// only while the shard has no leader or another one than was thought.
///
/// [#write], [#get] and [#scan] throw [io.ringhold.server.access.Denied] when the caller may not do
/// all that it asks for, and [io.ringhold.server.access.OverQuota] when it has to wait; then
/// nothing is done.
public final class ShardCalls {
  private static final Duration ELECTION_MAX = Duration.ofSeconds(5);
  private static final Duration PAUSE = Duration.ofMillis(50);

  /// Many requests may wait, and the nodes need their processors for the election.
  private static final Duration PAUSE_MAX = Duration.ofMillis(400);

  /// Tests have their own.
  interface Time {
    long nanos();

    void pass(Duration time) throws InterruptedException;
  }

  private static final class SystemTime implements Time {
    @Override
    public long nanos() {
      return System.nanoTime();
    }

    @Override
    public void pass(Duration time) throws InterruptedException {
      Thread.sleep(time);
    }
  }

  private final String self;
  private final Routes routes;
  private final Forwarding others;
  private final DiskGuard disk;
  private final KeyAccess access;
  private final Usage usage;
  private final Time time;

  public ShardCalls(String self, Router router, GrpcForwarding others, DiskGuard disk) {
    this(self, router, others, disk, new KeyAccess(router::state), new SystemTime());
  }

  ShardCalls(
      String self, Routes routes, Forwarding others, DiskGuard disk, KeyAccess access, Time time) {
    this.self = self;
    this.routes = routes;
    this.others = others;
    this.disk = disk;
    this.access = access;
    this.usage = new Usage(access::current, time::nanos);
    this.time = time;
  }

  public Sharding sharding() {
    return routes.sharding();
  }

  public int shardOf(Bytes userKey) {
    return routes.sharding().shardOf(userKey.array());
  }

  /// @param write of keys of one shard. When that is split meanwhile, and the keys belong to two,
  ///   nothing is written and the answer is `SHARD_SPLIT`
  public Outcome write(Keyspace keyspace, Command.Write write, Caller caller)
      throws InterruptedException {
    requirePermitted(keyspace, write, caller);
    return counted(write, caller, () -> route(keyspace, write, caller));
  }

  /// Acquires or renews a lease, with the permissions, the quota and the audit of a write. A full
  /// keyspace does not refuse it.
  public Outcome lease(Command.Write write, Caller caller, Attempt<Outcome> onLeader)
      throws InterruptedException {
    access.requireWrite(caller.who(), write.operations());
    BuildTooOld.check(access.state());
    return counted(write, caller, onLeader);
  }

  /// Checks that the caller may get the next changes of a range.
  public void admitWatch(KeyRange range, Caller caller) {
    access.requireRead(caller.who(), range);
    admit(caller);
  }

  public void chargeWatch(KeyRange range, Caller caller, long bytes) {
    usage.charge(caller.who(), 1, () -> bytes);
    if (access.current().audits(caller.who())) {
      access.audit().range(caller.who(), "watch", range, "OK");
    }
  }

  /// The same checks for an AVAILABLE keyspace.
  public KeyChecks checks(Caller caller) {
    return new KeyChecks(access, usage, caller.who());
  }

  Routes routes() {
    return routes;
  }

  private Outcome counted(Command.Write write, Caller caller, Attempt<Outcome> attempt)
      throws InterruptedException {
    admit(caller);
    usage.charge(caller.who(), write.operations().size(), () -> bytes(write));
    Outcome outcome = null;
    try {
      outcome = attempt.make();
      return outcome;
    } finally {
      access.audit().wrote(caller.who(), write.operations(), outcome);
    }
  }

  private Outcome route(Keyspace keyspace, Command.Write write, Caller caller)
      throws InterruptedException {
    Bytes userKey = Keyspace.userKey(write.operations().getFirst().key());
    return untilLed(
        caller,
        () -> {
          int shard = shardOf(userKey);
          return switch (routes.forWrite(shard, caller.endsHere())) {
            case Route.Local(var replica) -> writeHere(replica, write, caller.deadline());
            case Route.Remote(var node) -> {
              requireFirst(caller, node);
              yield writeThere(node, shard, keyspace, write, caller.deadline());
            }
            case Route.Refused(var refusal) -> new Outcome.Refused(refusal);
          };
        },
        outcome ->
            outcome instanceof Outcome.Refused(var refusal)
                && isPassing(refusal)
                && isOfOneShard(write));
  }

  /// For whoever divides a write: it shall be refused as a whole.
  ///
  /// @throws io.ringhold.server.access.Denied when the caller may not do all of it
  /// @throws KeyspaceFull when it has a put, and the keyspace has reached its quota
  public void requirePermitted(Keyspace keyspace, Command.Write write, Caller caller) {
    access.requireWrite(caller.who(), write.operations());
    for (Operation operation : write.operations()) {
      if (operation.condition() instanceof Condition.IfHeld) {
        BuildTooOld.check(access.state());
      }
    }
    if (keyspace.full() && write.operations().stream().anyMatch(Operation.Put.class::isInstance)) {
      throw new KeyspaceFull(keyspace);
    }
  }

  /// Checks the caller's quota. Whoever divides a request does so once for all parts: else the
  /// first part could use up the quota for the others, at each retry.
  public void admit(Caller caller) {
    if (!caller.isAdmitted()) {
      usage.admit(caller.who());
    }
  }

  private static long bytes(Command.Write write) {
    return write.operations().stream()
        .mapToLong(operation ->
            Keyspace.userKey(operation.key()).length()
                + (operation instanceof Operation.Put put ? put.value().length() : 0L))
        .sum();
  }

  /// How many bytes a page of a scan may have for this caller: the quota of one second.
  public int pageBytes(Caller caller, int atMost) {
    long quota = usage.quotaOf(caller.who()).bytesPerSecond();
    return quota == 0 ? atMost : (int) Math.min(atMost, quota);
  }

  /// The same for a number of operations.
  public int operationsAtOnce(Caller caller, int atMost) {
    long quota = usage.quotaOf(caller.who()).operationsPerSecond();
    return quota == 0 ? atMost : (int) Math.min(atMost, quota);
  }

  /// A scan is charged for the pages that its caller gets, not for what [#scan] reads ahead.
  public void chargePage(Caller caller, List<Answer.Row> rows) {
    usage.charge(
        caller.who(),
        1,
        () -> rows.stream().mapToLong(row -> row.key().length() + row.value().length()).sum());
  }

  /// Whether all keys of a write are still in one shard. After a split they may be in two, unless
  /// they have the same tag.
  private boolean isOfOneShard(Command.Write write) {
    return write.operations().stream()
            .mapToInt(operation -> shardOf(Keyspace.userKey(operation.key())))
            .distinct()
            .count()
        == 1;
  }

  public Answer get(Keyspace keyspace, Bytes userKey, ReadLevel level, Caller caller)
      throws InterruptedException {
    Bytes key = keyspace.storageKey(userKey);
    access.requireRead(caller.who(), key);
    admit(caller);
    usage.charge(caller.who(), 1, userKey::length);
    Answer answer =
        read(
            () -> shardOf(userKey),
            new Query.Get(key),
            level,
            caller,
            (node, _, asked) -> others.get(node, keyspace, userKey, asked, caller.deadline()),
            ShardCalls::isPassing);
    if (answer instanceof Answer.Value(var _, var found) && found != null) {
      usage.charge(caller.who(), 0, found.value()::length);
    }
    return answer;
  }

  /// A page that is refused because the shard was split is not tried again: the scan has to go on
  /// in both halves.
  ///
  /// @param page its range is one of storage keys
  public Answer scan(int shard, Query.Scan page, ReadLevel level, Caller caller)
      throws InterruptedException {
    access.requireRead(caller.who(), page.range());
    admit(caller);
    return read(
        () -> shard,
        page,
        level,
        caller,
        (node, _, asked) -> others.scan(node, shard, page, asked, caller.deadline()),
        refusal -> isPassing(refusal) && refusal.reason() != Refusal.Reason.SHARD_SPLIT);
  }

  private interface RemoteRead {
    Answer from(String node, int shard, ReadLevel level) throws Forwarding.NoAnswer;
  }

  private Answer read(
      IntSupplier shardNow,
      Query query,
      ReadLevel level,
      Caller caller,
      RemoteRead remote,
      Predicate<Refusal> isPassing)
      throws InterruptedException {
    Answer last =
        untilLed(
            caller,
            () -> {
              int shard = shardNow.getAsInt();
              // A receipt says something about its own shard only: any other one must be fresh.
              ReadLevel asked =
                  level instanceof ReadLevel.Session(var receipt) && receipt.shard() != shard
                      ? new ReadLevel.Linearizable()
                      : level;
              Route route = routes.forRead(shard, caller.endsHere());
              Answer answer = read(route, shard, query, asked, caller, remote);
              if (caller.endsHere() || !mayLeaderKnow(answer)) {
                return answer;
              }
              Route toLeader = routes.forWrite(shard, false);
              return toLeader.equals(route)
                  ? answer
                  : read(toLeader, shard, query, asked, caller, remote);
            },
            answer -> answer instanceof Answer.Refused(var refusal) && isPassing.test(refusal));
    access.audit().read(caller.who(), query, last);
    return last;
  }

  /// A follower cannot answer when it is behind, when the time matters, or when it is damaged.
  private static boolean mayLeaderKnow(Answer answer) {
    return answer instanceof Answer.Refused(var refusal)
        && (refusal.reason() == Refusal.Reason.NOT_LEADER
            || refusal.reason() == Refusal.Reason.SHARD_UNAVAILABLE);
  }

  private Answer read(
      Route route, int shard, Query query, ReadLevel level, Caller caller, RemoteRead remote)
      throws InterruptedException {
    return switch (route) {
      case Route.Local(var replica) -> replica.read(query, level, caller.deadline());
      case Route.Remote(var node) -> {
        requireFirst(caller, node);
        yield readThere(node, shard, level, remote);
      }
      case Route.Refused(var refusal) -> new Answer.Refused(refusal);
    };
  }

  public interface Attempt<T> {
    T make() throws InterruptedException;
  }

  /// Waits out an election, or the end of a split, on the caller's behalf.
  private <T> T untilLed(Caller caller, Attempt<T> attempt, Predicate<T> isPassing)
      throws InterruptedException {
    long began = time.nanos();
    long timeout =
        caller.endsHere()
            ? 0
            : Math.min(
                ELECTION_MAX.toNanos(), caller.deadline().atNanos() - began - PAUSE.toNanos());
    for (long pause = PAUSE.toNanos(); ; pause = Math.min(2 * pause, PAUSE_MAX.toNanos())) {
      T answer = attempt.make();
      long left = timeout - (time.nanos() - began);
      if (!isPassing.test(answer) || left <= 0) {
        return answer;
      }
      time.pass(Duration.ofNanos(Math.min(pause, left)));
    }
  }

  /// Whether it will soon be otherwise.
  private static boolean isPassing(Refusal refusal) {
    return switch (refusal.reason()) {
      case NOT_LEADER, NO_LEADER, SHARD_SPLIT, CLOCKS_DIFFER -> true;
      case OVERLOADED, DISK_FULL, NOT_READY, SHARD_MOVED, SHARD_UNAVAILABLE, DEADLINE -> false;
    };
  }

  /// Two nodes that take each other for the leader would pass a request to and fro for ever.
  private static void requireFirst(Caller caller, String node) {
    if (caller.endsHere()) {
      throw new IllegalStateException("forwarded twice, to " + node);
    }
  }

  private Outcome writeHere(ShardReplica replica, Command.Write write, Deadline deadline)
      throws InterruptedException {
    Refusal noRoom = disk.refusal(self);
    return noRoom == null ? replica.write(write, deadline) : new Outcome.Refused(noRoom);
  }

  private Outcome writeThere(
      String node, int shard, Keyspace keyspace, Command.Write write, Deadline deadline) {
    try {
      Outcome outcome = others.write(node, keyspace, write, deadline);
      if (outcome instanceof Outcome.Refused(var refusal)) {
        learn(shard, node, refusal);
      }
      return outcome;
    } catch (Forwarding.NoAnswer e) {
      routes.couldNotAnswer(shard, node);
      return e.neverSent()
          ? new Outcome.Refused(unreachable(shard, node))
          : new Outcome.Indeterminate(
              "node %s passed the write on to node %s, which leads shard %d, and heard no answer (%s); it may be applied"
                  .formatted(self, node, shard, e.getMessage()));
    }
  }

  private Answer readThere(String node, int shard, ReadLevel level, RemoteRead remote) {
    try {
      Answer answer = remote.from(node, shard, level);
      if (answer instanceof Answer.Refused(var refusal)) {
        learn(shard, node, refusal);
      }
      return answer;
    } catch (Forwarding.NoAnswer _) {
      routes.couldNotAnswer(shard, node);
      return new Answer.Refused(unreachable(shard, node));
    }
  }

  /// Whom to ask next for the shard.
  void learn(int shard, String asked, Refusal refusal) {
    if (refusal.leader() != null) {
      routes.leaderIs(shard, refusal.leader());
      return;
    }
    switch (refusal.reason()) {
      case NOT_LEADER, NO_LEADER, NOT_READY, SHARD_MOVED, SHARD_UNAVAILABLE ->
          routes.couldNotAnswer(shard, asked);
      case OVERLOADED, DISK_FULL, SHARD_SPLIT, CLOCKS_DIFFER, DEADLINE -> {}
    }
  }

  Refusal unreachable(int shard, String node) {
    return Refusal.of(
        Refusal.Reason.NO_LEADER,
        "node %s, which should lead shard %d, does not answer node %s; the request was not carried out"
            .formatted(node, shard, self));
  }
}
