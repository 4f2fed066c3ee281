package io.ringhold.server.available;

import com.google.common.collect.Sets;
import io.ringhold.available.Actor;
import io.ringhold.available.Gossip;
import io.ringhold.available.QuorumCoordinator;
import io.ringhold.available.ReplicaTransport;
import io.ringhold.available.Reply;
import io.ringhold.available.Request;
import io.ringhold.available.Siblings;
import io.ringhold.bytes.Bytes;
import io.ringhold.server.cluster.AvailableLayout;
import io.ringhold.server.cluster.AvailablePlacement;
import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.cluster.Member;
import io.ringhold.server.disk.DiskGuard;
import io.ringhold.server.disk.DiskUse;
import io.ringhold.server.membership.ClusterView;
import io.ringhold.server.time.BatchingScope;
import io.ringhold.storage.io.FileSystem;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The single-threaded event loop of all AVAILABLE shards of this node. Each iteration runs the
/// queued tasks, syncs the disk once (group commit), and then sends the replies. A request whose
/// rows are not cached is answered in a later task, after other threads have read them.
final class AvailableEventLoop implements Executor, AutoCloseable {
  private static final Logger LOG = System.getLogger(AvailableEventLoop.class.getName());
  private static final long TICK_NANOS = Duration.ofMillis(Gossip.TICK_MS).toNanos();
  private static final int TICKS_PER_REPAIR = 4;
  private static final long TICKS_PER_RECLAIM = 3_000 / Gossip.TICK_MS;
  private static final int TASKS_PER_BATCH = 4_096;
  private static final long BYTES_PER_BATCH = 2 << 20;

  /// The most requests of one RPC whose rows are prefetched. With more, the last rows would evict
  /// the first from the block cache before they are used.
  static final int COLD_REQUESTS_MAX = 64;

  /// The bytes that each anti-entropy page counts against the bandwidth limit, on top of its size.
  private static final long PAGE_COST_BYTES = 16 << 10;

  /// The callbacks of a reply that waits for the next disk sync.
  private record Held(Runnable ifSynced, Runnable ifFailed) {}

  private final Member self;
  private final ClusterView view;
  private final DiskGuard guard;
  private final AvailableTransport transport;
  private final CoordinatorMemoryBudget budget;
  private final AvailableStorage storage;
  private final AvailableReplicas replicas;
  private final QuorumCoordinators coordinators = new QuorumCoordinators(ShardPeers::new);
  private final Gossip gossip;
  private final Map<String, PeerRequests> peerRequests = new HashMap<>();
  private final BlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();
  private final BlockingQueue<Runnable> submitted = new LinkedBlockingQueue<>();
  private final Deque<Held> held = new ArrayDeque<>();
  private final AtomicBoolean isReporting = new AtomicBoolean();
  private final Thread thread = Thread.ofPlatform().name("available").daemon().unstarted(this::run);
  private volatile AvailableNodeReport report = AvailableNodeReport.NONE;
  private volatile boolean hasStarted;
  private volatile boolean closed;
  private long ticks;
  private long nextPageAtNanos = System.nanoTime();
  private long keysPulled;

  AvailableEventLoop(
      Member self,
      FileSystem files,
      Path root,
      ClusterView view,
      DiskGuard guard,
      AvailableTransport transport,
      CoordinatorMemoryBudget budget)
      throws IOException {
    this.self = self;
    this.view = view;
    this.guard = guard;
    this.transport = transport;
    this.budget = budget;
    storage = new AvailableStorage(files, root, this, cause -> execute(() -> fail(cause)));
    replicas =
        new AvailableReplicas(
            self.storeId(), storage, ShardPeers::new, budget, new DiskAdmission(guard::admits));
    gossip =
        new Gossip(
            self.storeId(),
            bound -> ThreadLocalRandom.current().nextInt(bound),
            (store, message) -> requestsTo(store).tell(message));
  }

  void start() {
    thread.start();
  }

  /// Whether the loop has finished opening the replicas that were on the disk.
  boolean hasStarted() {
    return hasStarted;
  }

  AvailableNodeReport report() {
    return report;
  }

  /// Queues a task for the loop's thread. Any thread may call it.
  @Override
  public void execute(Runnable task) {
    tasks.add(task);
    if (!thread.equals(Thread.currentThread())) {
      LockSupport.unpark(thread);
    }
  }

  /// Queues a task when the caller's [BatchingScope] ends, or at once outside of one, so that the
  /// requests of one batch share disk syncs and RPCs.
  void submit(Runnable task) {
    submitted.add(task);
    BatchingScope.atEndOrNow(this::beginSubmitted);
  }

  private void beginSubmitted() {
    if (submitted.drainTo(tasks) > 0) {
      LockSupport.unpark(thread);
    }
  }

  /// Removes a task from the queue, unless it has begun. Any thread may call it.
  void cancel(Runnable task) {
    if (!submitted.remove(task)) {
      tasks.remove(task);
    }
  }

  private void run() {
    try (storage) {
      for (long tickAt = System.nanoTime(); !closed; hasStarted = true) {
        if (tasks.isEmpty() && held.isEmpty() && storage.unsyncedBytes() == 0) {
          LockSupport.parkNanos(tickAt - System.nanoTime());
        }
        // The task is taken first, so that it sees the cluster document that its sender saw.
        Runnable first = tasks.poll();
        attempt(this::follow);
        if (System.nanoTime() - tickAt >= 0) {
          tickAt = System.nanoTime() + TICK_NANOS;
          BatchingScope.of(() -> attempt(this::tick));
        }
        runBatch(first);
      }
    }
  }

  private void follow() {
    if (view.kept() instanceof ClusterState kept) {
      replicas.follow(kept);
    }
  }

  private void runTasks(@Nullable Runnable first) {
    int done = 0;
    for (Runnable task = first; task != null; ) {
      attempt(task);
      task =
          ++done < TASKS_PER_BATCH && storage.unsyncedBytes() < BYTES_PER_BATCH
              ? tasks.poll()
              : null;
    }
  }

  private void runBatch(@Nullable Runnable first) {
    // Requests to other nodes leave when a scope ends, so they do not wait for the sync.
    BatchingScope.of(() -> runTasks(first));
    attempt(storage::sync);
    List<Held> synced = List.copyOf(held);
    held.clear();
    BatchingScope.of(() -> synced.forEach(one -> attempt(one.ifSynced())));
  }

  private void attempt(Runnable task) {
    try {
      task.run();
    } catch (RuntimeException e) {
      fail(e);
    }
  }

  private void fail(RuntimeException cause) {
    held.forEach(one -> execute(one.ifFailed()));
    held.clear();
    try {
      replicas.failed(cause);
    } catch (UncheckedIOException e) {
      LOG.log(Level.ERROR, "the damage cannot be written down, and will be found again: {0}", e);
    }
  }

  /// Runs `ifSynced` once all writes so far are synced, or `ifFailed` on an error; never inline.
  private void afterSync(Runnable ifSynced, Runnable ifFailed) {
    if (storage.unsyncedBytes() == 0) {
      execute(ifSynced);
    } else {
      held.add(new Held(ifSynced, ifFailed));
    }
  }

  private void tick() {
    ClusterState state = view.state();
    List<String> members =
        AvailablePlacement.where(state, _ -> true).isEmpty()
            ? List.of()
            : state.belonging().map(Member::storeId).toList();
    gossip.setMembers(members);
    gossip.tick();
    replicas.sweep();
    if (++ticks % TICKS_PER_REPAIR == 0) {
      coordinators.handOff(state, System.currentTimeMillis());
      replicas.runAntiEntropy(store -> gossip.state(store) == Gossip.State.DOWN);
      tellMetaGroup();
    }
    if (ticks % TICKS_PER_RECLAIM == 0 && storage.isOpen()) {
      storage.reclaimIf(!guard.admits(DiskUse.GROWS));
    }
    report =
        new AvailableNodeReport(
            members.stream().collect(Collectors.toMap(store -> store, gossip::state)),
            replicas.report(),
            storage.storedBytes(),
            coordinators.hintBytes(),
            coordinators.hintsDropped(),
            coordinators.repairs(),
            keysPulled);
  }

  private void tellMetaGroup() {
    List<AvailablePlacement.Settled> settled = replicas.settled();
    long lostThrough = storage.lostThrough();
    Runnable tell =
        () -> {
          if (isReporting.compareAndSet(false, true)) {
            try {
              transport.report(lostThrough, settled);
            } finally {
              isReporting.set(false);
            }
          }
        };
    if (!settled.isEmpty() || replicas.hasLost()) {
      afterSync(() -> Thread.startVirtualThread(tell), () -> {});
    }
  }

  QuorumCoordinator coordinator(ShardId id, AvailableLayout available) {
    return coordinators.of(id, available);
  }

  /// Hands `messages` to the gossip, runs another node's requests in order, and completes `answer`
  /// with their replies after the disk sync. It stops when the replies reach 2 MiB or
  /// [#COLD_REQUESTS_MAX] requests have needed the disk. The other node sends the rest again.
  void serve(
      List<AvailableShardRequest> requests,
      List<Gossip.Message> messages,
      CompletableFuture<List<Reply>> answer) {
    messages.forEach(gossip::receive);
    Set<AvailableShardRequest> waiting = Sets.newIdentityHashSet();
    Set<AvailableShardRequest> refused = Sets.newIdentityHashSet();
    List<AvailableShardRequest> taken = new ArrayList<>();
    while (taken.size() < requests.size() && waiting.size() < COLD_REQUESTS_MAX) {
      AvailableShardRequest call = requests.get(taken.size());
      taken.add(call);
      Consumer<Boolean> prefetched =
          isRead -> {
            if (!isRead) {
              refused.add(call);
            }
            if (waiting.remove(call) && waiting.isEmpty()) {
              serveNow(taken, refused, answer);
            }
          };
      if (prefetch(call, prefetched)) {
        waiting.add(call);
      }
    }
    if (waiting.isEmpty()) {
      serveNow(taken, refused, answer);
    }
  }

  private boolean prefetch(AvailableShardRequest call, Consumer<Boolean> then) {
    return replicas.prefetch(call.shard(), rows -> rows.prefetchOf(call.request()), then);
  }

  /// Does [#serve]'s work once the rows are cached. Requests in `refused`, for which the disk was
  /// too busy, are not run and get `Unknown`.
  private void serveNow(
      List<AvailableShardRequest> requests,
      Set<AvailableShardRequest> refused,
      CompletableFuture<List<Reply>> answer) {
    List<Reply> replies = new ArrayList<>();
    for (long bytes = 0; replies.size() < requests.size() && bytes < BYTES_PER_BATCH; ) {
      AvailableShardRequest call = requests.get(replies.size());
      replies.add(refused.contains(call) ? new Reply.Unknown() : answer(call));
      bytes += replies.getLast().bytes();
    }
    Runnable unknown =
        () -> answer.complete(Collections.nCopies(requests.size(), new Reply.Unknown()));
    // A failure halfway has dropped the writes of the first half.
    afterSync(storage.isOpen() ? () -> answer.complete(replies) : unknown, unknown);
  }

  private Reply answer(AvailableShardRequest call) {

    try {
      return replicas.answer(call);
    } catch (RuntimeException e) {
      fail(e);
      return new Reply.Unknown();
    }
  }

  private PeerRequests requestsTo(String storeId) {
    return peerRequests.computeIfAbsent(storeId, _ -> new PeerRequests(storeId, transport, this));
  }

  /// Asks a peer for an anti-entropy page, after a delay that keeps to the bandwidth limit of shard
  /// moves. `then` gets the reply, once the local rows of its keys have been prefetched.
  private void askForPage(PeerRequests peer, AvailableShardRequest call, Consumer<Reply> then) {
    Consumer<Reply> counted =
        reply -> {
          var _ = charge(reply.bytes());
          keysPulled += reply instanceof Reply.Page page ? page.keys().size() : 0;
          if (!(reply instanceof Reply.Page page
              && replicas.prefetch(
                  call.shard(),
                  rows -> rows.prefetchOf(page.keys().keySet()),
                  _ -> then.accept(reply)))) {
            then.accept(reply);
          }
        };
    CompletableFuture.delayedExecutor(charge(PAGE_COST_BYTES), TimeUnit.NANOSECONDS, this)
        .execute(() -> peer.ask(call, 0, counted));
  }

  /// Books bytes against the bandwidth limit; returns the nanoseconds until earlier bytes are paid.
  private long charge(long bytes) {
    long bytesPerSecond = view.state().moves().bytesPerSecond();
    long now = System.nanoTime();
    long wait = Math.max(0, nextPageAtNanos - now);
    nextPageAtNanos =
        now + wait + (bytesPerSecond == 0 ? 0 : bytes * 1_000_000_000 / bytesPerSecond);
    return wait;
  }

  private final class ShardPeers implements ReplicaTransport {
    private final ShardId shard;

    ShardPeers(ShardId shard) {
      this.shard = shard;
    }

    @Override
    public void ask(Actor replica, long epoch, Request request, Consumer<Reply> then) {
      var call = new AvailableShardRequest(shard, epoch, request);
      if (!replica.store().equals(self.storeId())) {
        PeerRequests peer = requestsTo(replica.store());
        switch (request) {
          case Request.GetPage _ -> askForPage(peer, call, then);
          case Request.GetRange _, Request.GetChanges _, Request.GetKeys _ ->
              peer.ask(call, CoordinatorMemoryBudget.PAGE_BYTES, then);
          case Request.Get(var key) -> peer.ask(call, budget.sizesIn(shard).of(key), then);
          case Request.GetDigest(var key) -> peer.ask(call, budget.sizesIn(shard).of(key), then);
          case Request.Reserve _ -> peer.ask(call, budget.sizesIn(shard).largest(), then);
          default -> peer.ask(call, 0, then);
        }
        return;
      }
      if (!prefetch(call, isRead -> deliver(isRead ? answer(call) : new Reply.Unknown(), then))) {
        deliver(answer(call), then);
      }
    }

    private void deliver(Reply reply, Consumer<Reply> then) {
      if (reply instanceof Reply.Ticket) {
        execute(() -> then.accept(reply)); // it says nothing about the disk
      } else {
        afterSync(() -> then.accept(reply), () -> then.accept(new Reply.Unknown()));
      }
    }

    @Override
    public boolean hasRoomFor(Bytes key, Siblings fetched) {
      return replicas.takes(shard, key, fetched);
    }

    @Override
    public boolean seemsDown(Actor replica) {
      return gossip.state(replica.store()) == Gossip.State.DOWN;
    }

    @Override
    public List<Actor> nearestFirst(List<Actor> replicas) {
      List<Actor> order = new ArrayList<>(replicas);
      Collections.rotate(order, shard.shard());
      order.sort(
          Comparator.<Actor, Boolean>comparing(actor -> !actor.store().equals(self.storeId()))
              .thenComparing(actor -> gossip.state(actor.store())));
      return order;
    }
  }

  /// Stops the loop. An interrupt is not used, because it would close the files during a write.
  @Override
  public void close() {
    closed = true;
    execute(() -> {});
    try {
      thread.join(TimeUnit.SECONDS.toMillis(10));
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
