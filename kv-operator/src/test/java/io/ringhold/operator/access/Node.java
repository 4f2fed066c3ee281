package io.ringhold.operator.access;

import static io.ringhold.operator.observe.Resources.named;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Secret;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.TlsServerCredentials;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.ringhold.api.admin.v1.AccessRequest;
import io.ringhold.api.admin.v1.AccessResponse;
import io.ringhold.api.admin.v1.AddPasswordRequest;
import io.ringhold.api.admin.v1.AdminGrpc;
import io.ringhold.api.admin.v1.ChangeResponse;
import io.ringhold.api.admin.v1.ClusterRequest;
import io.ringhold.api.admin.v1.ClusterResponse;
import io.ringhold.api.admin.v1.CreateKeyspaceRequest;
import io.ringhold.api.admin.v1.DropKeyspaceRequest;
import io.ringhold.api.admin.v1.DropRoleRequest;
import io.ringhold.api.admin.v1.DropUserRequest;
import io.ringhold.api.admin.v1.Keyspace;
import io.ringhold.api.admin.v1.KeyspaceResponse;
import io.ringhold.api.admin.v1.LimitUserRequest;
import io.ringhold.api.admin.v1.Role;
import io.ringhold.api.admin.v1.SetKeyspaceQuotaRequest;
import io.ringhold.api.admin.v1.SetQuorumsRequest;
import io.ringhold.api.admin.v1.SetRoleRequest;
import io.ringhold.api.admin.v1.SetUserRequest;
import io.ringhold.api.admin.v1.User;
import io.ringhold.operator.api.KvCluster;
import io.ringhold.operator.api.KvClusterSpec;
import io.ringhold.operator.objects.KubeView;
import io.ringhold.operator.objects.TlsObjects;
import io.ringhold.operator.observe.ApiServer;
import io.ringhold.operator.observe.TlsReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/// A node that keeps users, roles and keyspaces, with TLS as the operator sets it up.
final class Node extends AdminGrpc.AdminImplBase implements AutoCloseable {
  final KvCluster cluster = named(new KvCluster(), "orders");
  final Map<String, Role> roles = new ConcurrentHashMap<>();
  final Map<String, User> users = new ConcurrentHashMap<>();
  final Map<String, AddPasswordRequest> passwords = new ConcurrentHashMap<>();
  final Map<String, LimitUserRequest> limits = new ConcurrentHashMap<>();
  final Map<String, Keyspace> keyspaces = new ConcurrentHashMap<>();
  final AtomicInteger epoch = new AtomicInteger(1);
  volatile String clusterId = "c";
  volatile boolean refusesQuotas;
  final AccessChanges changes;

  private final Server server;

  Node(ApiServer kubernetes) throws IOException {
    cluster.getSpec().tls = new KvClusterSpec.Tls();
    kubernetes.put("kvclusters", cluster);
    var nothing =
        new KubeView(
            List.of(),
            List.of(),
            List.of(),
            List.of(),
            List.of(),
            List.of(),
            true,
            KubeView.Tls.NONE);
    for (HasMetadata object : TlsObjects.of(cluster, nothing, Instant.now())) {
      kubernetes.put(object.getPlural(), object);
    }
    Secret secret = requireNonNull(TlsReader.certificate(kubernetes.client(), cluster));
    server =
        NettyServerBuilder.forAddress(
                new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0),
                TlsServerCredentials.create(
                    in(secret, TlsObjects.CERTIFICATE), in(secret, TlsObjects.KEY)))
            .addService(this)
            .build()
            .start();
    String address = "127.0.0.1:" + server.getPort();
    changes = new AccessChanges(kubernetes.client(), _ -> address);
  }

  private static InputStream in(Secret secret, String name) {
    return new ByteArrayInputStream(TlsObjects.text(secret, name).getBytes(UTF_8));
  }

  @Override
  public void cluster(ClusterRequest request, StreamObserver<ClusterResponse> out) {
    out.onNext(
        ClusterResponse.newBuilder()
            .setClusterId(clusterId)
            .setEpoch(epoch.get())
            .addAllKeyspaces(keyspaces.values())
            .build());
    out.onCompleted();
  }

  @Override
  public void access(AccessRequest request, StreamObserver<AccessResponse> out) {
    out.onNext(
        AccessResponse.newBuilder()
            .addAllRoles(roles.values())
            .addAllUsers(users.values())
            .build());
    out.onCompleted();
  }

  @Override
  public void setRole(SetRoleRequest request, StreamObserver<ChangeResponse> out) {
    roles.put(request.getRole().getName(), request.getRole());
    changed(out);
  }

  @Override
  public void dropRole(DropRoleRequest request, StreamObserver<ChangeResponse> out) {
    roles.remove(request.getName());
    changed(out);
  }

  @Override
  public void setUser(SetUserRequest request, StreamObserver<ChangeResponse> out) {
    users.put(
        request.getName(),
        User.newBuilder().setName(request.getName()).addAllRoles(request.getRolesList()).build());
    changed(out);
  }

  @Override
  public void dropUser(DropUserRequest request, StreamObserver<ChangeResponse> out) {
    users.remove(request.getName());
    changed(out);
  }

  @Override
  public void addPassword(AddPasswordRequest request, StreamObserver<ChangeResponse> out) {
    passwords.put(request.getUser(), request);
    changed(out);
  }

  @Override
  public void limitUser(LimitUserRequest request, StreamObserver<ChangeResponse> out) {
    limits.put(request.getUser(), request);
    changed(out);
  }

  @Override
  public void createKeyspace(CreateKeyspaceRequest request, StreamObserver<KeyspaceResponse> out) {
    var keyspace = Keyspace.newBuilder().setName(request.getName()).setId(epoch.get());
    store(
        request.hasAvailable() ? keyspace.setAvailable(request.getAvailable()) : keyspace,
        request.getEpoch(),
        out);
  }

  @Override
  public void setKeyspaceQuota(
      SetKeyspaceQuotaRequest request, StreamObserver<KeyspaceResponse> out) {
    if (refusesQuotas) {
      out.onError(Status.FAILED_PRECONDITION.withDescription("no quotas").asException());
    } else {
      store(keyspace(request.getName()).setQuota(request.getQuota()), request.getEpoch(), out);
    }
  }

  @Override
  public void setQuorums(SetQuorumsRequest request, StreamObserver<KeyspaceResponse> out) {
    var keyspace = keyspace(request.getName());
    keyspace.getAvailableBuilder().setQuorums(request.getQuorums());
    store(keyspace, request.getEpoch(), out);
  }

  @Override
  public void dropKeyspace(DropKeyspaceRequest request, StreamObserver<ChangeResponse> out) {
    assertThat(request.getEpoch()).isEqualTo(epoch.getAndIncrement());
    keyspaces.remove(request.getName());
    changed(out);
  }

  Keyspace.Builder keyspace(String name) {
    return requireNonNull(keyspaces.get(name)).toBuilder();
  }

  private void store(Keyspace.Builder keyspace, long readAt, StreamObserver<KeyspaceResponse> out) {
    assertThat(readAt).isEqualTo(epoch.getAndIncrement());
    keyspaces.put(keyspace.getName(), keyspace.build());
    out.onNext(KeyspaceResponse.newBuilder().setEpoch(epoch.get()).setKeyspace(keyspace).build());
    out.onCompleted();
  }

  private static void changed(StreamObserver<ChangeResponse> out) {
    out.onNext(ChangeResponse.getDefaultInstance());
    out.onCompleted();
  }

  @Override
  public void close() {
    server.shutdownNow();
  }
}
