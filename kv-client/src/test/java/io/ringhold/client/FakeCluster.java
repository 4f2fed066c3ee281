package io.ringhold.client;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannelBuilder;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.stub.StreamObserver;
import io.ringhold.api.v1.ClusterMapResponse;
import io.ringhold.api.v1.Entry;
import io.ringhold.api.v1.Receipt;
import io.ringhold.api.v1.WatchResponse;
import io.ringhold.ring.Sharding;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Queue;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A cluster in this process: its nodes share one true state and answer as the real ones do, unless
/// a test has told them to fail.
final class FakeCluster implements AutoCloseable {
  static final int SHARDS = 4;

  /// A request that reached a node.
  record Seen(String node, boolean direct, Object request, @Nullable String traceparent) {}

  final List<Seen> seen = new CopyOnWriteArrayList<>();
  final List<FakeNode> nodes = new ArrayList<>();
  final TreeMap<byte[], Entry> entries = new TreeMap<>(Arrays::compareUnsigned);

  /// With another id it is a new cluster at the same addresses.
  volatile String id = UUID.randomUUID().toString();

  /// Whether the cluster says that it was recovered from the one that a request names.
  volatile boolean isRecovery = true;

  /// False for nodes of an older build, which tell their id only through the admin service.
  volatile boolean checksId = true;

  /// How many shards the map has, at most [#SHARDS].
  volatile int shardsInMap = SHARDS;

  /// Where each new watch begins.
  volatile String position = positionAt(0);

  /// Those that have not ended.
  final Map<String, NavigableMap<byte[], Entry>> snapshots = new ConcurrentHashMap<>();

  /// False for nodes of an older build.
  volatile boolean knowsSnapshots = true;

  /// Calls that carried requests of their own, which are in [#seen]. Whether a client shares a call
  /// may depend on what it does in the background.
  final AtomicInteger sharedCalls = new AtomicInteger();

  /// How often a node was asked for the map.
  final AtomicInteger looks = new AtomicInteger();

  /// What questions to the meta group meet, one after the other.
  final Queue<FakeNode.Fault> metaFaults = new ConcurrentLinkedQueue<>();

  /// The streams of watches that have begun. The test sends their changes.
  final BlockingQueue<StreamObserver<WatchResponse>> watches = new LinkedBlockingQueue<>();

  private final String[] leaders = new String[SHARDS];
  private final Map<Object, Object> answered = new HashMap<>();
  private final List<String> members = new ArrayList<>();
  private long sequence;
  private long epoch;

  /// Three nodes, of which `a` leads everything.
  FakeCluster() throws IOException {
    Arrays.fill(leaders, "a");
    for (String name : List.of("a", "b", "c")) {
      nodes.add(new FakeNode(this, name));
      members.add(name);
    }
    epoch = 1;
  }

  /// A new node starts and becomes a member.
  synchronized FakeNode join(String name) throws IOException {
    var node = new FakeNode(this, name);
    nodes.add(node);
    members.add(name);
    epoch++;
    return node;
  }

  /// A node is no member any more, but still runs.
  synchronized void leave(String name) {
    members.remove(name);
    epoch++;
  }

  synchronized long epoch() {
    return epoch;
  }

  /// A client with so much time that no test runs out of it.
  KvClient client() {
    return client(Duration.ofSeconds(60), Duration.ofSeconds(20));
  }

  KvClient client(Duration deadline, Duration attemptTimeout) {
    var options =
        KvClientOptions.to(nodes.stream().map(FakeNode::address).toArray(String[]::new))
            .withDeadline(deadline)
            .withAttemptTimeout(attemptTimeout);
    return new KvClient(options, FakeCluster::connecting);
  }

  /// A client that was told of one node.
  KvClient clientOf(FakeNode seed) {
    var options = KvClientOptions.to(seed.address()).withDeadline(Duration.ofSeconds(60));
    return new KvClient(options, FakeCluster::connecting);
  }

  static ManagedChannelBuilder<?> connecting(String address) {
    return InProcessChannelBuilder.forName(address).intercept(new InProcessShutdownRace());
  }

  /// The position of a watch that has these versions in equal arcs.
  static String positionAt(long... versions) {
    var bytes = ByteBuffer.allocate(versions.length * 2 * Long.BYTES + Integer.BYTES);
    for (int arc = 0; arc < versions.length; arc++) {
      bytes.putLong(Sharding.equal(versions.length).arcOf(arc).start()).putLong(versions[arc]);
    }
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes.array());
  }

  FakeNode node(String name) {
    return nodes.stream().filter(node -> node.name.equals(name)).findFirst().orElseThrow();
  }

  List<Seen> seen(Class<?> kind) {
    return seen.stream().filter(seen -> kind.isInstance(seen.request())).toList();
  }

  synchronized void lead(String node) {
    Arrays.fill(leaders, node);
  }

  synchronized String leader(byte[] key) {
    return leaders[shardOf(key)];
  }

  static int shardOf(byte[] key) {
    return Sharding.equal(SHARDS).shardOf(key);
  }

  /// Runs a change unless a request of this identity has been carried out before.
  synchronized <R> R once(Object identity, Supplier<R> change) {
    @SuppressWarnings("unchecked") // an identity always belongs to the same kind of request
    @Nullable R earlier = (R) answered.get(identity);
    if (earlier != null) {
      return earlier;
    }
    R answer = change.get();
    answered.put(identity, answer);
    return answer;
  }

  synchronized String snapshot() {
    if (!knowsSnapshots) {
      return "";
    }
    String name = UUID.randomUUID().toString();
    snapshots.put(name, new TreeMap<>(entries));
    return name;
  }

  synchronized long put(byte[] key, ByteString value) {
    var entry =
        Entry.newBuilder().setKey(ProtoMapper.bytes(key)).setValue(value).setVersion(++sequence);
    entries.put(key, entry.build());
    return sequence;
  }

  synchronized long delete(byte[] key) {
    entries.remove(key);
    return ++sequence;
  }

  synchronized @Nullable Entry get(byte[] key) {
    return entries.get(key);
  }

  synchronized Receipt receipt(int shard) {
    return Receipt.newBuilder().setShard(shard).setTerm(1).setIndex(sequence).build();
  }

  synchronized ClusterMapResponse map() {
    looks.incrementAndGet();
    var map = ClusterMapResponse.newBuilder().setCluster("fake").setEpoch(epoch);
    map.setClusterId(checksId ? id : "");
    members.forEach(name -> map.addNodesBuilder().setName(name).setAddress(node(name).address()));
    for (int shard = 0; shard < shardsInMap; shard++) {
      map.addShardsBuilder()
          .setShard(shard)
          .addAllReplicas(members)
          .setLeader(leaders[shard])
          .setTerm(1);
    }
    return map.build();
  }

  @Override
  public void close() {
    nodes.forEach(FakeNode::stop);
  }
}
