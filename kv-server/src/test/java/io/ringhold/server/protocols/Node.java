package io.ringhold.server.protocols;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.grpc.Channel;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.TlsChannelCredentials;
import io.ringhold.client.Access.Grant;
import io.ringhold.client.Access.Permission;
import io.ringhold.client.Access.Quota;
import io.ringhold.client.Access.Role;
import io.ringhold.client.Keyspace;
import io.ringhold.client.KvAccess;
import io.ringhold.client.KvClient;
import io.ringhold.client.KvClientOptions;
import io.ringhold.client.KvException;
import io.ringhold.client.Login;
import io.ringhold.client.ScanRange;
import io.ringhold.client.TlsFiles;
import io.ringhold.fixtures.AccessMatrix;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongFunction;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.eclipse.microprofile.config.ConfigProvider;

/// The ports of the [SecureNode], for one test. Nothing is deleted between tests, so a test that
/// needs certain values or changes a user has keys or a user of its own.
final class Node implements AutoCloseable {
  /// Begins the keys of the keyspace `default` that `reader`, `writer` and `editor` may use.
  static final String INSIDE = "order:";

  static final Duration PATIENCE = Duration.ofMinutes(1);

  /// The node changes the cluster, too; and a new one needs a moment to learn what it can do.
  private static final Set<String> PASSING = Set.of("EPOCH_OLD", "BUILD_TOO_OLD");

  private static final Map<String, String> PASSWORDS = new ConcurrentHashMap<>();

  final Path files = Path.of(setting("ringhold.tls-dir"));
  final KvClient admin;

  private final String endpoint = "127.0.0.1:" + setting("ringhold.grpc-port");
  private final List<ManagedChannel> channels = new ArrayList<>();
  private final ManagedChannel withoutCertificate;
  private final HttpClient http;

  Node() throws IOException, GeneralSecurityException {
    admin =
        KvClient.connect(
            options()
                .withTls(
                    trust()
                        .withCertificate(files.resolve("admin.crt"), files.resolve("admin.key"))));
    withoutCertificate = channel("");
    http =
        HttpClient.newBuilder().sslContext(SecureNode.AUTHORITY.trusting(null, "TLSv1.3")).build();
    if (PASSWORDS.isEmpty()) {
      await().ignoreExceptions().until(() -> management("/q/health/ready").statusCode() == 200);
      user("reader", inside(Permission.READ));
      user("writer", inside(Permission.WRITE));
      user("editor", inside(Permission.READ), inside(Permission.WRITE));
      user("observer", Grant.of(Permission.OBSERVE));
      user("boss", Grant.of(Permission.ADMIN));
      user("idle");
    }
  }

  static String setting(String name) {
    return ConfigProvider.getConfig().getValue(name, String.class);
  }

  static ConditionFactory await() {
    return Awaitility.await()
        .atMost(PATIENCE)
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(50));
  }

  static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }

  static Grant inside(Permission permission) {
    return new Grant(permission, "default", ScanRange.prefix(bytes(INSIDE)));
  }

  /// Changes the cluster at its current epoch.
  void change(LongFunction<?> change) {
    await()
        .ignoreExceptionsMatching(
            e -> e instanceof KvException refused && PASSING.contains(refused.reason()))
        .until(() -> change.apply(access().list().epoch()) != null);
  }

  KvAccess access() {
    return admin.admin().access();
  }

  /// Creates a user with a password, and a role of the same name.
  void user(String name, Grant... grants) {
    String password = KvAccess.newPassword();
    change(epoch -> access().setRole(new Role(name, List.of(grants)), epoch));
    change(epoch -> access().setUser(name, List.of(name), epoch));
    change(epoch -> access().addPassword(name, password, false, epoch));
    PASSWORDS.put(name, password);
  }

  void keyspace(String name) {
    change(epoch -> admin.admin().createKeyspace(name, Keyspace.Limits.UNCHANGED, epoch));
  }

  void limit(String user, Quota quota) {
    change(epoch -> access().limitUser(user, quota, epoch));
  }

  static Collection<String> passwords() {
    return PASSWORDS.values();
  }

  /// A wrong one for a user that does not exist.
  static String password(String user) {
    return PASSWORDS.getOrDefault(user, "wrong");
  }

  static String basic(String user) {
    return Base64.getEncoder().encodeToString(bytes(user + ":" + password(user)));
  }

  private TlsFiles trust() {
    return TlsFiles.trusting(files.resolve("ca.crt"));
  }

  private KvClientOptions options() {
    return KvClientOptions.to(endpoint).withDeadline(PATIENCE);
  }

  KvClient client(String user) {
    return client(user, password(user));
  }

  KvClient client(String user, String password) {
    return KvClient.connect(
        options().withTls(trust()).withLogin(new Login.Password(user, password)));
  }

  /// A new connection: the node closes one that sends much and never logs in.
  ///
  /// @param certificate the name of its files, or empty for none
  ManagedChannel channel(String certificate) throws IOException {
    var credentials =
        TlsChannelCredentials.newBuilder().trustManager(files.resolve("ca.crt").toFile());
    if (!certificate.isEmpty()) {
      credentials.keyManager(
          files.resolve(certificate + ".crt").toFile(),
          files.resolve(certificate + ".key").toFile());
    }
    ManagedChannel channel = Grpc.newChannelBuilder(endpoint, credentials.build()).build();
    channels.add(channel);
    return channel;
  }

  /// For a user that exists. All of them share one connection.
  Channel as(String user) {
    return AccessMatrix.as(withoutCertificate, user, requireNonNull(PASSWORDS.get(user)));
  }

  /// @param user empty for none
  /// @param line the method, the path and perhaps a body; each character is one byte
  HttpResponse<String> send(String user, String line, String... headers)
      throws IOException, InterruptedException {
    return send(user, line, BodyHandlers.ofString(ISO_8859_1), headers);
  }

  <T> HttpResponse<T> send(String user, String line, BodyHandler<T> body, String... headers)
      throws IOException, InterruptedException {
    String[] parts = line.split(" ", 3);
    var request =
        request("quarkus.http.test-ssl-port", "/api/v1/" + parts[1])
            .method(
                parts[0],
                HttpRequest.BodyPublishers.ofString(parts.length > 2 ? parts[2] : "", ISO_8859_1));
    if (!user.isEmpty()) {
      request.header("Authorization", "Basic " + basic(user));
    }
    if (headers.length > 0) {
      request.headers(headers);
    }
    return http.send(request.build(), body);
  }

  /// Sends what Java's client refuses to, as `boss`.
  ///
  /// @param line the method and the whole path
  /// @return the head of the answer, and the first line of its body
  String sendAsTyped(String line, String... headers) throws IOException {
    int port = Integer.parseInt(setting("quarkus.http.test-ssl-port"));
    try (var socket =
        http.sslContext().getSocketFactory().createSocket(InetAddress.getLoopbackAddress(), port)) {
      socket.setSoTimeout((int) PATIENCE.toMillis());
      String login = " HTTP/1.1\r\nAuthorization: Basic " + basic("boss") + "\r\n";
      socket
          .getOutputStream()
          .write(bytes(line + login + String.join("\r\n", headers) + "\r\n\r\n"));
      var answer = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
      return answer.lines().takeWhile(one -> !one.isEmpty()).toList() + answer.readLine();
    }
  }

  /// The line for [#send] that runs a statement.
  static String sql(String statement) {
    return "POST sql {\"statement\": \"" + statement + "\"}";
  }

  /// A page of the management port.
  HttpResponse<String> management(String path) throws IOException, InterruptedException {
    return http.send(
        request("quarkus.management.test-port", path).build(), BodyHandlers.ofString());
  }

  private static HttpRequest.Builder request(String port, String path) {
    return HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + setting(port) + path))
        .timeout(PATIENCE);
  }

  @Override
  public void close() {
    admin.close();
    channels.forEach(ManagedChannel::shutdownNow);
    http.shutdownNow();
  }
}
