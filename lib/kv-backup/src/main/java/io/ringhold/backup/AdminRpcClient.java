package io.ringhold.backup;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import com.google.common.base.Throwables;
import com.google.rpc.ErrorInfo;
import com.google.rpc.RetryInfo;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.channel.WriteBufferWaterMark;
import io.grpc.stub.MetadataUtils;
import io.ringhold.api.admin.v1.AdminGrpc;
import io.ringhold.api.admin.v1.ClusterRequest;
import io.ringhold.api.admin.v1.ClusterResponse;
import io.ringhold.api.admin.v1.Member;
import io.ringhold.api.admin.v1.ShardArc;
import io.ringhold.api.status.StatusDetails;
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
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.IntStream;

/// Calls the nodes' admin gRPC API with failover; kv-client offers only a part of that API. All
/// calls stay in one cluster, wherever the addresses of its members lead from here.
final class AdminRpcClient implements AutoCloseable {
  private static final Duration PAUSE = Duration.ofMillis(200);
  private static final long CALL_SECONDS_MAX = 10;
  private static final Set<Status.Code> FINAL =
      Set.of(
          Status.Code.INVALID_ARGUMENT,
          Status.Code.PERMISSION_DENIED,
          Status.Code.UNAUTHENTICATED,
          Status.Code.UNIMPLEMENTED);

  /// Netty's write buffer limits, raised from the default 64 KiB because they also cap frame sizes.
  private static final WriteBufferWaterMark UNSENT_BYTES =
      new WriteBufferWaterMark(1 << 20, 2 << 20);

  private static final Metadata.Key<String> CLUSTER_ID =
      Metadata.Key.of("ringhold-cluster-id", Metadata.ASCII_STRING_MARSHALLER);

  final KvClientOptions options;
  private final Map<String, ManagedChannel> channels = new HashMap<>();
  private final Deque<String> addresses;

  /// The addresses whose current connection was checked to reach a node with our cluster id.
  private final Set<String> confirmed = new HashSet<>();

  private volatile String clusterId;

  AdminRpcClient(KvClientOptions options) {
    this(options, options.endpoints(), "");
  }

  /// @param addresses the nodes to ask, in place of the endpoints in `options`
  /// @param clusterId the only cluster to talk to; if empty, the first that answers [#cluster]
  AdminRpcClient(KvClientOptions options, Collection<String> addresses, String clusterId) {
    this.options = options;
    this.addresses = new ArrayDeque<>(new LinkedHashSet<>(addresses));
    this.clusterId = clusterId;
  }

  String clusterId() {
    return clusterId;
  }

  AdminGrpc.AdminBlockingStub at(String address) {
    return AdminGrpc.newBlockingStub(channel(address))
        .withInterceptors(new ConnectTimeout(connection(address), options.attemptTimeout()));
  }

  /// Returns a channel for asynchronous calls. They need a deadline, as they may wait to connect.
  Channel channel(String address) {
    var headers = new Metadata();
    headers.put(CLUSTER_ID, clusterId);
    return ClientInterceptors.intercept(
        connection(address), MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  private ManagedChannel connection(String address) {
    return channels.computeIfAbsent(address, this::connect);
  }

  /// Throws unless the node at the address has our cluster id, because older nodes ignore the
  /// cluster id header. Configured endpoints and addresses confirmed before are not checked.
  private void confirm(String address) {
    if (options.endpoints().contains(address) || confirmed.contains(address)) {
      return;
    }
    try {
      var node = at(address).withDeadlineAfter(CALL_SECONDS_MAX, TimeUnit.SECONDS);
      if (!node.cluster(ClusterRequest.getDefaultInstance()).getClusterId().equals(clusterId)) {
        throw Status.UNAVAILABLE
            .withDescription("it belongs to another cluster")
            .asRuntimeException();
      }
    } catch (StatusRuntimeException e) {
      // A node of another cluster may refuse our login, and that is no reason to give up.
      throw Status.UNAVAILABLE.withDescription(reason(e)).asRuntimeException();
    }
    confirmed.add(address);
  }

  private ManagedChannel connect(String address) {
    ManagedChannelBuilder<?> channel = KvClient.channels(options).apply(address);
    if (channel instanceof NettyChannelBuilder netty) {
      netty.withOption(ChannelOption.WRITE_BUFFER_WATER_MARK, UNSENT_BYTES);
    }
    return channel.build();
  }

  /// Tries a call on node after node until one succeeds, or fails in a way that no retry can mend.
  /// It also gives up once the client's deadline has passed and over half of the addresses were
  /// tried, since one hung node can use up the whole deadline.
  ///
  /// @throws HistoryGone if a shard no longer has the requested part of its change history
  <T> T ask(Function<AdminGrpc.AdminBlockingStub, T> call)
      throws IOException, InterruptedException {
    Set<String> ofOtherCluster = new HashSet<>();
    Set<String> asked = new HashSet<>();
    for (long began = System.nanoTime(); ; Thread.sleep(PAUSE)) {
      String address = addresses.getFirst();
      try {
        confirm(address);
        return call.apply(at(address).withDeadlineAfter(CALL_SECONDS_MAX, TimeUnit.SECONDS));
      } catch (StatusRuntimeException e) {
        if (isWrongCluster(e)
            && ofOtherCluster.add(address)
            && ofOtherCluster.containsAll(options.endpoints())) {
          throw replaced();
        }
        IOException failure = failure(address, e);
        asked.add(address);
        boolean isLate = System.nanoTime() - began > options.deadline().toNanos();
        if (failure instanceof HistoryGone || (isLate && asked.size() > addresses.size() / 2)) {
          // After a recovery, the endpoints of the lost nodes may never answer again.
          if (!(failure instanceof HistoryGone)
              && options.endpoints().stream().anyMatch(ofOtherCluster::contains)) {
            throw replaced();
          }
          throw failure;
        }
        // A new connection reads the certificates again, and does not wait before it connects.
        requireNonNull(channels.remove(address)).shutdown();
        confirmed.remove(address);
        addresses.add(addresses.remove());
      }
    }
  }

  private static boolean isWrongCluster(StatusRuntimeException e) {
    return errorInfo(e).filter(info -> info.getReason().equals("WRONG_CLUSTER")).isPresent();
  }

  private static Optional<ErrorInfo> errorInfo(StatusRuntimeException e) {
    return StatusDetails.find(e, ErrorInfo.class);
  }

  /// Returns the node's error message, or a plain one in place of a message of gRPC or Netty.
  static String reason(StatusRuntimeException e) {
    String said =
        requireNonNullElse(
            e.getStatus().getDescription(), "it has ended the call without a reason");
    if (errorInfo(e).isPresent()) {
      return said;
    }
    Throwable root = Throwables.getRootCause(e);
    String cause = root.equals(e) ? said : requireNonNullElse(root.getMessage(), said);
    if (e.getStatus().getCode() == Status.Code.DEADLINE_EXCEEDED
        || cause.startsWith("Keepalive failed")) {
      return "it did not answer in time";
    }
    if (e.getStatus().getCode() == Status.Code.UNIMPLEMENTED || cause.contains("not SETTINGS")) {
      return "this is not the gRPC port of a Ringhold node, or the node is too old for this command";
    }
    if (cause.contains("Network closed for unknown reason")) {
      return "it closed the connection; if the nodes speak TLS, give their authority with --cacert";
    }
    // Netty puts the name of its system call in front, as in "connect(..) failed: Connection
    // refused".
    return cause.replaceFirst("^\\w+\\(\\.\\.\\) failed[^:]*: ", "");
  }

  private static BackupException replaced() {
    return new BackupException(
        "another cluster answers at this address now, so the work has stopped. Check the endpoints. A new or recovered cluster needs a new repository, which begins with kv backup create");
  }

  static final class HistoryGone extends IOException {
    private static final long serialVersionUID = 1L;

    HistoryGone(String message) {
      super(message);
    }
  }

  /// Converts a failed call to an [IOException], or throws [BackupException] if no retry can help.
  static IOException failure(String address, StatusRuntimeException e) {
    String message = "node %s: %s".formatted(address, reason(e));
    if (FINAL.contains(e.getStatus().getCode()) && !asksForRetry(e)) {
      throw new BackupException(message);
    }
    return e.getStatus().getCode() == Status.Code.OUT_OF_RANGE
        ? new HistoryGone(message)
        : new IOException(message, e);
  }

  /// Whether the node asks for a retry, as when a stream's token has expired and may be renewed.
  private static boolean asksForRetry(StatusRuntimeException e) {
    return StatusDetails.find(e, RetryInfo.class).isPresent();
  }

  ClusterResponse cluster() throws IOException, InterruptedException {
    ClusterResponse cluster = ask(admin -> admin.cluster(ClusterRequest.getDefaultInstance()));
    if (clusterId.isEmpty()) {
      clusterId = cluster.getClusterId();
    } else if (!clusterId.equals(cluster.getClusterId())) {
      throw replaced();
    }
    cluster.getMembersList().stream()
        .filter(member -> member.getState() == Member.State.ACTIVE)
        .map(Member::getGrpcAddress)
        .filter(address -> !addresses.contains(address))
        .forEach(addresses::add);
    return cluster;
  }

  /// Returns the hash range of each shard, from the cluster map of the given node.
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
