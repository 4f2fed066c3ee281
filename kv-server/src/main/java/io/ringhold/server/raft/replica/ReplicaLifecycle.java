package io.ringhold.server.raft.replica;

import com.google.common.base.Throwables;
import io.ringhold.bytes.Bytes;
import io.ringhold.server.failure.Causes;
import io.ringhold.server.raft.group.ShardGroup;
import io.ringhold.server.raft.ratis.RaftGroups;
import io.ringhold.server.raft.replica.ReplicaTransitions.Event;
import io.ringhold.server.raft.replica.ReplicaTransitions.Next;
import io.ringhold.server.raft.replica.ReplicaTransitions.Work;
import io.ringhold.server.shard.Command;
import io.ringhold.server.time.Deadline;
import io.ringhold.storage.Shard;
import io.ringhold.storage.StorageException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.channels.ClosedByInterruptException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;

/// Runs the lifecycle of this node's replica of one shard: it copies, opens, closes, reopens and
/// deletes it. Each opening creates a new [Replica], which serves the requests.
///
/// Any thread may read the state without a lock, and report an event; only [#tell] changes the
/// state. The work that [ReplicaTransitions] asks for is slow, and runs on one thread at a time.
/// Otherwise a thread that closes a replica could move the log while another opens the next one.
public final class ReplicaLifecycle {
  private static final Logger LOG = System.getLogger(ReplicaLifecycle.class.getName());

  /// Puts a newer state in the place of a closed replica's own.
  interface Installation {
    void run() throws IOException;
  }

  private final int shard;
  private final ReplicaLifecycleTasks tasks;
  private final Executor aside;
  private volatile ShardGroup group;
  private volatile ReplicaState state = new ReplicaState.Absent(0);
  private volatile @Nullable Replica replica;
  private volatile boolean isStarting;

  /// The next step to run, such as opening. This object's lock guards it and the fields below.
  private @Nullable Work due;

  private @Nullable Thread copying;
  private @Nullable Long failedAtNanos;

  /// @param aside runs slow work in the background, so that reporting a failure does not block
  public ReplicaLifecycle(ShardGroup group, ReplicaLifecycleTasks tasks, Executor aside) {
    this.shard = group.shard();
    this.tasks = tasks;
    this.aside = aside;
    this.group = group;
  }

  public ReplicaState state() {
    return state;
  }

  /// Returns the replica, or null while there is none or its store is not open yet.
  public @Nullable Replica replica() {
    return replica;
  }

  /// Applies an event to the state and sets the next step to run. Returns false if the state stays.
  private synchronized boolean tell(Event event) {
    ReplicaState before = state;
    Next next = ReplicaTransitions.after(before, event);
    state = next.state();
    if (next.work() != null) {
      due = next.work();
    }
    Replica now = replica;
    if (now != null && now.problem() != null) {
      now.close();
    }
    notifyAll();
    return !next.state().equals(before);
  }

  private synchronized boolean tell(Event event, ShardGroup next) {
    if (!tell(event)) {
      return false;
    }
    group = next;
    return true;
  }

  private synchronized @Nullable Work take() {
    Work taken = due;
    due = null;
    return taken;
  }

  /// Runs the pending step, such as opening or closing. Returns why it has failed, or null.
  private @Nullable String doNext() {
    Work what = take();
    Event end = what == null ? null : perform(what);
    if (end != null) {
      var _ = tell(end);
    }
    if (!(end instanceof Event.Broke(_, var why, _))) {
      return null;
    }
    if (state.quarantine() != null) {
      LOG.log(
          Level.ERROR,
          "shard={0} not served by this node, its data was left as it is: {1}",
          shard,
          why);
    }
    return why;
  }

  private void doAll() {
    while (isDue()) {
      var _ = doNext();
    }
  }

  private synchronized boolean isDue() {
    return due != null;
  }

  /// Runs the pending steps in the background, because a close may wait for the caller's thread.
  private void doAllInBackground() {
    if (isDue()) {
      try {
        aside.execute(this::doAll);
      } catch (RejectedExecutionException _) {
        // The node stops, and closes all groups.
      }
    }
  }

  /// Runs one step, such as opening or closing. Returns the event that reports its end, or null.
  private @Nullable Event perform(Work what) {
    try {
      switch (what) {
        case OPEN -> {
          replica = null;
          tasks.open(group, new Incarnation(state.incarnation()), begun -> replica = begun);
        }
        case CLOSE -> {
          Replica closing = replica;
          if (closing != null) {
            tasks.close(closing);
          }
        }
        case AWAIT_ROOM -> {
          return awaitRoom();
        }
        case PAUSE -> {
          return pause();
        }
        case REWRITE_LOG -> tasks.rewriteLog(group);
        case INSTALL -> Objects.requireNonNull(replica).incarnation().newer.run();
        case DELETE -> {
          replica = null;
          tasks.delete(group);
        }
      }
      return new Event.Done(what);
    } catch (RaftGroups.NotClosed e) {
      return new Event.Broke(Work.CLOSE, Causes.message(e), false);
    } catch (IOException | RuntimeException e) {
      if (what == Work.OPEN && isInterrupt(e)) {
        LOG.log(Level.INFO, "shard={0} stopped while it was opened", shard);
        Thread.currentThread().interrupt();
        return new Event.Stopped();
      }
      return new Event.Broke(what, Causes.message(e), isDamage(e));
    }
  }

  private static boolean isInterrupt(Throwable failure) {
    return Throwables.getCausalChain(failure).stream()
        .anyMatch(cause ->
            cause instanceof InterruptedException
                || cause instanceof InterruptedIOException
                || cause instanceof ClosedByInterruptException);
  }

  private @Nullable Event awaitRoom() {
    int waiting = state.incarnation();
    try {
      while (state instanceof ReplicaState.Failed && !tasks.hasRoom()) {
        Thread.sleep(tasks.timing().replicaPeriod());
      }
      return new Event.Room(waiting);
    } catch (IOException e) {
      LOG.log(Level.WARNING, "shard={0} {1}", shard, Causes.message(e));
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    return null;
  }

  /// Waits before a damaged replica is reopened, or until its state changes. Null if interrupted.
  private synchronized @Nullable Event pause() {
    int waiting = state.incarnation();
    Deadline end = Deadline.in(tasks.timing().repairPeriod());
    try {
      while (!end.isOver() && state instanceof ReplicaState.Damaged) {
        TimeUnit.NANOSECONDS.timedWait(this, end.remainingNanos());
      }
      return new Event.Retry(waiting);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return null;
    }
  }

  /// Opens the shard's store and joins its group. A shard that cannot be opened is quarantined; the
  /// others are served. Does nothing when the thread was interrupted: the node is about to stop.
  public void open(ShardGroup held) {
    if (tell(new Event.Open(), held)) {
      var _ = doNext();
      doAllInBackground();
    }
  }

  /// Does the work of [#open] on `threads`, when the node starts. The state changes at once, so
  /// that the replica does not look absent while it waits for a thread.
  public Future<?> start(ShardGroup held, Executor threads) {
    isStarting = true;
    var _ = tell(new Event.Open(), held);
    return CompletableFuture.runAsync(
        () -> {
          var _ = doNext();
          isStarting = false;
          doAllInBackground();
        },
        threads);
  }

  /// Whether the node's startup has not yet finished its attempt to open this replica.
  public boolean isStarting() {
    return isStarting;
  }

  /// Returns the replica, or null while the node's startup opens it, so that requests go elsewhere.
  public @Nullable Replica startedReplica() {
    return isStarting ? null : replica;
  }

  /// Creates a replica of a shard that this node does not hold, and otherwise does nothing. It
  /// fetches and installs the state of another node, and opens the group without peers, so that it
  /// neither votes nor stands for election before the leader has added it. It blocks. An interrupt
  /// ends it, and keeps the fetched files for the next try. At the next start, [#open] opens the
  /// replica, again without peers.
  ///
  /// @param joined the shard's group, without members
  /// @param source returns the node that leads the shard. If it returns null, nothing is done
  public void copy(ShardGroup joined, Supplier<@Nullable String> source)
      throws IOException, InterruptedException {
    if (!joined.members().isEmpty()) {
      throw new IllegalArgumentException("a copy knows no members: " + joined);
    }
    synchronized (this) {
      if (!tell(new Event.Copy(), joined)) {
        return;
      }
      copying = Thread.currentThread();
    }
    boolean fetched = false;
    try {
      String from = source.get();
      if (from != null) {
        tasks.fetch(joined, from, (done, total) -> tell(new Event.Copied(done, total)));
        fetched = true;
      }
    } finally {
      var _ = tell(fetched ? new Event.Fetched() : new Event.Stopped());
    }
    String problem = doNext();
    doAllInBackground();
    if (state instanceof ReplicaState.Absent) {
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
      if (problem != null) {
        throw new IOException(problem);
      }
    }
  }

  /// Creates this replica from its parent shard's store, and opens it in the background. Does
  /// nothing if the replica exists or has existed, because a restart replays the split's log entry.
  void splitOff(Command.Split split, long term, Shard store, Bytes attachment) throws IOException {
    if (tasks.hasVotes(group)) {
      return;
    }
    synchronized (this) {
      if (!(state instanceof ReplicaState.Absent) || !tell(new Event.Copy())) {
        return;
      }
      copying = null;
    }
    boolean made = false;
    try {
      tasks.splitOff(split, term, store, attachment);
      made = true;
    } finally {
      var _ = tell(made ? new Event.Fetched() : new Event.Stopped());
    }
    // This runs in the background, as the parent's group may be closing, which would block Ratis.
    doAllInBackground();
  }

  synchronized void stopCopying() {
    if (state instanceof ReplicaState.Copying && copying != null) {
      copying.interrupt();
    }
  }

  /// Deletes the files of an unfinished copy. It holds the lock, so that no copy and no split
  /// begins in the same directory meanwhile.
  public synchronized void dropPartialCopy() throws IOException {
    if (state instanceof ReplicaState.Absent && !tasks.isOnDisk(group)) {
      tasks.transfers().dropStaging(shard);
    }
  }

  /// Marks the replica as being dropped, so that it is not made a voter. [#drop] does the rest.
  public void giveUp() {
    var _ = tell(new Event.Drop());
  }

  /// Closes the replica's group and deletes its tables and its log. Its term and vote stay for
  /// ever, so that this disk cannot vote twice in one term if it rejoins. Repeat the call if it
  /// fails.
  ///
  /// The replica must no longer be a voter. A voter with an emptied log has acknowledged entries
  /// that it no longer has, and could help to elect a leader that lacks them. So a damaged replica
  /// is first removed from the voters, then dropped, and then copied and added again if it is
  /// needed.
  public void drop() throws IOException {
    giveUp();
    doAll();
    awaitDropped();
  }

  /// Waits until the replica is deleted, possibly by another thread. Throws if the deletion fails.
  private synchronized void awaitDropped() throws IOException {
    try {
      while (state instanceof ReplicaState.Dropping) {
        wait();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while the replica was dropped", e);
    }
    if (state instanceof ReplicaState.Damaged(_, var problem)) {
      throw new IOException(problem);
    }
  }

  private synchronized boolean fails(int incarnation, String problem, boolean damage) {
    long now = System.nanoTime();
    Duration sinceLast =
        Duration.ofNanos(failedAtNanos == null ? Long.MAX_VALUE : now - failedAtNanos);
    boolean heeded = tell(new Event.Fails(incarnation, problem, damage, sinceLast));
    if (heeded && !damage) {
      failedAtNanos = now;
    }
    return heeded;
  }

  private static boolean isDamage(Throwable failure) {
    return Throwables.getCausalChain(failure).stream()
        .anyMatch(StorageException.Corruption.class::isInstance);
  }

  /// One opening of the replica. Events reported through it are ignored after the next opening.
  public final class Incarnation {
    private final int number;
    private volatile Installation newer = () -> {};

    private Incarnation(int number) {
      this.number = number;
    }

    /// Returns why the [Replica] of this opening is closed for good, or null if it is not.
    @Nullable String problem() {
      return state.problemOf(number);
    }

    /// Reports that the replica's log or store has failed, which closes the replica.
    public void failed(Throwable cause) {
      String problem = "failed: " + Causes.message(cause);
      if (fails(number, problem, isDamage(cause))) {
        LOG.log(
            Level.ERROR,
            "shard={0} replica closed after a failure; what was acknowledged is on the other"
                + " replicas: {1}",
            shard,
            problem);
        doAllInBackground();
      }
    }

    /// Closes the replica for good as damaged, so that it is deleted once it is no longer a voter.
    public void quarantine(String problem) {
      if (fails(number, problem, true)) {
        doAllInBackground();
      }
    }

    /// Reopens a non-voting replica whose group Ratis has closed; see [ReplicaSupervisor].
    public void hasNoVote() {
      if (tell(new Event.Voteless(number))) {
        LOG.log(Level.INFO, "shard={0} replica opened again: it has no vote in its shard", shard);
        doAllInBackground();
      }
    }

    /// Calls [ReplicaCatchUp#catchUp], as the leader's log begins too late for this replica. Ratis
    /// waits on `answer` for the snapshot's installation; a closed replica fails it at once.
    void behind(String leader, long firstIndex, CompletableFuture<TermIndex> answer) {
      Replica behind = replica;
      if (behind == null || problem() != null) {
        answer.completeExceptionally(new IOException("the replica is closed"));
      } else {
        tasks.transfers().catchUps().catchUp(behind, leader, firstIndex, answer);
      }
    }

    /// Starts to install a restore's tables, because the replica has reached their log entry.
    void halted() {
      if (replica instanceof Replica halted) {
        tasks.transfers().catchUps().resume(halted);
      }
    }

    boolean isOpen() {
      return state instanceof ReplicaState.Open(var open) && open == number;
    }

    /// Closes the replica, installs a newer state and reopens it, unless it is dropped meanwhile.
    void install(Installation installation) throws IOException {
      newer = installation;
      if (!tell(new Event.Outdated(number))) {
        throw new IOException("the replica has failed");
      }
      doAll();
      if (state instanceof ReplicaState.Stuck(_, var problem)) {
        throw new IOException(problem);
      }
    }
  }
}
