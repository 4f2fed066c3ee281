package io.ringhold.client;

import com.google.protobuf.ByteString;
import io.grpc.ChannelCredentials;
import io.grpc.Grpc;
import io.grpc.ManagedChannelBuilder;
import io.ringhold.api.v1.AcquireLeaseRequest;
import io.ringhold.api.v1.CountRequest;
import io.ringhold.api.v1.DeleteRequest;
import io.ringhold.api.v1.EditRequest;
import io.ringhold.api.v1.EditResponse;
import io.ringhold.api.v1.GetRequest;
import io.ringhold.api.v1.GetResponse;
import io.ringhold.api.v1.KvGrpc;
import io.ringhold.api.v1.PutRequest;
import io.ringhold.api.v1.ScanRequest;
import io.ringhold.api.v1.SqlRequest;
import io.ringhold.api.v1.SqlResponse;
import io.ringhold.api.v1.WatchRequest;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A client of one cluster. Every call blocks until it is answered, and throws [KvException] when
/// it is not. [Ringhold] adds prefixes, codecs and futures to it.
///
/// Calls go straight to the leader of the key's shard and are repeated, under the same request
/// identity, until the client's deadline. Linearizable gets go to the leader, too. When it is busy
/// and other replicas answer faster, some go to those. Safe for thousands of (virtual) threads; one
/// client per program is enough. Arrays handed in must not change until the call is over. An empty
/// keyspace name means `default`.
///
/// A client waits for nodes that it has reached before, as through a restart. One that never has
/// fails at once when no endpoint has anybody who could answer: an unknown host name, a refused
/// connection, another program.
///
/// A node that comes back under its name at another network address, as a pod does, is found again
/// by each new try to connect, as soon as the JVM looks its name up anew: after the seconds in the
/// security property `networkaddress.cache.ttl`, by default 30. The other nodes pass its calls on
/// meanwhile.
public final class KvClient implements AutoCloseable {
  static final int MESSAGE_BYTES_MAX = 16 * 1024 * 1024;

  private final KvClientOptions options;
  private final ClusterBinding binding;
  private final ShardCaller calls;

  /// Sends lease requests. It has its own concurrency limit, so other calls cannot starve them.
  private final ShardCaller leaseCalls;

  private final boolean ownsChannels;
  private final ProtoMapper.Guard guard;

  private KvClient(KvClient owner, ProtoMapper.Guard guard, KvClientOptions options) {
    this(owner, guard, options, owner.binding, false);
  }

  private KvClient(
      KvClient owner,
      ProtoMapper.Guard guard,
      KvClientOptions options,
      ClusterBinding binding,
      boolean ownsChannels) {
    this.guard = guard;
    this.options = options;
    this.binding = binding;
    this.ownsChannels = ownsChannels;
    calls = new ShardCaller(owner.calls, binding, options);
    leaseCalls = owner.leaseCalls;
  }

  KvClient(KvClientOptions options, Function<String, ManagedChannelBuilder<?>> connecting) {
    this(options, connecting, TracePropagator.NONE);
  }

  KvClient(
      KvClientOptions options,
      Function<String, ManagedChannelBuilder<?>> connecting,
      TracePropagator traces) {
    this.options = options;
    this.ownsChannels = true;
    this.guard = ProtoMapper.Guard.NONE;
    var resources = new HeldResources(options.attemptTimeout());
    this.binding =
        new ClusterBinding(
            new SharedClientState(
                () -> ClusterConnection.open(options, connecting, traces), resources));
    this.leaseCalls = new ShardCaller(binding, options);
    this.calls = new ShardCaller(binding, options);
  }

  /// Creates a client. It connects on first use, so this succeeds even if no server is running.
  ///
  /// @throws IllegalArgumentException when a file for TLS or for the login cannot be used
  public static KvClient connect(KvClientOptions options) {
    return new KvClient(options, channels(options));
  }

  /// Like [#connect(KvClientOptions)], for a client whose requests continue the caller's trace.
  ///
  /// @param traceparent gives the W3C `traceparent` of the current thread, or null. A request with
  ///   a sampled one is not batched. A malformed value or an exception counts as null
  public static KvClient connect(KvClientOptions options, Supplier<@Nullable String> traceparent) {
    return new KvClient(options, channels(options), new TracePropagator(traceparent));
  }

  /// Makes gRPC channels with the TLS and the login of these options, for programs that call one
  /// node directly. The function takes `host:port`.
  public static Function<String, ManagedChannelBuilder<?>> channels(KvClientOptions options) {
    var credentials = new ReloadingCredentials(options.tls());
    var headers = options.login() == null ? null : new AuthHeaderInterceptor(options.login());
    return address -> {
      var connection =
          connecting(
              options.connectTo().getOrDefault(address, address), address, credentials.current());
      return headers == null ? connection : connection.intercept(headers);
    };
  }

  /// @param address where to connect
  /// @param node the address that the node's certificate names, which may differ from `address`
  private static ManagedChannelBuilder<?> connecting(
      String address, String node, ChannelCredentials credentials) {
    // gRPC's own retries know nothing of leaders and identities. Even its transparent ones are
    // unsafe, because haproxy can report a call as refused unread after a node has applied it.
    return Grpc.newChannelBuilder(QuietDnsResolver.target(address), credentials)
        .overrideAuthority(node)
        .disableRetry()
        .maxInboundMessageSize(MESSAGE_BYTES_MAX)
        .keepAliveTime(10, TimeUnit.SECONDS)
        .keepAliveTimeout(3, TimeUnit.SECONDS);
  }

  public Written put(String keyspace, byte[] key, byte[] value, Condition condition) {
    return put(keyspace, key, value, condition, Duration.ZERO);
  }

  /// @param ttl the time to live, rounded up to whole milliseconds; zero = no expiry
  public Written put(String keyspace, byte[] key, byte[] value, Condition condition, Duration ttl) {
    var request =
        PutRequest.newBuilder()
            .setKeyspace(keyspace)
            .setKey(ProtoMapper.bytes(key))
            .setValue(ProtoMapper.bytes(value))
            .setCondition(ProtoMapper.condition(condition, guard))
            .setTtlMs(ProtoMapper.ttlMs(ttl));
    var answer =
        calls.write(
            KvGrpc.getPutMethod(),
            map -> map.shardOf(key),
            identity -> request.setIdentity(identity).build());
    return new Written(ProtoMapper.receipt(answer.getReceipt()), answer.getVersion());
  }

  /// A put that leaves the expiry of the key as it is. A new key never expires.
  public Written putKeepingTtl(String keyspace, byte[] key, byte[] value, Condition condition) {
    return written(
        edit(
            keyspace, key, condition, EditRequest.newBuilder().setValue(ProtoMapper.bytes(value))));
  }

  /// Adds to a whole number in decimal text, exactly once. A missing key counts as 0, and an
  /// existing one keeps its time to live. Refused with `NOT_A_NUMBER`, or with `OVERFLOW`.
  public Incremented increment(String keyspace, byte[] key, long by) {
    return increment(keyspace, key, by, Condition.NONE, Duration.ZERO);
  }

  /// @param ttlIfNew the time to live if this creates the key; zero = no expiry
  public Incremented increment(
      String keyspace, byte[] key, long by, Condition condition, Duration ttlIfNew) {
    var request = EditRequest.newBuilder();
    request.getIncrementBuilder().setBy(by).setTtlMs(ProtoMapper.ttlMs(ttlIfNew));
    var answer = edit(keyspace, key, condition, request);
    return new Incremented(
        ProtoMapper.receipt(answer.getReceipt()), answer.getVersion(), answer.getNumber());
  }

  /// Gives a key a new time to live and a new version. Empty if the key does not exist.
  ///
  /// @param ttl the new time to live, counted from this call; zero = no expiry
  public Optional<Written> setTtl(String keyspace, byte[] key, Duration ttl, Condition condition) {
    var request = EditRequest.newBuilder().setTtlMs(ProtoMapper.ttlMs(ttl));
    try {
      return Optional.of(written(edit(keyspace, key, condition, request)));
    } catch (KvException e) {
      if (e.reason().equals("NO_SUCH_KEY")) {
        return Optional.empty();
      }
      throw e;
    }
  }

  private EditResponse edit(
      String keyspace, byte[] key, Condition condition, EditRequest.Builder request) {
    request
        .setKeyspace(keyspace)
        .setKey(ProtoMapper.bytes(key))
        .setCondition(ProtoMapper.condition(condition, guard));
    return calls.write(
        KvGrpc.getEditMethod(),
        map -> map.shardOf(key),
        identity -> request.setIdentity(identity).build());
  }

  private static Written written(EditResponse answer) {
    return new Written(ProtoMapper.receipt(answer.getReceipt()), answer.getVersion());
  }

  /// The time left until a key expires; zero if it never does. Empty if the key does not exist.
  public Optional<Duration> ttl(String keyspace, byte[] key) {
    return Optional.of(read(keyspace, key, ReadLevel.LINEARIZABLE))
        .filter(GetResponse::hasEntry)
        .map(answer -> ProtoMapper.timeLeft(answer, System.currentTimeMillis()));
  }

  public Read get(String keyspace, byte[] key, ReadLevel level) {
    return ProtoMapper.read(read(keyspace, key, level));
  }

  private GetResponse read(String keyspace, byte[] key, ReadLevel level) {
    var request =
        GetRequest.newBuilder()
            .setKeyspace(keyspace)
            .setKey(ProtoMapper.bytes(key))
            .setLevel(ProtoMapper.level(usable(level)))
            .build();
    ShardCaller.Routing routing = map -> map.shardOf(key);
    return level instanceof ReadLevel.Linearizable
        ? calls.readQuickly(KvGrpc.getGetMethod(), routing, request)
        : calls.read(KvGrpc.getGetMethod(), routing, request);
  }

  /// Returns `level`, but makes a session read linearizable once the client has changed clusters.
  /// Its receipt may be from the old cluster, and name a state that the new one never reaches.
  private ReadLevel usable(ReadLevel level) {
    return level instanceof ReadLevel.Session && binding.shared().hasChangedCluster()
        ? ReadLevel.LINEARIZABLE
        : level;
  }

  /// Gets any number of keys, and returns the results in the same order. They are not a snapshot.
  public List<Read> getMany(String keyspace, List<byte[]> keys, ReadLevel level) {
    return many(keyspace).get(keys, usable(level));
  }

  public Deleted delete(String keyspace, byte[] key, Condition condition) {
    var request =
        DeleteRequest.newBuilder()
            .setKeyspace(keyspace)
            .setKey(ProtoMapper.bytes(key))
            .setCondition(ProtoMapper.condition(condition, guard));
    var answer =
        calls.write(
            KvGrpc.getDeleteMethod(),
            map -> map.shardOf(key),
            identity -> request.setIdentity(identity).build());
    return new Deleted(
        ProtoMapper.receipt(answer.getReceipt()), answer.getVersion(), answer.getExisted());
  }

  /// Deletes any number of keys, and tells for each whether it existed. It is not atomic: if it
  /// fails after some were deleted, the failure is [KvException.Kind#INDETERMINATE].
  public List<Boolean> deleteMany(String keyspace, List<byte[]> keys) {
    return many(keyspace).delete(keys);
  }

  /// Deletes the keys that a scan of the range finds, and returns how many. It fails like
  /// [#deleteMany]. Keys that are written meanwhile may stay.
  public long deleteRange(String keyspace, ScanRange range) {
    return deleteRange(keyspace, range, deleted -> {});
  }

  /// @param progress receives the number of keys deleted so far, after each step
  public long deleteRange(String keyspace, ScanRange range, LongConsumer progress) {
    KvClient operation = inOneCluster();
    return operation.many(keyspace).deleteAll(operation.scanKeys(keyspace, range), progress);
  }

  /// How many keys the range has. The nodes visit each of them, in one snapshot if the keyspace is
  /// STRONG. If that snapshot ends, the count begins again.
  public long count(String keyspace, ScanRange range) {
    return count(keyspace, range, counted -> {});
  }

  /// @param progress receives the number of keys counted so far, after each step
  public long count(String keyspace, ScanRange range, LongConsumer progress) {
    return count(keyspace, CountRequest.newBuilder(), range, progress);
  }

  /// Like [#count(String, ScanRange, LongConsumer)], but it fails where there are no snapshots.
  public long countSnapshot(String keyspace, ScanRange range, LongConsumer progress) {
    return count(
        keyspace, CountRequest.newBuilder().setSnapshot(Scan.NEW_SNAPSHOT), range, progress);
  }

  /// Counts the keys that a plain scan finds. It pauses no writes, but may see half a transaction.
  public long countWithoutSnapshot(String keyspace, ScanRange range, LongConsumer progress) {
    return count(keyspace, CountRequest.newBuilder().setNoSnapshot(true), range, progress);
  }

  private long count(
      String keyspace, CountRequest.Builder request, ScanRange range, LongConsumer progress) {
    ClusterBinding operation = binding.forOperation();
    // A step waits for the slowest shard, and so may take longer than other attempts.
    var anyNode =
        new AnyNodeCaller(operation, options.deadline(), options.deadline().dividedBy(2), true);
    return many(keyspace).count(operation, anyNode, request, range, progress);
  }

  private MultiKeyOperations many(String keyspace) {
    return new MultiKeyOperations(calls.with(binding.forOperation()), guard, keyspace);
  }

  /// Applies several changes. When only some parts of a [Scope#PER_SHARD] batch could be applied,
  /// the failure is [KvException.Kind#INDETERMINATE] with the reason `PARTIALLY_APPLIED`.
  public BatchResult batch(String keyspace, List<Operation> operations, Scope scope) {
    return batch(keyspace, Collections.<Mutation>unmodifiableList(operations), scope);
  }

  /// Applies a batch that may also have [Edit]s: increments and changes of a time to live. A batch
  /// with an edit is a transaction, and so is each such part of a [Scope#PER_SHARD] batch.
  public BatchResult batch(String keyspace, Collection<? extends Mutation> mutations, Scope scope) {
    List<Mutation> operations = List.copyOf(mutations);
    return switch (scope) {
      case ATOMIC -> new BatchSender(calls, guard).atomic(keyspace, operations);
      case PER_SHARD -> batchPerShard(keyspace, operations);
    };
  }

  /// Sends a batch as parallel parts, one for each shard, which all go to the same cluster.
  private BatchResult batchPerShard(String keyspace, List<Mutation> operations) {
    var deadline = Deadline.in(options.deadline());
    return binding.run(
        deadline,
        () ->
            guard.equals(ProtoMapper.Guard.NONE)
                && operations.stream()
                    .noneMatch(one -> one.condition() instanceof Condition.IfVersion),
        connection ->
            new BatchSender(calls.with(binding.to(connection)), guard)
                .perShard(keyspace, operations, connection.mapCache().clusterMap(deadline)));
  }

  /// Checks, reads and writes keys of any shards atomically. A transaction without writes is never
  /// [KvException.Kind#INDETERMINATE]. A [#fenced] client adds its lease as the last check, in the
  /// keyspace of the writes.
  ///
  /// @throws ConditionFailedException if a check fails, or [FencedException] if a lease check does.
  ///   The metadata `operation` is the index of that check
  /// @throws IllegalArgumentException if this client is fenced, and either has `attach` set or
  ///   writes to several keyspaces
  public TxnResult txn(Txn txn) {
    return new TxnCall(calls, guard).run(txn.request());
  }

  /// Visits the entries of a range in key order. The scan must be closed.
  public Scan scan(String keyspace, ScanRange range, ReadLevel level) {
    return openScan(scanOf(keyspace, range).setLevel(ProtoMapper.level(usable(level))).build());
  }

  /// Scans a keyspace of either mode: linearizably if it is STRONG, and from R replicas if it is
  /// AVAILABLE.
  public Scan scan(String keyspace, ScanRange range) {
    return openScan(scanOf(keyspace, range).build());
  }

  /// Scans only the keys of a range, so the entries have empty values.
  public Scan scanKeys(String keyspace, ScanRange range, ReadLevel level) {
    var request =
        scanOf(keyspace, range).setKeysOnly(true).setLevel(ProtoMapper.level(usable(level)));
    return openScan(request.build());
  }

  /// Scans only the keys of a range, in a keyspace of either mode.
  public Scan scanKeys(String keyspace, ScanRange range) {
    return openScan(scanOf(keyspace, range).setKeysOnly(true).build());
  }

  /// Scans a range in a consistent snapshot of all shards. Taking that pauses all writes briefly.
  ///
  /// The scan fails with `SNAPSHOT_ENDED` if it is not read for 5 minutes, or if a node has lost
  /// its part of the snapshot: then discard what you have read, and scan again. It fails with
  /// `SNAPSHOT_UNSUPPORTED` if a node is too old.
  public Scan scanSnapshot(String keyspace, ScanRange range, boolean keysOnly) {
    return openScan(
        scanOf(keyspace, range).setKeysOnly(keysOnly).setSnapshot(Scan.NEW_SNAPSHOT).build());
  }

  /// Opens a scan in a snapshot that several scans share.
  Scan scanIn(HeldSnapshot snapshot, String keyspace, ScanRange range) {
    return new Scan(
        binding, options, scanOf(keyspace, range).setSnapshot(snapshot.text()).build(), snapshot);
  }

  private Scan openScan(ScanRequest request) {
    ClusterBinding operation = binding.forOperation();
    return new Scan(operation, options, request, new HeldSnapshot(operation));
  }

  private static ScanRequest.Builder scanOf(String keyspace, ScanRange range) {
    return ScanRequest.newBuilder()
        .setKeyspace(keyspace)
        .setStart(ProtoMapper.bytes(range.from()))
        .setEnd(ProtoMapper.bytes(range.to()))
        .setReverse(range.reverse())
        .setLimit(range.limit());
  }

  /// Returns the API for reading and writing an AVAILABLE keyspace, without contacting a node.
  public AvailableKeyspace available(String keyspace) {
    if (!guard.equals(ProtoMapper.Guard.NONE)) {
      throw new IllegalStateException("a fence cannot protect an AVAILABLE keyspace");
    }
    var anyNode = new AnyNodeCaller(binding, options.deadline(), options.attemptTimeout(), true);
    return new AvailableKeyspace(anyNode, keyspace, 0, 0);
  }

  /// Runs an SQL statement to its end. If it fails after it has changed rows, the failure is
  /// [KvException.Kind#INDETERMINATE]. A SELECT that aggregates, groups or sorts a STRONG keyspace
  /// reads one snapshot.
  ///
  /// @param parameters one for each `?`: null, a String, Number, Boolean, byte[] or
  ///   [SqlResult.Json]
  /// @param pages receives each page of the result as it arrives, with numbers as from [#sqlExact]
  public SqlSummary execute(String statement, List<?> parameters, Consumer<SqlResult> pages) {
    return withSqlPager(pager -> pager.of(statement, parameters, pages));
  }

  /// Like [#execute], but never in a snapshot. It pauses no writes, but may see half a transaction.
  public SqlSummary executeWithoutSnapshot(
      String statement, List<?> parameters, Consumer<SqlResult> pages) {
    return withSqlPager(pager -> pager.withoutSnapshot(statement, parameters, pages));
  }

  /// Like [#execute], for any SELECT that is to read one snapshot. It fails like [#scanSnapshot].
  ///
  /// @throws IllegalArgumentException for any other statement
  public SqlSummary executeSnapshot(
      String statement, List<?> parameters, Consumer<SqlResult> pages) {
    return withSqlPager(pager -> pager.inSnapshot(statement, parameters, pages));
  }

  private SqlSummary withSqlPager(Function<SqlPager, SqlSummary> statement) {
    KvClient operation = inOneCluster();
    KvClient releasing = operation.withDeadline(HeldSnapshot.RELEASE_TIMEOUT);
    try (var snapshot = new SqlSnapshot(binding.shared().resources(), releasing::sqlResponse)) {
      return statement.apply(
          new SqlPager(request -> snapshot.received(request, operation.sqlResponse(request))));
    }
  }

  /// Runs an SQL statement, or continues one. Call it again with the cursor of the result, until
  /// that is complete. A statement that may have written is never retried.
  ///
  /// A fraction comes as the nearest Double; [#sqlExact] gives all of its digits. An integer beyond
  /// Long, and a number beyond the range of Double, come as a BigDecimal.
  ///
  /// @param cursor empty at first
  public SqlResult sql(String statement, String cursor) {
    return SqlResult.of(sqlResponse(statement, cursor), false);
  }

  /// Runs or continues SQL like [#sql], but returns numbers exactly: as Long or BigDecimal.
  public SqlResult sqlExact(String statement, String cursor) {
    return SqlResult.of(sqlResponse(statement, cursor), true);
  }

  private SqlResponse sqlResponse(String statement, String cursor) {
    return sqlResponse(SqlRequest.newBuilder().setStatement(statement).setCursor(cursor).build());
  }

  private SqlResponse sqlResponse(SqlRequest request) {
    if (!guard.equals(ProtoMapper.Guard.NONE)) {
      throw new IllegalStateException("a fence cannot protect SQL; use put, delete or batch");
    }
    // A node works on a call for about 2 s, longer than other attempts may take.
    var anyNode =
        new AnyNodeCaller(
            binding, options.deadline(), options.deadline().multipliedBy(3).dividedBy(4));
    boolean onlyReads = request.getStatement().matches("(?is)\\s*(select|explain)\\b.*");
    return onlyReads
        ? anyNode.read(KvGrpc.getSqlMethod(), request)
        : anyNode.changeOnce(KvGrpc.getSqlMethod(), request);
  }

  /// Watches the keys of a range; its direction and limit do not matter. The watch must be closed.
  ///
  /// @param position [Watch#position] of an earlier watch, or [Watch#FROM_NOW]: then it sees every
  ///   write that begins after this method has returned
  /// @param oldValues whether each change also has the value before it
  public Watch watch(String keyspace, ScanRange range, String position, boolean oldValues) {
    return watch(keyspace, range, oldValues, WatchRequest.newBuilder().setPosition(position));
  }

  /// Watches the changes that come after the write with this version, which a put or a get has
  /// returned. Reading throws `HISTORY_GONE` if the shard has not kept the changes since then.
  ///
  /// @param range one key, or a prefix with a whole `{tag}`
  public Watch watchAfter(String keyspace, ScanRange range, long version, boolean oldValues) {
    return watch(keyspace, range, oldValues, WatchRequest.newBuilder().setAfterVersion(version));
  }

  private Watch watch(
      String keyspace, ScanRange range, boolean oldValues, WatchRequest.Builder request) {
    request
        .setKeyspace(keyspace)
        .setStart(ByteString.copyFrom(range.from()))
        .setEnd(ByteString.copyFrom(range.to()))
        .setOldValues(oldValues);
    return new Watch(binding, options.deadline(), request);
  }

  /// Takes a lock: waits until the key `name` does not exist, and creates it as a lease with the
  /// value `holder`. Others can get or watch that key to see who holds it.
  ///
  /// @param ttl from 1 s to 1 day: how long others wait if this process dies
  public Lease acquire(String keyspace, String name, byte[] holder, Duration ttl) {
    return tryAcquire(keyspace, name, holder, ttl, Duration.ofDays(36_500)).orElseThrow();
  }

  /// Like [#acquire], but returns an empty result if the key still exists after `wait`.
  public Optional<Lease> tryAcquire(
      String keyspace, String name, byte[] holder, Duration ttl, Duration wait) {
    var request =
        AcquireLeaseRequest.newBuilder()
            .setKeyspace(keyspace)
            .setKey(ByteString.copyFromUtf8(name))
            .setValue(ProtoMapper.bytes(holder))
            .setTtlMs(ProtoMapper.ttlMs(ttl));
    ClusterBinding operation = binding.forOperation();
    var unfenced = new KvClient(this, ProtoMapper.Guard.NONE, options, operation, false);
    return Lease.acquire(unfenced, leaseCalls.with(operation), request, Deadline.in(wait));
  }

  /// Returns a client whose writes fail once the fence's lease has ended; with `attach`, its puts
  /// are also deleted when the lease ends. It never renews the lease, and closing it does nothing.
  public KvClient fenced(Fence fence, boolean attach) {
    return new KvClient(this, ProtoMapper.Guard.of(fence, attach), options)
        .inCluster(FenceOrigins.clusterIdOf(fence));
  }

  /// Returns the id of the cluster that this client talks to. It is empty only if the nodes run an
  /// older version and the user also lacks the permission `observe`.
  public String clusterId() {
    var deadline = Deadline.in(options.deadline());
    return binding.run(deadline, connection -> connection.clusterId(deadline));
  }

  /// Returns a view of this client whose calls fail with `WRONG_CLUSTER` in any other cluster. Use
  /// it with a version or a fence that was stored or passed on. Closing it closes this client.
  ///
  /// @param clusterId from [#clusterId]
  public KvClient inCluster(String clusterId) {
    return requiring(Set.of(clusterId));
  }

  /// Returns a view that is pinned to the first cluster that answers it, and fails in any other.
  public KvClient inOneCluster() {
    return new KvClient(this, guard, options, binding.forOperation(), ownsChannels);
  }

  KvClient requiring(Set<String> clusterIds) {
    return new KvClient(this, guard, options, binding.requiring(clusterIds), ownsChannels);
  }

  ClusterBinding binding() {
    return binding;
  }

  /// Returns a view with another call deadline. Lease renewals and releases keep the original.
  KvClient withDeadline(Duration deadline) {
    return new KvClient(this, guard, options.withDeadline(deadline));
  }

  ShardCaller calls() {
    return calls;
  }

  ProtoMapper.Guard guard() {
    return guard;
  }

  boolean hasConnectionOf(KvClient other) {
    return binding.shared().equals(other.binding.shared());
  }

  public KvClientOptions options() {
    return options;
  }

  /// Returns a view of this client whose `close` does nothing, for code that closes its argument.
  public KvClient unclosable() {
    return new KvClient(this, guard, options);
  }

  /// @deprecated use [#clusterMap]
  @Deprecated
  public Topology topology() {
    return Topology.of(clusterMap());
  }

  /// Asks a node for the map of the cluster now.
  public ClusterMap clusterMap() {
    var deadline = Deadline.in(options.deadline());
    return binding.run(deadline, connection -> connection.mapCache().fetch(deadline));
  }

  public KvAdmin admin() {
    return new KvAdmin(binding, calls, options);
  }

  /// Releases the leases and snapshots of this client, and waits for that no longer than one
  /// attempt may take. Then it ends all connections; calls that are under way fail.
  @Override
  public void close() {
    if (ownsChannels) {
      binding.shared().close();
    }
  }
}
