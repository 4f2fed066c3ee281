package io.ringhold.client;

import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.ringhold.client.Link.Slot;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Opens each [Link] of a client on its first use, keeps it, and ends it.
final class OpenLinks {
  private static final Metadata.Key<String> NO_FORWARD =
      Metadata.Key.of("ringhold-no-forward", Metadata.ASCII_STRING_MARSHALLER);

  private final Function<String, ManagedChannelBuilder<?>> connecting;
  private final EpochInterceptor epochs;
  private final ClusterIdVerifier verifier;
  private final Duration attemptTimeout;
  private final Duration connectTimeout;
  private final Map<Slot, Link> links = new ConcurrentHashMap<>();

  /// All open channels, including those of removed links that an attempt or stream may still use.
  private final Set<ManagedChannel> connections = ConcurrentHashMap.newKeySet();

  private final BatchingBarrier writeBarrier = new BatchingBarrier();
  private final TxnPacer<NodePipeline.Waiting> pacer = TxnPacer.of(NodePipeline::sendAll);

  /// The failure for all attempts once the client is closed or its cluster replaced; null before.
  private final AtomicReference<@Nullable AttemptFailure> end = new AtomicReference<>();

  OpenLinks(
      Function<String, ManagedChannelBuilder<?>> connecting,
      EpochInterceptor epochs,
      ClusterIdVerifier verifier,
      Duration attemptTimeout,
      Duration connectTimeout) {
    this.connecting = connecting;
    this.epochs = epochs;
    this.verifier = verifier;
    this.attemptTimeout = attemptTimeout;
    this.connectTimeout = connectTimeout;
  }

  void requireOpen() throws AttemptException {
    AttemptFailure why = end.get();
    if (why != null) {
      throw new AttemptException(why);
    }
  }

  /// Returns a connection to a node, and opens it if necessary. The caller must release it.
  Link acquire(Slot slot) throws AttemptException {
    while (true) {
      requireOpen();
      var link = links.computeIfAbsent(slot, this::connect);
      if (end.get() != null) {
        // The links have been ended meanwhile, perhaps without this one.
        endConnections();
      } else if (link.acquire()) {
        return link;
      }
    }
  }

  /// Retires a link, which closes after its running calls. The next attempt opens a new one.
  void remove(Link link) {
    if (links.remove(link.slot(), link)) {
      link.release();
    }
  }

  /// Closes the connections to all addresses but these, once their running calls have ended.
  void retain(Set<String> addresses) {
    links.forEach((slot, link) -> {
      if (!addresses.contains(slot.address()) && links.remove(slot, link)) {
        verifier.disconnected(slot.address());
        link.release();
      }
    });
  }

  private Link connect(Slot slot) {
    String address = slot.address();
    var forbidding = new Metadata();
    forbidding.put(NO_FORWARD, "1");
    var connection = connecting.apply(address).build();
    connections.removeIf(ManagedChannel::isTerminated);
    connections.add(connection);
    var channel = ClientInterceptors.intercept(connection, epochs, verifier);
    return new Link(
        slot,
        connection,
        new NodePipeline(address, channel, attemptTimeout, writeBarrier, pacer),
        new NodePipeline(
            address,
            ClientInterceptors.intercept(
                channel, MetadataUtils.newAttachHeadersInterceptor(forbidding)),
            attemptTimeout,
            writeBarrier,
            pacer),
        connectTimeout);
  }

  boolean isReplaced() {
    return AttemptFailure.OF_OTHER_CLUSTER.equals(end.get());
  }

  /// Ends all links for good, because the endpoints lead to a recovery of the cluster.
  void endAsReplaced() {
    if (end.compareAndSet(null, AttemptFailure.OF_OTHER_CLUSTER)) {
      endConnections();
    }
  }

  void close() {
    end.set(AttemptFailure.CLOSED);
    endConnections();
  }

  /// Shuts all connections down. If the client was closed, running calls are cancelled. If the
  /// cluster was replaced, they may finish, so that their outcome does not stay unknown.
  private void endConnections() {
    if (isReplaced()) {
      retain(Set.of());
    } else {
      connections.forEach(ManagedChannel::shutdownNow);
    }
  }
}
