package io.ringhold.server.available;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringhold.available.Change;
import io.ringhold.available.ConflictPolicy;
import io.ringhold.available.Gossip;
import io.ringhold.available.Outcome;
import io.ringhold.available.Range;
import io.ringhold.available.Reply;
import io.ringhold.available.Request;
import io.ringhold.available.VersionVector;
import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import io.ringhold.server.cluster.AvailableLayout;
import io.ringhold.server.cluster.AvailablePlacement;
import io.ringhold.server.cluster.ClusterDecision;
import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.cluster.Feature;
import io.ringhold.server.cluster.Keyspace;
import io.ringhold.server.cluster.KeyspaceAdminCommands;
import io.ringhold.server.cluster.States;
import io.ringhold.server.disk.DiskGuard;
import io.ringhold.server.membership.ClusterView;
import io.ringhold.server.shard.ObservedDisk;
import io.ringhold.server.time.BatchingScope;
import io.ringhold.server.time.Deadline;
import io.ringhold.storage.io.DiskFileSystem;
import io.ringhold.storage.io.ReadPool;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs an AVAILABLE keyspace on one node, whose reads of tables stall until the test ends that.
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ColdRowsTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final int COLD = 4;

  /// The values fill a memtable three times, so the first ones have been flushed by the end.
  private static final int KEYS = 52;

  private static final int IN_LAST_FLUSH = 40;
  private static final int VALUE_BYTES = 512 << 10;

  private final CompletableFuture<Boolean> disk = new CompletableFuture<>();
  private final Set<Thread> stalled = ConcurrentHashMap.newKeySet();
  private volatile boolean stalls;
  private volatile boolean hasReadValue;
  private AvailableNode node;
  private AvailableNode.Call call;

  private static final class NoPeers implements AvailableTransport {
    @Override
    public CompletableFuture<List<Reply>> send(
        String storeId, List<AvailableShardRequest> asks, List<Gossip.Message> gossip) {
      return CompletableFuture.failedFuture(new IllegalStateException("there is no peer"));
    }

    @Override
    public void report(long lostThrough, List<AvailablePlacement.Settled> settled) {}
  }

  @BeforeEach
  void fill(@TempDir Path root) throws Exception {
    var commands =
        KeyspaceAdminCommands.on(
            States.of(1, List.of("a"), List.of(List.of("a")))
                .withFeatureLevel(Feature.AVAILABLE_KEYSPACES.level()),
            new KeyspaceAdminCommands.Ceiling(100, 1 << 20));
    var created =
        commands.available(commands.create("carts", 0, 0), ConflictPolicy.SIBLINGS, 1, 1, 1, "00");
    ClusterState state = ((ClusterDecision.Accepted) created).next();
    Keyspace keyspace =
        state.keyspaces().stream().filter(one -> one.available() != null).findAny().orElseThrow();
    AvailableLayout layout = requireNonNull(keyspace.available());
    call =
        new AvailableNode.Call(
            new ShardId(keyspace.id(), 0), layout, layout.quorums(), Deadline.in(TIMEOUT));
    ClusterView view = ClusterView.under(root);
    view.offer(state);
    var files =
        new ReadPool(0, System::nanoTime, BatchingScope::continueOnAnotherThread)
            .over(ObservedDisk.of(new DiskFileSystem(), this::onRead));
    node =
        new AvailableNode(
            state.node("a").orElseThrow(),
            files,
            root,
            view,
            new DiskGuard(root, 0, 0),
            new NoPeers());
    node.start();
    await().atMost(TIMEOUT).until(node::hasStarted);
    // The sweep for removed replicas may read the first row at any time, so that is no cold key.
    for (int number = -1; number < KEYS; number++) {
      assertThat(write(number).join()).isInstanceOf(Outcome.Done.class);
    }
    // A scan seeks in every table, so the loop would read one that appears after the prefetch.
    hasReadValue = false;
    await()
        .atMost(TIMEOUT)
        .until(
            () -> has(node.read(call, key(IN_LAST_FLUSH)).join(), IN_LAST_FLUSH) && hasReadValue);
    stalls = true;
  }

  /// Stalls only the reads of values, because the first use of a table also reads its index.
  private void onRead(int bytes) {
    String thread = Thread.currentThread().getName();
    if (bytes >= VALUE_BYTES && (thread.equals("available") || thread.equals("ringhold-read"))) {
      hasReadValue = true;
      if (stalls) {
        stalled.add(Thread.currentThread());
        disk.join();
      }
    }
  }

  @AfterEach
  void close() {
    disk.complete(true);
    node.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"reads", "writes", "reads of a peer", "scans of a peer"})
  void coldRowsAreReadSideBySideWhileTheLoopServesOthers(String kind) {
    List<CompletableFuture<Boolean>> answers =
        switch (kind) {
          case "reads" -> each(i -> node.read(call, key(i)).thenApply(done -> has(done, i)));
          case "writes" -> each(i -> write(i).thenApply(done -> has(done, i)));
          case "reads of a peer" -> List.of(serve(i -> new Request.Get(key(i)), Reply.State.class));
          default -> List.of(serve(ColdRowsTest::page, Reply.Page.class));
        };

    await().atMost(TIMEOUT).until(() -> stalled.size() >= COLD);
    assertThat(has(node.read(call, key(KEYS - 1)).join(), KEYS - 1)).isTrue();
    assertThat(answers).noneMatch(CompletableFuture::isDone);

    disk.complete(true);
    assertThat(answers).allMatch(CompletableFuture::join);
    assertThat(stalled).noneMatch(thread -> thread.getName().equals("available"));
  }

  @Test
  void aCallIsAnsweredOnlyAsFarAsItsPrefetchedRowsStayCached() {
    long epoch = call.available().shards().getFirst().epoch();
    var requests =
        IntStream.range(0, 2 * AvailableEventLoop.COLD_REQUESTS_MAX)
            .mapToObj(
                _ -> new AvailableShardRequest(call.id(), epoch, new Request.GetDigest(key(0))))
            .toList();

    var replies = node.serve(requests, List.of(), call.deadline());
    // The loop takes this read after the call, so it has looked at all requests by the answer.
    assertThat(has(node.read(call, key(KEYS - 1)).join(), KEYS - 1)).isTrue();
    disk.complete(true);

    assertThat(replies.join().orElseThrow()).hasSize(AvailableEventLoop.COLD_REQUESTS_MAX);
  }

  private CompletableFuture<Boolean> serve(IntFunction<Request> request, Class<?> replyType) {
    long epoch = call.available().shards().getFirst().epoch();
    var requests = each(i -> new AvailableShardRequest(call.id(), epoch, request.apply(i)));
    return node.serve(requests, List.of(), call.deadline())
        .thenApply(replies -> replies.orElseThrow().stream().allMatch(replyType::isInstance));
  }

  private static Request page(int number) {
    return new Request.GetRange(new Range(new KeyRange(key(number), null), false), 1);
  }

  private CompletableFuture<Outcome> write(int number) {
    return node.write(call, key(number), new Change.Put(value(number), VersionVector.EMPTY), 1);
  }

  private static boolean has(Outcome outcome, int number) {
    return outcome instanceof Outcome.Done(var siblings)
        && siblings.values().contains(value(number));
  }

  private static Bytes key(int number) {
    return Bytes.utf8("k" + (100 + number));
  }

  private static Bytes value(int number) {
    byte[] value = new byte[VALUE_BYTES];
    new Random(number).nextBytes(value);
    return Bytes.wrap(value);
  }

  private static <T> List<T> each(IntFunction<T> one) {
    return IntStream.range(0, COLD).mapToObj(one).toList();
  }
}
