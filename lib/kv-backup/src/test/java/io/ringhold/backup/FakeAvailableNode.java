package io.ringhold.backup;

import com.google.protobuf.ByteString;
import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.ringhold.api.admin.v1.AdminGrpc;
import io.ringhold.api.admin.v1.Available;
import io.ringhold.api.admin.v1.AvailablePosition;
import io.ringhold.api.admin.v1.ClusterResponse;
import io.ringhold.api.admin.v1.Keyspace;
import io.ringhold.api.admin.v1.ReadAvailableChangesRequest;
import io.ringhold.api.admin.v1.ReadAvailableChangesResponse;
import io.ringhold.api.admin.v1.ReadAvailableChangesResponse.Outcome;
import io.ringhold.client.KvClientOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Serves the changes of one AVAILABLE keyspace on a loopback port, two keys on a page. Each write
/// and each call takes a millisecond of the test's clock.
final class FakeAvailableNode implements AutoCloseable {
  private static final int SHARDS = 2;
  static final Keyspace CARTS = carts();

  /// @param value null for a delete
  record Write(long atMs, String key, @Nullable String value) {}

  /// The number of a write is its position in this list, counted from 1.
  private final List<Write> writes = new ArrayList<>();

  private final NavigableMap<String, Integer> lastWrites = new TreeMap<>();
  private final AtomicLong nowMs;
  private final Server server;

  volatile boolean hasCarts = true;
  volatile boolean lacksMethod;
  volatile boolean lacksReplicas;

  /// Positions from before this time are gone.
  volatile long forgottenAtMs;

  volatile Runnable beforeCall = () -> {};

  FakeAvailableNode(AtomicLong nowMs) throws IOException {
    this.nowMs = nowMs;
    server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .directExecutor()
            .addService(new Admin())
            .build()
            .start();
  }

  private static Keyspace carts() {
    var available = Available.newBuilder();
    for (int shard = 0; shard < SHARDS; shard++) {
      available.addShardsBuilder();
    }
    return Keyspace.newBuilder().setName("carts").setId(7).setAvailable(available).build();
  }

  KvClientOptions options() {
    return KvClientOptions.to("127.0.0.1:" + server.getPort()).withDeadline(Duration.ofMillis(1));
  }

  ClusterResponse cluster() {
    return ClusterResponse.newBuilder()
        .setFeatureLevel(13)
        .addAllKeyspaces(hasCarts ? List.of(CARTS) : List.of())
        .build();
  }

  synchronized void write(String key, @Nullable String value) {
    writes.add(new Write(nowMs.incrementAndGet(), key, value));
    lastWrites.put(key, writes.size());
  }

  /// Returns the values that a key had from one time to another, with null if it had none.
  synchronized List<@Nullable String> values(String key, long fromMs, long untilMs) {
    List<@Nullable String> values = new ArrayList<>();
    values.add(null);
    for (Write write : writes) {
      if (write.key().equals(key) && write.atMs() <= untilMs) {
        if (write.atMs() < fromMs) {
          values.clear();
        }
        values.add(write.value());
      }
    }
    return values;
  }

  private synchronized ReadAvailableChangesResponse read(ReadAvailableChangesRequest request) {
    beforeCall.run();
    long atMs = nowMs.incrementAndGet();
    var response = ReadAvailableChangesResponse.newBuilder();
    var position = request.getPosition().toBuilder();
    var now = AvailablePosition.Mark.newBuilder().setSequence(writes.size()).setAtMs(atMs);
    if (lacksReplicas) {
      return response.setOutcome(Outcome.TOO_FEW_REPLICAS).build();
    }
    if (request.hasPosition() && position.getRead(0).getAtMs() < forgottenAtMs) {
      return response.setOutcome(Outcome.POSITION_GONE).build();
    }
    response.setOutcome(Outcome.READ).setReadAtMs(atMs);
    if (!request.hasPosition()) {
      boolean all = request.getAllKeys();
      position.addRead(all ? now.setSequence(0) : now).setCompleteAtMs(all ? 0 : atMs);
      return response.setPosition(position).setMore(all).build();
    }
    if (position.getPassCount() == 0) {
      position.addPass(now).setPassBeganAtMs(atMs);
    }
    for (Map.Entry<String, Integer> last :
        lastWrites.tailMap(position.getNextKey().toStringUtf8()).entrySet()) {
      if (Math.floorMod(last.getKey().hashCode(), SHARDS) == request.getShard()
          && last.getValue() > position.getRead(0).getSequence()) {
        ByteString key = ByteString.copyFromUtf8(last.getKey());
        if (response.getEntriesCount() == 2) {
          return response.setPosition(position.setNextKey(key)).setMore(true).build();
        }
        var entry = response.addEntriesBuilder().setKey(key);
        if (writes.get(last.getValue() - 1).value() instanceof String value) {
          entry.addValues(ByteString.copyFromUtf8(value));
        }
      }
    }
    response
        .getPositionBuilder()
        .addRead(position.getPass(0))
        .setCompleteAtMs(position.getPassBeganAtMs());
    return response.build();
  }

  private final class Admin extends AdminGrpc.AdminImplBase {
    @Override
    public void readAvailableChanges(
        ReadAvailableChangesRequest request, StreamObserver<ReadAvailableChangesResponse> caller) {
      if (lacksMethod) {
        super.readAvailableChanges(request, caller);
        return;
      }
      caller.onNext(read(request));
      caller.onCompleted();
    }
  }

  @Override
  public void close() {
    server.shutdownNow();
  }
}
