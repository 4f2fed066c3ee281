package io.ringhold.verify;

import static io.ringhold.verify.Timeouts.HALF;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.TlsChannelCredentials;
import io.ringhold.client.Access.Grant;
import io.ringhold.client.Access.Permission;
import io.ringhold.client.Access.Role;
import io.ringhold.client.Condition;
import io.ringhold.client.Keyspace;
import io.ringhold.client.KvAccess;
import io.ringhold.client.KvClient;
import io.ringhold.client.KvException;
import io.ringhold.client.Login;
import io.ringhold.client.Operation;
import io.ringhold.client.Scan;
import io.ringhold.client.ScanRange;
import io.ringhold.client.Scope;
import io.ringhold.client.TlsFiles;
import io.ringhold.fixtures.Authority;
import io.ringhold.fixtures.Authority.Identity;
import io.ringhold.fixtures.Issuer;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.stream.Gatherers;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.extension.RegisterExtension;

/// For tests on a cluster with certificates, users and roles.
@SuppressWarnings("NullAway.Init") // each test starts its cluster
abstract class WithUsers {
  static final String INSIDE = "order:";
  static final String NODE = "uri:ringhold://verify/node,ip:127.0.0.1";
  static final Authority AUTHORITY = new Authority();
  static final Issuer ISSUER = new Issuer();

  /// Others change the cluster, too; and a new one needs a moment to learn what its nodes can do.
  private static final Set<String> PASSING = Set.of("EPOCH_OLD", "BUILD_TOO_OLD");

  @RegisterExtension final Clusters clusters = new Clusters();

  private final List<ManagedChannel> channels = new ArrayList<>();
  final Map<String, String> passwords = new LinkedHashMap<>();
  private int loggedBefore;
  Path files;
  ProcessCluster cluster;

  void makeCertificates(Clusters owner) throws Exception {
    files = owner.directory();
    Files.writeString(files.resolve("ca.crt"), AUTHORITY.pem());
    write("tls", NODE);
    write("admin", "uri:ringhold://verify/admin");
    Files.writeString(files.resolve("issuers.json"), ISSUER.file());
  }

  /// One node that other tests use, too. It is without their users, keyspaces and keys.
  void useSharedNode() throws Exception {
    cluster = clusters.shared("secure node", owner -> start(owner, owner.prepare(1, 2), HALF));
    files = Path.of(cluster.node(0).environment().getOrDefault("RINGHOLD_TLS_DIR", ""));
    try (var client = admin()) {
      removeEverything(client);
    }
    loggedBefore = cluster.node(0).output().size();
  }

  private static void removeEverything(KvClient client) {
    KvAccess access = client.admin().access();
    access.list().users().forEach(user -> change(access, at -> access.dropUser(user.name(), at)));
    access.list().roles().forEach(role -> change(access, at -> access.dropRole(role.name(), at)));
    for (Keyspace keyspace : client.admin().cluster().known().keyspaces()) {
      if (!keyspace.name().equals("default")) {
        change(access, at -> client.admin().dropKeyspace(keyspace.name(), at));
      }
    }
    List<Operation> deletes = new ArrayList<>();
    try (Scan all = client.scan("", ScanRange.all())) {
      all.forEachRemaining(entry -> deletes.add(Operation.delete(entry.key())));
    }
    deletes.stream()
        .gather(Gatherers.windowFixed(500))
        .forEach(some -> client.batch("", some, Scope.PER_SHARD));
  }

  /// One node, with a protection removed.
  void start(Defect defect, Timeouts timeouts) throws Exception {
    start(clusters, clusters.prepare(1, 2, defect), timeouts);
  }

  void start(int nodes, Timeouts timeouts) throws Exception {
    start(clusters, clusters.prepare(nodes, 2), timeouts);
  }

  ProcessCluster start(Clusters owner, ProcessCluster prepared, Timeouts timeouts)
      throws Exception {
    makeCertificates(owner);
    cluster = timeouts.on(prepared);
    cluster.set("RINGHOLD_TLS_DIR", files.toString());
    cluster.nodes().forEach(ServerProcess::start);
    try (var client = admin()) {
      await()
          .atMost(Duration.ofSeconds(90))
          .failFast(() -> !cluster.node(0).isRunning())
          .ignoreExceptions()
          .until(() -> client.put("", new byte[1], new byte[0], Condition.NONE) != null);
    }
    return cluster;
  }

  /// What the first node has written during this test.
  List<String> log() {
    return cluster.node(0).output().stream().skip(loggedBefore).toList();
  }

  void write(String name, String names) throws Exception {
    install(name, AUTHORITY.identity(names));
  }

  void install(String name, Identity identity) throws Exception {
    Files.writeString(files.resolve(name + ".crt"), identity.certificate());
    Files.writeString(files.resolve(name + ".key"), identity.key());
  }

  private TlsFiles trust() {
    return TlsFiles.trusting(files.resolve("ca.crt"));
  }

  KvClient admin() {
    return KvClient.connect(
        cluster
            .options()
            .withTls(
                trust().withCertificate(files.resolve("admin.crt"), files.resolve("admin.key"))));
  }

  KvClient client(String user, String password) {
    return KvClient.connect(
        cluster.options().withTls(trust()).withLogin(new Login.Password(user, password)));
  }

  @AfterEach
  void disconnect() {
    channels.forEach(ManagedChannel::shutdownNow);
  }

  ManagedChannel channel(String certificate) throws IOException {
    var credentials =
        TlsChannelCredentials.newBuilder().trustManager(files.resolve("ca.crt").toFile());
    if (!certificate.isEmpty()) {
      credentials.keyManager(
          files.resolve(certificate + ".crt").toFile(),
          files.resolve(certificate + ".key").toFile());
    }
    var channel =
        Grpc.newChannelBuilder(ProcessCluster.endpoint(cluster.node(0)), credentials.build())
            .build();
    channels.add(channel);
    return channel;
  }

  static void change(KvAccess access, LongFunction<?> change) {
    await()
        .atMost(Duration.ofSeconds(30))
        .pollDelay(Duration.ZERO)
        .ignoreExceptionsMatching(
            e -> e instanceof KvException refused && PASSING.contains(refused.reason()))
        .until(() -> change.apply(access.list().epoch()) != null);
  }

  private void user(KvAccess access, String name, Grant... grants) {
    String password = KvAccess.newPassword();
    change(access, epoch -> access.setRole(new Role(name, List.of(grants)), epoch));
    change(access, epoch -> access.setUser(name, List.of(name), epoch));
    change(access, epoch -> access.addPassword(name, password, false, epoch));
    passwords.put(name, password);
  }

  private static Grant keys(Permission permission) {
    return new Grant(permission, "default", ScanRange.prefix(INSIDE.getBytes(UTF_8)));
  }

  void users() {
    try (var client = admin()) {
      KvAccess access = client.admin().access();
      user(access, "reader", keys(Permission.READ));
      user(access, "writer", keys(Permission.WRITE));
      user(access, "editor", keys(Permission.READ), keys(Permission.WRITE));
      user(access, "observer", Grant.of(Permission.OBSERVE));
      user(access, "boss", Grant.of(Permission.ADMIN));
      user(access, "idle");
    }
  }

  /// A page of the first node's management port.
  String management(String path) throws Exception {
    ServerProcess node = cluster.node(0);
    String scheme = node.environment().containsKey("RINGHOLD_TLS_DIR") ? "https" : "http";
    URI uri = URI.create(scheme + "://127.0.0.1:" + TlsIT.port(node, "MANAGEMENT") + path);
    try (var http =
        HttpClient.newBuilder().sslContext(AUTHORITY.trusting(null, "TLSv1.3")).build()) {
      return http.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString()).body();
    }
  }

  String jcmd(String command) throws IOException {
    String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
    var process = new ProcessBuilder(jcmd, Long.toString(cluster.node(0).pid()), command).start();
    return new String(process.getInputStream().readAllBytes(), UTF_8);
  }
}
