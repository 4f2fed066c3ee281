package io.ringhold.backup;

import static java.util.Objects.requireNonNull;

import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.channel.WriteBufferWaterMark;
import io.ringhold.api.admin.v1.AdminGrpc;
import io.ringhold.api.admin.v1.ClusterRequest;
import io.ringhold.api.admin.v1.ClusterResponse;
import io.ringhold.api.admin.v1.Member;
import io.ringhold.api.admin.v1.ShardArc;
import io.ringhold.api.v1.ClusterMapRequest;
import io.ringhold.api.v1.ClusterMapResponse;
import io.ringhold.api.v1.KvGrpc;
import io.ringhold.client.KvClient;
import io.ringhold.client.KvClientOptions;
import io.ringhold.ring.Sharding;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.IntStream;

/// The admin API of the nodes of a cluster. kv-client offers applications only a part of it.
final class Nodes implements AutoCloseable {
  private static final Duration PAUSE = Duration.ofMillis(200);
  private static final long CALL_SECONDS_MAX = 10;
  private static final Set<Status.Code> FINAL =
      Set.of(
          Status.Code.INVALID_ARGUMENT,
          Status.Code.PERMISSION_DENIED,
          Status.Code.UNAUTHENTICATED,
          Status.Code.UNIMPLEMENTED);

  /// No frame is larger than what a connection may have unsent, which is 64 KiB by default.
  private static final WriteBufferWaterMark UNSENT_BYTES =
      new WriteBufferWaterMark(1 << 20, 2 << 20);

  final KvClientOptions options;
  private final Map<String, ManagedChannel> channels = new HashMap<>();
  private final Deque<String> addresses;

  Nodes(KvClientOptions options) {
    this(options, options.endpoints());
  }

  /// @param addresses of the nodes to ask, in place of the endpoints
  Nodes(KvClientOptions options, Collection<String> addresses) {
    this.options = options;
    this.addresses = new ArrayDeque<>(addresses);
  }

  AdminGrpc.AdminBlockingStub at(String address) {
    return AdminGrpc.newBlockingStub(channels.computeIfAbsent(address, this::connect));
  }

  private ManagedChannel connect(String address) {
    ManagedChannelBuilder<?> channel = KvClient.channels(options).apply(address);
    if (channel instanceof NettyChannelBuilder netty) {
      netty.withOption(ChannelOption.WRITE_BUFFER_WATER_MARK, UNSENT_BYTES);
    }
    return channel.build();
  }

  /// Asks node after node until one answers, or the client's deadline passes.
  ///
  /// @throws HistoryGone when a shard says so
  <T> T ask(Function<AdminGrpc.AdminBlockingStub, T> call)
      throws IOException, InterruptedException {
    for (long began = System.nanoTime(); ; Thread.sleep(PAUSE)) {
      String address = addresses.getFirst();
      try {
        return call.apply(at(address).withDeadlineAfter(CALL_SECONDS_MAX, TimeUnit.SECONDS));
      } catch (StatusRuntimeException e) {
        IOException failure = failure(address, e);
        if (failure instanceof HistoryGone
            || System.nanoTime() - began > options.deadline().toNanos()) {
          throw failure;
        }
        // A new connection reads the certificates again, and does not wait before it connects.
        requireNonNull(channels.remove(address)).shutdown();
        addresses.add(addresses.remove());
      }
    }
  }

  static final class HistoryGone extends IOException {
    private static final long serialVersionUID = 1L;

    HistoryGone(String message) {
      super(message);
    }
  }

  /// @throws BackupException when a retry would be in vain
  static IOException failure(String address, StatusRuntimeException e) {
    String message =
        "node %s: %s"
            .formatted(
                address,
                e.getCause() == null ? e.getStatus().getDescription() : e.getCause().getMessage());
    if (FINAL.contains(e.getStatus().getCode())) {
      throw new BackupException(message);
    }
    return e.getStatus().getCode() == Status.Code.OUT_OF_RANGE
        ? new HistoryGone(message)
        : new IOException(message, e);
  }

  ClusterResponse cluster() throws IOException, InterruptedException {
    ClusterResponse cluster = ask(admin -> admin.cluster(ClusterRequest.getDefaultInstance()));
    cluster.getMembersList().stream()
        .filter(member -> member.getState() == Member.State.ACTIVE)
        .map(Member::getGrpcAddress)
        .filter(address -> !addresses.contains(address))
        .forEach(addresses::add);
    return cluster;
  }

  /// The shards as this node knows them.
  static List<ShardArc> arcs(AdminGrpc.AdminBlockingStub node) {
    ClusterMapResponse map =
        KvGrpc.newBlockingStub(node.getChannel())
            .withDeadlineAfter(CALL_SECONDS_MAX, TimeUnit.SECONDS)
            .clusterMap(ClusterMapRequest.getDefaultInstance());
    Sharding sharding =
        map.getArcStartsCount() == 0
            ? Sharding.equal(map.getShardsCount())
            : Sharding.of(map.getArcStartsList());
    return IntStream.range(0, sharding.shards())
        .mapToObj(shard ->
            ShardArc.newBuilder()
                .setShard(shard)
                .setStart(sharding.arcOf(shard).start())
                .setEnd(sharding.arcOf(shard).end())
                .build())
        .toList();
  }

  @Override
  public void close() {
    channels.values().forEach(ManagedChannel::shutdownNow);
  }
}
