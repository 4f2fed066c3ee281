package io.ringhold.server.raft;

import io.ringhold.ring.Arc;
import io.ringhold.server.shard.Answer;
import io.ringhold.server.shard.Command;
import io.ringhold.server.shard.Outcome;
import io.ringhold.server.shard.Query;
import io.ringhold.server.shard.ReadLevel;
import io.ringhold.server.shard.Refusal;
import io.ringhold.server.shard.ShardMachine;
import io.ringhold.storage.Shard;
import io.ringhold.storage.StorageException;
import io.ringhold.storage.Versioned;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/// This node's replica of one shard: writes through the log, reads at the level asked for.
public final class Replica implements TermConfirmation.Leader, ShardReplica {
  /// A prompt follower this near can take over at once.
  static final long NEAR = 64;

  private final int shard;
  private final String node;
  private final String peerId;
  private final ShardGroup group;
  private final RaftGroupId groupId;
  private final Parts parts;
  private final AppliedIndex applied;
  private final RatisProposer proposer;
  private final LogDirectories logs;
  private final LeaderClock clock;
  private final TermConfirmation confirmation;
  private final Freshness freshness;
  private final CommandLane lane;
  private final RefusedWrites refusedWrites;
  private final long promptMs;
  private final ReentrantLock votersChange = new ReentrantLock();
  private volatile RaftServer.@Nullable Division division;

  /// Every request asks for them.
  private volatile @Nullable Voters voters;

  private record Voters(RaftConfiguration conf, List<Set<String>> halves) {}

  /// Of its group; only for who closes it, one thread at a time.
  private @Nullable CompletableFuture<Void> removal;

  /// What is this replica's alone.
  record Parts(
      LocalReplica.Incarnation incarnation,
      Shard store,
      ShardMachine machine,
      ShardStateMachine stateMachine,
      AppliedIndex applied,
      Digests digests) {}

  Replica(ReplicaAssembly common, ShardGroup group, Parts parts) {
    this.shard = group.shard();
    this.node = common.options().node();
    this.peerId = common.options().peerId();
    this.group = group;
    this.refusedWrites = new RefusedWrites(common.options().timing().handover());
    this.promptMs = common.options().timing().prompt().toMillis();
    this.groupId = RaftGroupId.valueOf(group.id());
    this.parts = parts;
    this.applied = parts.applied();
    this.logs = common.options().logs();
    this.clock =
        new LeaderClock(
            peerId,
            common.clocks(),
            () -> parts.store().applied().timestampMs(),
            new EntryStopwatch(System::nanoTime, parts.stateMachine()::appliedAtNanos),
            common.allowed());
    this.confirmation = common.confirmation();
    this.freshness = new Freshness(this, applied, confirmation, common.peers());
    this.proposer = new RatisProposer(shard, node, refusedWrites);
    this.lane = new CommandLane(shard, common.seams().proposers().apply(proposer), clock::stamp);
  }

  @Override
  public int shard() {
    return shard;
  }

  /// See [io.ringhold.server.shard.ShardMachine#arc].
  public Arc arc() {
    return parts.machine().arc();
  }

  /// See [io.ringhold.server.shard.ShardMachine#bytes].
  public OptionalLong bytes() {
    return parts.machine().bytes();
  }

  @Override
  public Outcome write(Command command, Deadline deadline) throws InterruptedException {
    if (awaitTime(deadline) instanceof Refusal refusal) {
      return new Outcome.Refused(refusal);
    }
    return parts.store().pressure() >= 1.0
        ? new Outcome.Refused(
            Refusal.of(
                Refusal.Reason.OVERLOADED,
                "shard %d flushes more slowly than it is written on node %s; not applied, try again later"
                    .formatted(shard, node)))
        : lane.submit(command, deadline);
  }

  /// Only a leader knows the time. Returns why this replica does not, or null.
  private @Nullable Refusal awaitTime(Deadline deadline) throws InterruptedException {
    return switch (standing()) {
      case Standing.NotLeading(var refusal) -> refusal;
      case Standing.Claim claim when !clock.await(claim, deadline) ->
          Refusal.of(
              Refusal.Reason.NO_LEADER,
              "node %s leads shard %d, but could not ask a majority of its voters for the time; nothing was done, try again"
                  .formatted(node, shard));
      case Standing.Claim _ -> null;
    };
  }

  @Override
  public Answer read(Query query, ReadLevel level, Deadline deadline) throws InterruptedException {
    Refusal refusal = freshness.await(level, deadline);
    if (refusal != null) {
      return new Answer.Refused(refusal);
    }
    Answer answer = answer(query);
    return level instanceof ReadLevel.Linearizable && answer.expiresAtMs() != Versioned.NEVER
        ? atThisTime(query, answer, deadline)
        : answer;
  }

  private Answer atThisTime(Query query, Answer logged, Deadline deadline)
      throws InterruptedException {
    if (awaitTime(deadline) instanceof Refusal refusal) {
      return new Answer.Refused(refusal);
    }
    MedianTime now = clock.now();
    Answer answer = now.earliestMs() < logged.expiresAtMs() ? logged : answerLater(query, deadline);
    // What is still there by the earliest time may have expired by the latest.
    return answer.expiresAtMs() < now.latestMs() - MedianTime.TOLERANCE_MS
        ? new Answer.Refused(parts.machine().clocksDiffer(now.doubtMs()))
        : answer;
  }

  /// A shard's time is that of its log and stands still while nobody writes: an entry that does
  /// nothing moves it on. Looking at the clock instead would show a value again after another
  /// leader, whose clock is ahead, had called it expired.
  private Answer answerLater(Query query, Deadline deadline) throws InterruptedException {
    return switch (write(Command.Write.NOTHING, deadline)) {
      case Outcome.Written _ -> answer(query);
      case Outcome.Refused(var refusal) -> new Answer.Refused(refusal);
      default -> new Answer.Refused(noLeader());
    };
  }

  private Answer answer(Query query) {
    try {
      return parts.machine().answer(query);
    } catch (StorageException e) {
      return new Answer.Refused(unreadable(e));
    }
  }

  /// A read index of this shard that a majority confirms after this call; for the followers.
  public CompletableFuture<Confirmation> confirmation() {
    return confirmation
        .ask(this)
        .thenApply(answer -> {
          if (answer instanceof Confirmation.Confirmed(var readIndex)) {
            parts.stateMachine().appenders().forEach(appender -> appender.tell(readIndex));
          }
          return answer;
        });
  }

  @Override
  public Standing standing() {
    try {
      RaftServer.Division division = division();
      DivisionInfo info = division.getInfo();
      if (!info.isLeader()) {
        String leader = leader();
        return new Standing.NotLeading(
            leader == null
                ? noLeader()
                : new Refusal(
                    Refusal.Reason.NOT_LEADER,
                    "node %s does not lead shard %d, node %s does".formatted(node, shard, leader),
                    leader));
      }
      long term = info.getCurrentTerm();
      if (!info.isLeaderReady()) {
        return new Standing.NotLeading(
            Refusal.of(
                Refusal.Reason.NO_LEADER,
                "node %s has just been elected for shard %d and is not ready yet"
                    .formatted(node, shard)));
      }
      return new Standing.Claim(
          term, division.getRaftLog().getLastCommittedIndex(), voters(division.getRaftConf()));
    } catch (IOException _) {
      return new Standing.NotLeading(unavailable());
    }
  }

  private List<Set<String>> voters(RaftConfiguration conf) {
    Voters known = voters;
    if (known == null || !known.conf().equals(conf)) {
      known = new Voters(conf, VotersOf.halves(conf));
      voters = known;
    }
    return known.halves();
  }

  /// Peer ids of those that vote, as far as this replica knows; none when it is closed.
  List<String> voters() {
    try {
      return VotersOf.peerIds(division().getRaftConf());
    } catch (IOException _) {
      return List.of();
    }
  }

  /// The group as its leader knows it, confirmed by a majority after this call began.
  GroupReport group(Deadline deadline) throws InterruptedException {
    if (confirmation.confirm(this, deadline) instanceof Confirmation.Denied(var refusal)) {
      return new GroupReport.Unconfirmed(refusal.message());
    }
    try {
      RaftServer.Division division = division();
      // In this order: a configuration that was not committed may be replaced by others' entries
      // when this node is deposed, and would look committed by their index.
      long committed = division.getRaftLog().getLastCommittedIndex();
      RaftConfiguration conf = division.getRaftConf();
      List<String> inReach =
          ReplicaReport.PeerProgress.of(division.getInfo()).stream()
              .filter(peer ->
                  peer.lastResponseMs() <= promptMs && committed - peer.matchIndex() <= NEAR)
              .map(ReplicaReport.PeerProgress::peerId)
              .toList();
      return new GroupReport.Confirmed(
          VotersOf.peerIds(conf),
          VotersOf.isJoint(conf) || conf.getLogEntryIndex() > committed,
          inReach,
          bytes());
    } catch (IOException e) {
      return new GroupReport.Unconfirmed(String.valueOf(e.getMessage()));
    }
  }

  /// Whether this replica takes itself for the leader.
  public boolean leads() {
    return standing() instanceof Standing.Claim;
  }

  @Override
  public boolean stillLeads(long term) {
    try {
      DivisionInfo info = division().getInfo();
      return info.isLeader() && info.getCurrentTerm() == term;
    } catch (IOException _) {
      return false;
    }
  }

  /// The newest Raft term that this replica has voted in or heard of. It says so to leaders that
  /// want proof that nobody has followed them: -1 when it is closed, or does not know yet.
  public long term() {
    try {
      return division().getInfo().getCurrentTerm();
    } catch (IOException _) {
      return -1;
    }
  }

  /// The node that leads the shard, as far as this replica knows.
  public @Nullable String leader() {
    String leader = leaderId();
    return leader == null ? null : ShardGroup.nodeOf(leader);
  }

  @Nullable String leaderId() {
    try {
      RaftPeerId leader = division().getInfo().getLeaderId();
      return leader == null ? null : leader.toString();
    } catch (IOException _) {
      return null;
    }
  }

  /// Whether another node leads, as far as this replica knows.
  boolean follows() {
    String leader = leaderId();
    return leader != null && !leader.equals(peerId);
  }

  String node() {
    return node;
  }

  String peerId() {
    return peerId;
  }

  /// The group has read its log, and how it voted. Ratis shows it to everybody long before, and
  /// says that its term is 0.
  void opened(RaftServer.Division group) {
    proposer.opened(group);
    division = group;
  }

  /// This replica's own Raft group, never that of one that was opened in its place. Does not block,
  /// as asking the server does while it opens any group.
  RaftServer.Division division() throws IOException {
    RaftServer.Division opened = division;
    if (opened == null || problem() != null) {
      throw new IOException(unavailable().message());
    }
    return opened;
  }

  ShardGroup group() {
    return group;
  }

  LocalReplica.Incarnation incarnation() {
    return parts.incarnation();
  }

  ShardStateMachine stateMachine() {
    return parts.stateMachine();
  }

  RaftGroupId groupId() {
    return groupId;
  }

  /// How the replica stands; asks nobody.
  public ReplicaReport report() {
    String problem = problem();
    RaftServer.Division division = problem == null ? this.division : null;
    return new ReplicaReport(
        shard,
        division == null
            ? ReplicaReport.Role.QUARANTINED
            : ReplicaReport.Role.of(division.getInfo()),
        division == null ? -1 : division.getInfo().getCurrentTerm(),
        leader(),
        division == null ? -1 : division.getRaftLog().getLastCommittedIndex(),
        applied.get(),
        lag(),
        parts.store().durable(),
        parts.store().lastSequence(),
        logs.bytes(groupId.getUuid()),
        parts.store().stats(),
        problem,
        division == null ? List.of() : VotersOf.peerIds(division.getRaftConf()),
        division == null ? List.of() : ReplicaReport.PeerProgress.of(division.getInfo()));
  }

  /// Held for as long as a change of the voters takes, up to a minute. Not the monitor: a replica
  /// can fail meanwhile, and whoever tells it so must not wait.
  ReentrantLock votersChange() {
    return votersChange;
  }

  /// Begun once: who closes its group again waits for the same.
  CompletableFuture<Void> removal(RaftGroups groups) {
    CompletableFuture<Void> begun = removal == null ? groups.beginRemoval(groupId) : removal;
    removal = begun;
    return begun;
  }

  RefusedWrites refusedWrites() {
    return refusedWrites;
  }

  public Digests.@Nullable Digest digest(long index, Deadline deadline)
      throws InterruptedException {
    return applied.await(index, deadline) ? parts.digests().await(index, deadline) : null;
  }

  public Shard store() {
    return parts.store();
  }

  /// Entries that the shard has committed, as far as this replica has heard, and that it has not
  /// applied; -1 when it is closed or just being opened.
  public long lag() {
    try {
      long committed =
          division().getCommitInfos().stream()
              .mapToLong(CommitInfoProto::getCommitIndex)
              .max()
              .orElse(0);
      return Math.max(0, committed - applied.get());
    } catch (IOException _) {
      return -1;
    }
  }

  public ShardMachine machine() {
    return parts.machine();
  }

  /// Waits until the state is as fresh as the level asks. Returns why that failed, or null.
  public @Nullable Refusal awaitFresh(ReadLevel level, Deadline deadline)
      throws InterruptedException {
    return freshness.await(level, deadline);
  }

  /// Waits until a condition on the state holds, or the deadline passes.
  public void awaitState(BooleanSupplier condition, Deadline deadline) throws InterruptedException {
    for (long seen = applied.get();
        !condition.getAsBoolean() && !deadline.isOver();
        seen = applied.get()) {
      applied.await(seen + 1, deadline);
    }
  }

  /// Reports that the store could not be read, which closes the replica.
  public Refusal unreadable(StorageException cause) {
    parts.stateMachine().unreadable(cause);
    return unavailable();
  }

  /// Only a log entry ends a lease, and an idle shard has none.
  public void endDueLeases() throws InterruptedException {
    long endMs = parts.machine().nextLeaseEndMs();
    Deadline deadline = Deadline.in(Duration.ofMillis(250));
    if (endMs != Long.MAX_VALUE && awaitTime(deadline) == null && clock.needsEntry(endMs)) {
      var _ = write(Command.Write.NOTHING, deadline); // the next round tries again
    }
  }

  public long appliedIndex() {
    return applied.get();
  }

  void requestFlush() {
    parts.stateMachine().requestFlush();
  }

  /// Why the replica has stopped for good; null while it serves, or is being opened.
  public @Nullable String problem() {
    return parts.incarnation().problem();
  }

  void close() {
    proposer.closed();
    lane.close();
  }

  /// While it is opened it knows no leader yet: whoever asks for that waits a moment, and is not
  /// refused.
  Refusal unavailable() {
    String why = problem();
    return why == null
        ? Refusal.of(
            Refusal.Reason.NO_LEADER,
            "the replica of shard %d on node %s is still being opened; other replicas may serve it"
                .formatted(shard, node))
        : Refusal.of(
            Refusal.Reason.SHARD_UNAVAILABLE,
            "the replica of shard %d on node %s is closed (%s); other replicas may serve it"
                .formatted(shard, node, why));
  }

  Refusal noLeader() {
    return Refusal.of(
        Refusal.Reason.NO_LEADER,
        "shard %d has no leader that node %s knows of; an election takes a few seconds if a majority of its replicas is up"
            .formatted(shard, node));
  }
}
