package io.ringhold.client;

import static java.util.Objects.requireNonNull;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.ringhold.api.admin.v1.AdminGrpc;
import io.ringhold.api.admin.v1.ClusterRequest;
import io.ringhold.api.v1.ClusterMapRequest;
import io.ringhold.api.v1.ClusterMapResponse;
import io.ringhold.api.v1.KvGrpc;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Learns the cluster id from the endpoints, and checks other addresses against it (ADR 38).
final class ClusterIdVerifier implements ClientInterceptor {
  static final Metadata.Key<String> HEADER =
      Metadata.Key.of("ringhold-cluster-id", Metadata.ASCII_STRING_MARSHALLER);

  private static final Duration ENDPOINT_TIMEOUT = Duration.ofSeconds(3);
  private static final Duration FIRST_ID_TIMEOUT = Duration.ofSeconds(1);

  /// Sends one RPC without first checking the cluster id of its address.
  interface Transport {
    <Q, R> R send(RpcTarget target, MethodDescriptor<Q, R> method, Q request, Duration timeout)
        throws AttemptException;
  }

  /// The endpoint that responded first, with the cluster name and id that it reported.
  ///
  /// @param id null while an older node has not told it, and empty if that node never will
  private record Origin(String address, String name, @Nullable String id) {}

  private final Set<String> endpoints;
  private final Transport transport;
  private final AtomicReference<@Nullable Origin> origin = new AtomicReference<>();
  private final Set<String> confirmed = ConcurrentHashMap.newKeySet();
  private final Set<String> endpointsThatAnswered = ConcurrentHashMap.newKeySet();
  private volatile boolean isDisplaced;
  private volatile String recoveredId = "";

  ClusterIdVerifier(List<String> endpoints, Transport transport) {
    this.endpoints = Set.copyOf(endpoints);
    this.transport = transport;
  }

  /// Returns the cluster id, or an empty text while it is unknown.
  String id() {
    Origin known = origin.get();
    return known == null || known.id() == null ? "" : known.id();
  }

  boolean isEndpoint(String address) {
    return endpoints.contains(address);
  }

  /// Whether the cluster id at an address must be checked before a request is sent there. Addresses
  /// from the map are checked once per connection, because older nodes ignore the id header.
  /// Configured endpoints are checked only until any one has answered, so that a retry knows the
  /// cluster of the first attempt.
  boolean needsConfirmation(String address) {
    return origin.get() == null
        ? isEndpoint(address)
        : !isEndpoint(address) && !confirmed.contains(address);
  }

  /// Forgets that an address passed the cluster id check, as a reconnect may reach another node.
  void disconnected(String address) {
    confirmed.remove(address);
  }

  /// Fails unless an address leads to this cluster.
  void confirm(String address, Deadline deadline) throws AttemptException {
    try {
      mapAt(address, deadline);
    } catch (AttemptException e) {
      Throwable cause = e.failure().cause();
      if (cause == null || Status.fromThrowable(cause).getCode() != Status.Code.UNIMPLEMENTED) {
        throw e;
      }
      // The nodes of the first release have no such map, but can be administered.
      if (!isEndpoint(address)) {
        requireSameCluster(address, ClusterMapResponse.getDefaultInstance(), deadline);
      }
    }
  }

  /// Returns the map of the node at an address, and fails if that is of another cluster.
  ClusterMapResponse mapAt(String address, Deadline deadline) throws AttemptException {
    var map =
        transport.send(
            new RpcTarget(address, false),
            KvGrpc.getClusterMapMethod(),
            ClusterMapRequest.getDefaultInstance(),
            deadline.remaining());
    requireSameCluster(address, map, deadline);
    return map;
  }

  private void requireSameCluster(String address, ClusterMapResponse map, Deadline deadline)
      throws AttemptException {
    if (isEndpoint(address)) {
      learnFromEndpoint(address, map, deadline);
    } else if (isSameCluster(address, map, deadline)) {
      confirmed.add(address);
    } else {
      throw otherCluster(address);
    }
  }

  private void learnFromEndpoint(String address, ClusterMapResponse map, Deadline deadline)
      throws AttemptException {
    String told = map.getClusterId();
    if (!told.isEmpty()) {
      origin.updateAndGet(
          known -> id().isEmpty() ? new Origin(address, map.getCluster(), told) : known);
      if (!told.equals(id())) {
        throw otherCluster(address);
      }
    } else if (origin.compareAndSet(null, new Origin(address, map.getCluster(), null))) {
      try {
        // The id is asked for now, because the endpoint may be down when other nodes are needed.
        completeOrigin(Deadline.shorter(FIRST_ID_TIMEOUT, deadline.remaining().dividedBy(2)));
      } catch (AttemptException e) {
        // The endpoint works without the id, and is asked again before a learned address is used.
      }
    }
    endpointsThatAnswered.add(address);
    isDisplaced = false;
  }

  private void completeOrigin(Duration timeout) throws AttemptException {
    Origin known = requireNonNull(origin.get());
    if (known.id() == null) {
      String id = idOfOlderNode(known.address(), timeout);
      origin.compareAndSet(known, new Origin(known.address(), known.name(), id));
    }
  }

  private boolean isSameCluster(String address, ClusterMapResponse map, Deadline deadline)
      throws AttemptException {
    completeOrigin(deadline.remaining());
    String told =
        map.getClusterId().isEmpty()
            ? idOfOlderNode(address, deadline.remaining())
            : map.getClusterId();
    // Only a cluster with logins withholds its id, so this node has accepted ours.
    return (told.isEmpty() || id().isEmpty())
        ? map.getCluster().equals(requireNonNull(origin.get()).name())
        : told.equals(id());
  }

  /// Asks an older node for the cluster id. Returns an empty text if the user may not read it.
  private String idOfOlderNode(String address, Duration timeout) throws AttemptException {
    try {
      return transport
          .send(
              new RpcTarget(address, false),
              AdminGrpc.getClusterMethod(),
              ClusterRequest.getDefaultInstance(),
              timeout)
          .getClusterId();
    } catch (AttemptException e) {
      if (e.failure().reason().equals("PERMISSION_DENIED")) {
        return "";
      }
      throw e;
    }
  }

  private static AttemptException otherCluster(String address) {
    return new AttemptException(GrpcErrorClassifier.otherCluster(address, Map.of()));
  }

  /// Asks every configured endpoint, and returns whether they have left the client's cluster for a
  /// recovery of it. No endpoint may answer from the old cluster. In addition, either all must
  /// answer from another cluster, or one that used to answer from the old cluster must.
  boolean leadToRecovery() {
    Set<String> refusing = new HashSet<>();
    String recovered = null;
    boolean isStillThere = false;
    for (String endpoint : endpoints) {
      try {
        mapAt(endpoint, Deadline.in(ENDPOINT_TIMEOUT));
        isStillThere = true;
      } catch (AttemptException e) {
        if (e.failure().reason().equals(AttemptFailure.WRONG_CLUSTER)) {
          refusing.add(endpoint);
          if (id().equals(e.failure().metadata().get("recovered_from"))) {
            recovered = e.failure().metadata().get("cluster_id");
          }
        }
      }
    }
    if (isStillThere) {
      endpointsThatAnswered.removeAll(refusing);
    }
    boolean haveLeft =
        !isStillThere
            && (refusing.equals(endpoints)
                || !Collections.disjoint(refusing, endpointsThatAnswered));
    isDisplaced = haveLeft && recovered == null;
    if (haveLeft && recovered != null) {
      recoveredId = recovered;
      return true;
    }
    return false;
  }

  /// Whether the endpoints had left for a cluster that is no recovery of the client's, when they
  /// were asked last.
  boolean isDisplaced() {
    return isDisplaced;
  }

  /// Fixes the cluster id to that of the recovery which `replaced` has found. Otherwise the first
  /// endpoint to answer would decide, and it may lead to a third cluster.
  void succeed(ClusterIdVerifier replaced) {
    Origin before = requireNonNull(replaced.origin.get());
    origin.set(new Origin(before.address(), before.name(), replaced.recoveredId));
  }

  @Override
  public <Q, R> ClientCall<Q, R> interceptCall(
      MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
    return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
      @Override
      public void start(Listener<R> listener, Metadata headers) {
        if (!id().isEmpty()) {
          headers.put(HEADER, id());
        }
        super.start(listener, headers);
      }
    };
  }
}
