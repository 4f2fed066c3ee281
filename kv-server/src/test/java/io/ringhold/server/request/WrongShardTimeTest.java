package io.ringhold.server.request;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import io.ringhold.bytes.Bytes;
import io.ringhold.ring.Sharding;
import io.ringhold.server.access.AccessPolicy;
import io.ringhold.server.access.AuditLog;
import io.ringhold.server.access.Grant;
import io.ringhold.server.access.Identity;
import io.ringhold.server.access.Permission;
import io.ringhold.server.access.Quota;
import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.cluster.Feature;
import io.ringhold.server.cluster.States;
import io.ringhold.server.disk.DiskGuard;
import io.ringhold.server.disk.DiskUse;
import io.ringhold.server.edge.NodeWithoutShards;
import io.ringhold.server.failure.BlockingTask;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.failure.Failure;
import io.ringhold.server.routing.KeysOnly;
import io.ringhold.server.routing.LeaderDispatcher;
import io.ringhold.server.routing.PinStep;
import io.ringhold.server.routing.Route;
import io.ringhold.server.routing.Routes;
import io.ringhold.server.routing.ShardDispatcher;
import io.ringhold.server.shard.Command;
import io.ringhold.server.shard.LogEntry;
import io.ringhold.server.shard.Outcome;
import io.ringhold.server.shard.Query;
import io.ringhold.server.shard.QueryResult;
import io.ringhold.server.shard.Refusal;
import io.ringhold.server.shard.RequestIdentity;
import io.ringhold.server.shard.ShardMachine;
import io.ringhold.server.shard.StorageKeys;
import io.ringhold.server.time.Deadline;
import io.ringhold.server.time.Time;
import io.ringhold.server.transaction.SnapshotToken;
import io.ringhold.storage.Engine;
import io.ringhold.storage.EngineListener;
import io.ringhold.storage.EngineOptions;
import io.ringhold.storage.Shard;
import io.ringhold.storage.StorageException;
import io.ringhold.storage.io.DiskFileSystem;
import io.ringhold.txn.Txn;
import io.ringhold.txn.TxnWrite.Put;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Requests at a node that holds no replica. Another node leads both shards, and the time of shard
/// 1 is a day ahead.
class WrongShardTimeTest {
  private static final long NOW_MS = 1_000_000_000;
  private static final long AHEAD_MS = NOW_MS + 86_400_000;
  private static final Sharding SHARDING = Sharding.equal(2);

  private final Caller caller =
      new Caller(Identity.user("alice"), false, new LongDeadlineContext());
  private final List<Shard> stores = new ArrayList<>();
  private final List<ShardMachine> machines = new ArrayList<>();
  private final Set<String> dropped = ConcurrentHashMap.newKeySet();
  private final Map<String, Failure> pageFailures = new ConcurrentHashMap<>();
  private volatile ClusterState state;
  private Engine engine;
  private NodeWithoutShards node;
  private Requests requests;

  @BeforeEach
  void start(@TempDir Path root) throws Exception {
    engine =
        Engine.open(
            new DiskFileSystem(),
            root.resolve("other"),
            EngineOptions.defaults(),
            EngineListener.NONE);
    for (int shard = 0; shard < 2; shard++) {
      stores.add(engine.openShard("s" + shard));
      machines.add(new ShardMachine(shard, stores.getLast()));
    }
    apply(1, Command.Write.NOTHING, AHEAD_MS);
    var access =
        new AccessPolicy(
            Map.of("r", List.of(Grant.forCluster(Permission.ADMIN))),
            Map.of("alice", new AccessPolicy.User(List.of("r"), List.of(), new Quota(0, 0))));
    state =
        States.with(States.of(1, List.of("a"), List.of(List.of("a"))), access)
            .withFeatureLevel(Feature.TRANSACTIONS.level());
    node = new NodeWithoutShards(root);
    Time time = new Frozen(System.nanoTime());
    Requests its =
        node.requests(
            new KeyspaceResolver("a", () -> state, _ -> true),
            new RequestAuthorizer(() -> state, new AuditLog(() -> 0), time));
    var other = new OtherNode();
    var shards = new ShardDispatcher("a", other, other, new DiskGuard(root, 0, 0), time);
    var strong =
        new StrongBackend(
            shards, new LeaderDispatcher(shards, time), its.strong().snapshots().calls().here());
    requests =
        new Requests(
            its.keyspaces(),
            its.authorizer(),
            strong,
            its.available(),
            its.histories(),
            time,
            () -> NOW_MS);
  }

  @AfterEach
  void stop() throws Exception {
    node.close();
    engine.close();
  }

  @Test
  void aRefusalTellsTheTimeAndASecondIdentityOfThatTimeIsAppliedOnce() throws InterruptedException {
    assertThatExceptionOfType(Failure.class)
        .isThrownBy(() -> commit(identity(1, NOW_MS)))
        .matches(why -> why.is(Errors.SESSION_EXPIRED))
        .satisfies(why ->
            assertThat(why.facts().metadata())
                .containsEntry("shard_time_ms", Long.toString(AHEAD_MS)));

    List<Long> versions = commit(identity(2, AHEAD_MS));
    assertThat(commit(identity(2, AHEAD_MS))).isEqualTo(versions);
    assertThatExceptionOfType(Failure.class)
        .isThrownBy(() -> commit(identity(3, AHEAD_MS + 60_001)))
        .matches(why -> why.is(Errors.CLOCK_AHEAD));
  }

  @Test
  void aTransactionWithoutAnIdentityIsDatedByItsShards() throws InterruptedException {
    assertThat(commit(null)).hasSize(2);
  }

  @Test
  void aKeyWithoutATimeIsDatedOnceForAllRetries() throws InterruptedException {
    state = state.withFeatureLevel(Feature.IDEMPOTENCY_KEYS.level());
    apply(0, Command.Write.NOTHING, AHEAD_MS);
    List<Long> versions = commit(untimed(1, NOW_MS));
    apply(0, Command.Write.NOTHING, AHEAD_MS + 3_600_000);
    apply(1, Command.Write.NOTHING, AHEAD_MS + 3_600_000);

    assertThat(commit(untimed(1, NOW_MS + 1))).isEqualTo(versions);
    assertThatExceptionOfType(Failure.class)
        .isThrownBy(() -> commit(untimed(2, NOW_MS)))
        .withMessageContaining("a different request has used this idempotency key");
  }

  @Test
  void aKeyWithoutATimeWaitsForTheFeatureLevel() {
    assertThatExceptionOfType(Failure.class)
        .isThrownBy(() -> commit(untimed(1, NOW_MS)))
        .withMessageContainingAll("version 7", "feature level 13");
  }

  @Test
  void allPartsOfASnapshotEndWhenItsReaderCannotGoOn() {
    readLaterPage("busy", "", Errors.overloaded("busy"));
    readLaterPage("clocks", "", Errors.refused(Refusal.clocksDiffer(1, 5_000)));
    readLaterPage("ended", "", Errors.snapshotEnded("b"));
    readLaterPage("keyspace", "dropped", Errors.overloaded("not reached"));

    await()
        .untilAsserted(() ->
            assertThat(dropped)
                .containsOnly(
                    "clocks 0", "clocks 1", "ended 0", "ended 1", "keyspace 0", "keyspace 1"));
  }

  private void readLaterPage(String pin, String keyspace, Failure failure) {
    pageFailures.put(pin, failure);
    String snapshot = new SnapshotToken(pin, SHARDING, List.of("b", "b"), 100).text();
    var options =
        new PagedScan.Options(keyspace, Bytes.EMPTY, Bytes.EMPTY, false, 0, null, false, snapshot);
    assertThatExceptionOfType(Failure.class)
        .isThrownBy(() -> requests.scan(caller, options).orThrow().next().orThrow());
  }

  private static RequestIdentity identity(long request, long atMs) {
    return new RequestIdentity(Bytes.utf8("client-id-is-16b"), request, 0, atMs);
  }

  private static RequestIdentity untimed(long request, long atMs) {
    var key = new RequestIdentity.Key(Bytes.utf8("a-key-of-16-byte"), false);
    return new RequestIdentity(Bytes.utf8("client-id-is-16b"), request, 0, atMs, key);
  }

  private List<Long> commit(@Nullable RequestIdentity identity) throws InterruptedException {
    var txn = new Txn(List.of(), List.of(), List.of(putIn(0), putIn(1)));
    return BlockingTask.await(
            new TxnCommit(requests, caller, txn, identity, at -> at, at -> at).start())
        .writes()
        .versions();
  }

  private static Put putIn(int shard) {
    Bytes key =
        IntStream.range(0, 100)
            .mapToObj(i -> Bytes.utf8("k" + i))
            .filter(one -> SHARDING.shardOf(one.array()) == shard)
            .findFirst()
            .orElseThrow();
    return new Put(StorageKeys.prefix(1).concat(key), key, 0);
  }

  private synchronized Outcome apply(int shard, Command command, long atMs) {
    return machines
        .get(shard)
        .apply(
            new LogEntry(atMs, List.of(command), true), 1, stores.get(shard).applied().index() + 1)
        .getFirst();
  }

  private record Frozen(long nanos) implements Time {
    /// Lets the virtual threads run that a retry waits for.
    @Override
    public void pass(Duration pause) {
      LockSupport.parkNanos(1);
    }
  }

  private final class OtherNode implements Routes, KeysOnly.Nodes {
    @Override
    public CompletableFuture<Outcome.Replied> transact(
        String node, int shard, Command.Transact step, DiskUse use, Deadline deadline) {
      try {
        return CompletableFuture.completedFuture(Errors.replied(apply(shard, step, NOW_MS)));
      } catch (StorageException.Closed _) {
        // The test is over. With the frozen time, a resolver would try again for ever.
        return new CompletableFuture<>();
      }
    }

    @Override
    public long timeMs(String node, int shard, Deadline deadline) {
      return stores.get(shard).applied().timestampMs();
    }

    @Override
    public List<Long> pin(String node, String pin, int shard, PinStep step, Deadline deadline) {
      dropped.add(pin + " " + shard);
      return List.of();
    }

    @Override
    public QueryResult.Page pinnedPage(
        String node, String pin, int shard, Query.Scan page, Deadline deadline) {
      throw requireNonNull(pageFailures.get(pin));
    }

    @Override
    public Sharding sharding() {
      return SHARDING;
    }

    @Override
    public Route forWrite(int shard, boolean forwarded) {
      return new Route.Remote("b");
    }

    @Override
    public Route forRead(int shard, boolean forwarded) {
      return forWrite(shard, forwarded);
    }

    @Override
    public void leaderIs(int shard, String node) {}

    @Override
    public void couldNotAnswer(int shard, String node) {}
  }
}
