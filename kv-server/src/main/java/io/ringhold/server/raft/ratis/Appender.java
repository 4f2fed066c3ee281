package io.ringhold.server.raft.ratis;

import io.ringhold.server.raft.group.RaftVoters;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.ratis.grpc.server.GrpcLogAppender;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.util.AwaitForSignal;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;

/// The Ratis log appender that replicates to one follower, extended to resend unconfirmed entries.
///
/// When a connection breaks, Ratis 3.3.0 treats the entries in flight as sent. A follower that got
/// them, but whose answer was lost, confirms them with the next entry only. A new leader takes no
/// writes before its first entry is confirmed: so no next one would ever come, and the shard would
/// stand still although all its replicas are in touch.
public final class Appender extends GrpcLogAppender {
  /// Unconfirmed entries are resent after this long without a pending request. The delay allows for
  /// an answer that has arrived and is not counted yet.
  private static final long LOST_AFTER_NANOS = Duration.ofMillis(500).toNanos();

  /// The longest pause between two catch-up requests. By then a newer rate is known.
  private static final long PAUSE_NANOS_MAX = Duration.ofSeconds(2).toNanos();

  /// How often the appender rechecks entries withheld during a voter change, as no event wakes it.
  private static final long HELD_BACK_POLL_MS = 5;

  /// The longest that entries are held back, to batch them, for a follower the majority can spare.
  private static final long GATHER_NANOS_MAX = Duration.ofMillis(100).toNanos();

  /// How long after [#hurry] entries are sent without a batching delay. It is short, because the
  /// Java client's trial reads at followers, a few a second, would otherwise prevent all batching.
  private static final long HURRY_NANOS = Duration.ofMillis(50).toNanos();

  /// The Raft configuration when this leader was elected. The appender uses it until the leader's
  /// first entry commits, because that entry ends any voter change, even an uncommitted one.
  private final RaftConfiguration whenElected = getServer().getRaftConf();

  private final WakeupSignal wakeup = new WakeupSignal();
  private final LogProbeState probe = new LogProbeState();
  private final AtomicBoolean isRaisingTerm = new AtomicBoolean();
  private long waitingSince = System.nanoTime();
  private boolean hasOfferedSnapshot;
  private @Nullable Long heldBackSince;
  private boolean hasJustSent;
  private volatile boolean isCatchingUp;
  private volatile long nextRequestAtNanos = System.nanoTime();
  private volatile boolean isGathering;
  private volatile long hurriedAtNanos = System.nanoTime() - HURRY_NANOS;

  Appender(RaftServer.Division server, LeaderState leader, FollowerInfo follower) {
    super(server, leader, follower);
  }

  @Override
  public GrpcServicesImpl getServerRpc() {
    return Transport.ratisOwn(getServer());
  }

  @Override
  public AwaitForSignal getEventAwaitForSignal() {
    return wakeup;
  }

  /// Runs the appender and records a failure, so that the leader steps down. Ratis 3.3.0 does not
  /// replace a failed appender if its follower is joining or its leader is not ready. Otherwise it
  /// treats the follower as joining, and ignores its confirmations. Only a new term repairs that.
  @Override
  public void run() throws IOException {
    long term = getServer().getInfo().getCurrentTerm();
    try {
      super.run();
    } catch (Throwable e) {
      if (isRunning()) {
        Appenders.of(getServer()).failedIn(term);
      }
      throw e;
    }
  }

  /// Wakes the appender only if it has work. Ratis calls this five times for each entry.
  @Override
  public void notifyLogAppender() {
    if (isJoining() && isSilent()) {
      // This makes Ratis check whether to give the follower up. By itself 3.3.0 checks only when
      // the shard is idle, and meanwhile refuses handovers and other changes of the voters.
      getLeaderState().onFollowerSuccessAppendEntries(getFollower());
    }
    if (getHeartbeatWaitTimeMs() <= 0 || isJoining() || needsEntriesNow()) {
      wakeup.signal();
    }
  }

  private boolean isSilent() {
    return getFollower().getLastRpcResponseTime().elapsedTimeMs()
        > getServer().properties().maxRpcTimeoutMs();
  }

  private boolean needsEntriesNow() {
    try {
      return hasAppendEntries() && !(isGathering && canWait());
    } catch (IllegalStateException _) {
      return true; // the log is closed, which ends the loop
    }
  }

  /// Delays sending while the other voters commit without this follower, so that one request and
  /// one sync serve several entries. See ADR 31.
  private void gather() {
    isGathering = true;
    try {
      long endNanos = System.nanoTime() + GATHER_NANOS_MAX;
      while (canWait()) {
        long heartbeatNanos = TimeUnit.MILLISECONDS.toNanos(getHeartbeatWaitTimeMs());
        long nanos = Math.min(endNanos - System.nanoTime(), heartbeatNanos);
        if (nanos <= 0 || !wakeup.await(nanos, TimeUnit.NANOSECONDS)) {
          return;
        }
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } finally {
      isGathering = false;
    }
  }

  private boolean canWait() {
    RaftConfiguration conf = getServer().getRaftConf();
    long unsent = getRaftLog().getNextIndex() - getFollower().getNextIndex();
    if (unsent >= RaftSettings.ENTRIES_PER_SYNC_MAX
        || System.nanoTime() - hurriedAtNanos < HURRY_NANOS
        || isJoining()
        || !getServer().getInfo().isLeaderReady()
        || RaftVoters.isJoint(conf)) {
      return false;
    }
    List<FollowerProgress> others =
        all()
            .filter(other -> other != this && conf.getPeer(other.getFollowerId()) != null)
            .map(Appender::progress)
            .toList();
    return progress().isSpare(others, conf.getCurrentPeers().size());
  }

  private FollowerProgress progress() {
    return new FollowerProgress(
        getFollower().getMatchIndex(), getFollower().getLastRpcResponseTime());
  }

  /// Sends the commit index to a follower that lacks it, because reads wait for it there. Ratis
  /// would send it with the next entry or heartbeat, up to half a second later. Batching of entries
  /// for this follower then pauses for a while.
  void tell(long committed) {
    hurry();
    if (getFollower().getCommitIndex() < committed) {
      triggerHeartbeat();
    }
  }

  /// Sends at once the entries held back for batching, and suspends batching for [#HURRY_NANOS].
  void hurry() {
    hurriedAtNanos = System.nanoTime();
    if (isGathering) {
      wakeup.signal();
    }
  }

  /// Returns whether the term in a follower's reply deposes this leader. Ratis 3.3.0 ignores a
  /// joining follower's higher term, and is then refused for ever. So the leader adopts it here.
  @Override
  public boolean onFollowerTerm(long term) {
    if (!isJoining()) {
      return super.onFollowerTerm(term);
    }
    boolean isHigher = term > getServer().getInfo().getCurrentTerm();
    if (isHigher && isRunning() && isRaisingTerm.compareAndSet(false, true)) {
      Thread.startVirtualThread(() -> raiseTerm(term));
    }
    return isHigher;
  }

  private void raiseTerm(long term) {
    try {
      Transport.raiseTerm(getServer(), term);
    } catch (IOException _) {
      // The next refusal of the follower makes the next try.
      isRaisingTerm.set(false);
    }
  }

  @Override
  public CompletableFuture<LifeCycle.State> stopAsync() {
    Appenders.of(getServer()).remove(this);
    return super.stopAsync();
  }

  /// Stops this appender if its follower is neither a voter nor being added to the group.
  void stopIfRemoved() {
    if (!isJoining() && getServer().getRaftConf().getPeer(getFollowerId()) == null) {
      // Ratis drops this appender, and starts another one only for a voter.
      getLeaderState().restart(this);
    }
  }

  /// Whether to offer the follower a snapshot. It needs none if its state ends right before this
  /// leader's log, as when it comes late to a split-off shard. Ratis 3.3.0 would offer one for
  /// ever, although the follower answers that it needs none. Each such answer suppresses only one
  /// offer, because the follower may have advanced by the next time.
  @Override
  public boolean shouldInstallSnapshot(boolean hasSnapshot) {
    FollowerInfo follower = getFollower();
    boolean needsOnlyTheLog =
        hasOfferedSnapshot
            && follower.hasAttemptedToInstallSnapshot()
            && follower.getNextIndex() == follower.getSnapshotIndex() + 1
            && follower.getNextIndex() == getRaftLog().getStartIndex();
    hasOfferedSnapshot = !needsOnlyTheLog && super.shouldInstallSnapshot(hasSnapshot);
    return hasOfferedSnapshot;
  }

  /// Resets Ratis' error count while the search for a common entry advances. Ratis 3.3.0 counts
  /// each mismatch as an error. From ten errors on, which any outage causes, it sleeps a second
  /// after each, so the search would go back only one entry a second.
  @Override
  protected long getNextIndexForInconsistency(long requestFirstIndex, long replyNextIndex) {
    if (probe.noteMismatch(replyNextIndex, getFollower().getMatchIndex())) {
      getFollower().getErrorState().updateErrorCount(false); // resets the count
    }
    return super.getNextIndexForInconsistency(requestFirstIndex, replyNextIndex);
  }

  /// Whether no entries may be sent now: the follower's rate limit forbids it, or a request is
  /// pending during a catch-up or the search for a common entry. Refusals of more requests would
  /// restart that search. Catch-up requests have megabytes, so more would waste heap and bandwidth.
  private boolean mustWait() {
    boolean oneAtATime = isCatchingUp || probe.isActive(getFollower().getMatchIndex());
    return (oneAtATime && hasPendingDataRequests())
        || (isCatchingUp && nextRequestAtNanos - System.nanoTime() > 0)
        || bytesPerSecond() == 0;
  }

  private long bytesPerSecond() {
    return Appenders.of(getServer()).bytesPerSecond(getFollowerId());
  }

  @Override
  public boolean hasAppendEntries() {
    return !mustWait() && super.hasAppendEntries();
  }

  /// Builds the next request, or returns null if nothing may be sent; see [JointConsensusOrder].
  @Override
  public @Nullable AppendEntriesRequestProto newAppendEntriesRequest(long callId, boolean heartbeat)
      throws RaftLogIOException {
    boolean mustWait = mustWait();
    if (mustWait && getHeartbeatWaitTimeMs() > 0) {
      return null;
    }
    AppendEntriesRequestProto request =
        super.newAppendEntriesRequest(callId, heartbeat || mustWait);
    if (request == null || request.getEntriesCount() == 0) {
      return request;
    }
    RaftConfiguration newest = getServer().getRaftConf();
    for (LogEntryProto entry : request.getEntriesList()) {
      if (entry.hasConfigurationEntry() && entry.getIndex() > newest.getLogEntryIndex()) {
        return null; // Ratis shows a change a moment after it is in the log
      }
    }
    RaftConfiguration conf = getServer().getInfo().isLeaderReady() ? newest : whenElected;
    long next = request.getEntries(0).getIndex();
    long last = isOrdered(conf) ? lastToSend(conf, next) : Long.MAX_VALUE;
    if (last < next) {
      return null;
    }
    heldBackSince = null;
    hasJustSent = true;
    long unsent = getRaftLog().getNextIndex() - next - request.getEntriesCount();
    isCatchingUp = unsent >= RaftSettings.ENTRIES_PER_SYNC_MAX;
    if (isCatchingUp) {
      double seconds = (double) request.getSerializedSize() / Math.max(1, bytesPerSecond());
      nextRequestAtNanos = System.nanoTime() + Math.min(PAUSE_NANOS_MAX, (long) (seconds * 1e9));
    }
    return last - next >= request.getEntriesCount() - 1
        ? request
        : request.toBuilder()
            .clearEntries()
            .addAllEntries(request.getEntriesList().subList(0, (int) (last - next + 1)))
            .setLeaderCommit(Math.min(last, request.getLeaderCommit()))
            .build();
  }

  /// Whether [JointConsensusOrder] limits what this follower is sent: in joint consensus, or if its
  /// removal leaves one voter, as the follower must not get that entry before the leader syncs it.
  private boolean isOrdered(RaftConfiguration conf) {
    return RaftVoters.isJoint(conf)
        || (conf.getPeer(getFollowerId()) == null
            && conf.getCurrentPeers().size() == 1
            && !isJoining());
  }

  private long lastToSend(RaftConfiguration conf, long next) {
    long now = System.nanoTime();
    heldBackSince = Objects.requireNonNullElse(heldBackSince, now);
    Duration waited = Duration.ofNanos(now - heldBackSince);
    List<Set<String>> halves = RaftVoters.halves(conf);
    Map<String, Long> confirmed =
        all()
            .map(Appender::getFollower)
            .collect(
                Collectors.toMap(
                    follower -> follower.getId().toString(), FollowerInfo::getMatchIndex));
    return new JointConsensusOrder(
            halves.getLast(),
            halves.getFirst(),
            conf.getLogEntryIndex(),
            confirmed,
            getRaftLog().getFlushIndex())
        .lastFor(getFollowerId().toString(), next, waited);
  }

  @Override
  public long getWaitTimeMs() {
    if (getFollower().getNextIndex() >= getRaftLog().getNextIndex()) {
      heldBackSince = null; // it may have got the entries with a snapshot
    }
    if (hasJustSent) {
      hasJustSent = false;
      gather();
    }
    // This is read first, so that a pause that ends meanwhile does not wait for the next heartbeat.
    long pauseNanos = nextRequestAtNanos - System.nanoTime();
    long waitMs = heldBackSince == null ? super.getWaitTimeMs() : HELD_BACK_POLL_MS;
    return pauseNanos > 0
        ? Math.min(waitMs, TimeUnit.NANOSECONDS.toMillis(pauseNanos) + 1)
        : waitMs;
  }

  private Stream<Appender> all() {
    return Appenders.of(getServer()).all();
  }

  private boolean isJoining() {
    return getLeaderState().isFollowerBootstrapping(getFollower());
  }

  /// Whether to send a request. Called at least once per heartbeat, it also requeues lost entries.
  @Override
  public boolean shouldSendAppendEntries() {
    long now = System.nanoTime();
    long confirmed = Math.max(getFollower().getMatchIndex(), getRaftLog().getLastCommittedIndex());
    if (hasPendingDataRequests() || getFollower().getNextIndex() <= confirmed + 1) {
      waitingSince = now;
    } else if (now - waitingSince > LOST_AFTER_NANOS) {
      getFollower().decreaseNextIndex(confirmed + 1);
      waitingSince = now;
    }
    return super.shouldSendAppendEntries();
  }
}
