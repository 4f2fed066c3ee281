package io.ringhold.server.edge.history;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.ringhold.api.admin.v1.HistoryPage;
import io.ringhold.api.admin.v1.ReadHistoryRequest;
import io.ringhold.api.admin.v1.ShardArc;
import io.ringhold.ring.Arc;
import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.cluster.Member;
import io.ringhold.server.node.NodeHolder;
import io.ringhold.server.node.ServingNode;
import io.ringhold.server.raft.replica.Replica;
import io.ringhold.server.routing.BuildTooOld;
import io.ringhold.server.routing.LeaderCall;
import io.ringhold.server.shard.Command;
import io.ringhold.server.shard.History;
import io.ringhold.server.shard.ReadLevel;
import io.ringhold.server.shard.Refusal;
import io.ringhold.server.time.Deadline;
import io.ringhold.server.wire.Errors;
import io.ringhold.server.wire.Responses;
import io.ringhold.storage.Snapshot;
import io.ringhold.storage.StorageException;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/// Reads the histories of shards on their leaders, and keeps them recording.
@Singleton
public class Histories {
  private static final Duration WAIT = Duration.ofMillis(500);
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  /// A leader that is cut off must not report that nothing changes.
  private static final ReadLevel RECENT = new ReadLevel.Bounded(Duration.ofSeconds(1));

  private final NodeHolder nodes;
  private final long ageMsMax;
  private final long bytesMax;
  private final Map<Feed.Source, Feed> feeds = new ConcurrentHashMap<>();
  private final AtomicLong archivedAtMs = new AtomicLong();
  private final Counter gone;
  final Counter sent;
  final Counter stalled;
  final Set<Watcher> waiting = ConcurrentHashMap.newKeySet();

  Histories(
      NodeHolder nodes,
      MeterRegistry registry,
      @ConfigProperty(name = "ringhold.history-minutes") int minutes,
      @ConfigProperty(name = "ringhold.history-mib") int mib) {
    this.nodes = nodes;
    ageMsMax = Duration.ofMinutes(Math.max(1, minutes)).toMillis();
    bytesMax = Math.max(1L, mib) << 20;
    gone =
        Counter.builder("ringhold.history.gone")
            .description("Reads of a history that the shard no longer had.")
            .register(registry);
    sent =
        Counter.builder("ringhold.watch.changes")
            .description("Changes that were sent to watchers.")
            .register(registry);
    stalled =
        Counter.builder("ringhold.watch.stalled")
            .description("gRPC watches that the node ended because the client stopped reading.")
            .register(registry);
    Gauge.builder("ringhold.watchers", waiting::size)
        .description("Watchers that wait for changes.")
        .register(registry);
    Gauge.builder("ringhold.backup.archived.timestamp", () -> archivedAtMs.get() / 1e3)
        .baseUnit("seconds")
        .description("kv backup follow has stored all changes before this time.")
        .register(registry);
  }

  Feed feed(Feed.Source source) {
    return feeds.computeIfAbsent(source, _ -> Feed.start(source, this, () -> feeds.remove(source)));
  }

  public HistoryPage read(ReadHistoryRequest request, boolean endsHere)
      throws InterruptedException {
    ServingNode node = nodes.serving();
    ClusterState state = node.view().state();
    BuildTooOld.check(state);
    if (request.getArc().getShard() < 0) {
      throw Errors.verbRefused("UNKNOWN_SHARD", "the meta group has no history");
    }
    archivedAtMs.accumulateAndGet(request.getArchivedAtMs(), Math::max);
    Deadline deadline = Deadline.in(TIMEOUT);
    return LeaderCall.make(
        node.calls(),
        request.getArc().getShard(),
        endsHere,
        replica -> readHere(replica, request, deadline),
        leader ->
            node.peers()
                .admin(state.node(leader).map(Member::storeId).orElse(leader), deadline)
                .readHistory(request));
  }

  private HistoryPage readHere(Replica replica, ReadHistoryRequest request, Deadline deadline)
      throws InterruptedException {
    keepRecording(replica, request, deadline);
    if (request.getWait()) {
      replica.awaitState(
          () -> replica.store().lastSequence() > request.getAfterVersion(), Deadline.in(WAIT));
    }
    if (replica.awaitFresh(
            request.hasAfterVersion() ? RECENT : new ReadLevel.Linearizable(), deadline)
        instanceof Refusal refusal) {
      throw Errors.refused(refusal);
    }
    try (Snapshot snapshot = replica.store().snapshot()) {
      return page(replica, snapshot, request);
    } catch (StorageException e) {
      throw Errors.refused(replica.unreadable(e));
    }
  }

  private void keepRecording(Replica replica, ReadHistoryRequest request, Deadline deadline)
      throws InterruptedException {
    long forMs = request.getRecordMs() <= 0 ? ageMsMax : Math.min(ageMsMax, request.getRecordMs());
    long neededMs =
        Math.max(nodes.serving().nowMs(), replica.store().applied().timestampMs()) + forMs;
    Command.KeepHistory asked = replica.machine().history().asked();
    if (request.getAdvanceTime()
        || (request.getOldValues() ? asked.oldValuesUntilMs() : asked.untilMs()) < neededMs) {
      long untilMs = neededMs + forMs / 10; // so that most reads write nothing
      var _ =
          Responses.written(
              replica.write(
                  new Command.KeepHistory(
                      untilMs, request.getOldValues() ? untilMs : 0, ageMsMax, bytesMax),
                  deadline));
    }
  }

  private HistoryPage page(Replica replica, Snapshot snapshot, ReadHistoryRequest request) {
    Arc arc = owned(replica, request.getArc());
    long after = request.hasAfterVersion() ? request.getAfterVersion() : snapshot.sequence();
    if (Long.compareUnsigned(after, snapshot.sequence()) > 0) {
      throw Errors.notReady(
          "this replica of shard %d has not reached version %d".formatted(replica.shard(), after));
    }
    History.Page page = replica.machine().history().read(snapshot, arc, after).orElse(null);
    if (page == null) {
      gone.increment();
      throw Errors.historyGone(replica.shard(), after);
    }
    var answer =
        HistoryPage.newBuilder()
            .setArc(request.getArc())
            .setAfterVersion(after)
            .setVersion(page.version())
            .setCompleteAtMs(page.completeAtMs())
            .setMore(page.more());
    page.changes()
        .forEach(change -> answer.addChanges(Responses.change(change, request.getOldValues())));
    return answer.build();
  }

  /// Call it after taking a snapshot: what the shard still owns now, it owned then.
  static Arc owned(Replica replica, ShardArc asked) {
    Arc arc = new Arc(asked.getStart(), asked.getEnd());
    if (!replica.arc().covers(arc)) {
      throw Errors.refused(replica.machine().split());
    }
    return arc;
  }
}
