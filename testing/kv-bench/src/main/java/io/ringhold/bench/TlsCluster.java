package io.ringhold.bench;

import static io.ringhold.bench.RingholdCluster.NODES;

import io.ringhold.client.Access.Grant;
import io.ringhold.client.Access.Permission;
import io.ringhold.client.Access.Role;
import io.ringhold.client.KvAccess;
import io.ringhold.client.KvClient;
import io.ringhold.client.KvClientOptions;
import io.ringhold.client.KvException;
import io.ringhold.client.Login;
import io.ringhold.client.ScanRange;
import io.ringhold.client.TlsFiles;
import io.ringhold.tooling.launch.Ports;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Starts a Ringhold cluster with TLS, a password and a role, to benchmark their cost.
///
/// @param goArguments tell the Go load how to connect
record TlsCluster(Subject subject, List<String> goArguments) {
  private static final String NAME = "tls";
  private static final String USER = "bench";
  private static final Path SETSID = Path.of("/usr/bin/setsid");
  private static final Duration START = Duration.ofSeconds(60);

  /// Starts three TLS nodes with the command line of `plain`, the running cluster without TLS.
  static TlsCluster start(Subject plain, RingholdCluster.Setup setup, Servers servers)
      throws IOException, InterruptedException {
    Path files = Files.createDirectory(servers.directory().resolve(NAME)).toAbsolutePath();
    certificate(files, "ca", "");
    certificate(
        files,
        "tls",
        "-CA ca.crt -CAkey ca.key -addext subjectAltName=URI:ringhold://local/node,IP:127.0.0.1");
    int port = Ports.base(NODES);
    Path model = Path.of("/proc", plain.pids().getFirst().toString());
    var command = new ArrayList<>(List.of(Files.readString(model.resolve("cmdline")).split("\0")));
    if (Files.isExecutable(SETSID)) {
      // Linux can share the processors by session, and `kv local` gives each node its own.
      command.addFirst(SETSID.toString());
    }
    // Servers of 0.3.0 and older would refuse this file in the data directory, and ignore it here.
    Files.createFile(files.resolve("init"));
    List<Long> pids = new ArrayList<>();
    for (int node = 0; node < NODES; node++) {
      var builder =
          new ProcessBuilder(command)
              .directory(model.resolve("cwd").toRealPath().toFile())
              .redirectErrorStream(true)
              .redirectOutput(Redirect.DISCARD);
      setup.applyTo(builder.environment());
      builder.environment().putAll(settings(files, port, node));
      ProcessHandle server = builder.start().toHandle();
      servers.add(server);
      pids.add(server.pid());
    }
    TlsFiles trust = TlsFiles.trusting(files.resolve("ca.crt"));
    List<String> endpoints =
        IntStream.range(0, NODES).mapToObj(i -> "127.0.0.1:" + (port + i)).toList();
    KvClientOptions options = KvClientOptions.to(endpoints.toArray(String[]::new)).withTls(trust);
    String password =
        createUser(
            options.withTls(
                trust.withCertificate(files.resolve("tls.crt"), files.resolve("tls.key"))));
    Path passwordFile = Files.writeString(files.resolveSibling("password"), password);
    var store = new RingholdStore(options.withLogin(new Login.Password(USER, password)));
    return new TlsCluster(
        new Subject(NAME, store, pids),
        GoCallers.arguments(
            endpoints,
            "-cacert=" + trust.authorities(),
            "-user=" + USER,
            "-password-file=" + passwordFile));
  }

  private static void certificate(Path files, String name, String options)
      throws IOException, InterruptedException {
    String command =
        "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=%1$s -keyout %1$s.key -out %1$s.crt %2$s"
            .formatted(name, options);
    var openssl = new ProcessBuilder(command.split(" ")).directory(files.toFile());
    if (openssl.redirectError(Redirect.DISCARD).start().waitFor() != 0) {
      throw new IOException("this command failed: " + command);
    }
  }

  private static Map<String, String> settings(Path files, int port, int node) {
    String members =
        IntStream.range(0, NODES)
            .mapToObj(
                i -> "node-%d=127.0.0.1:%d/127.0.0.1:%d".formatted(i, port + i, port + 100 + i))
            .collect(Collectors.joining(","));
    return Map.of(
        "RINGHOLD_NODE", "node-" + node,
        "RINGHOLD_MEMBERS", members,
        "RINGHOLD_HOST", "127.0.0.1",
        "RINGHOLD_DATA_DIR", files.resolve("node-" + node).toString(),
        "RINGHOLD_TLS_DIR", files.toString(),
        "RINGHOLD_CLUSTER_INFO_DIR", files.toString(),
        "RINGHOLD_GRPC_PORT", Integer.toString(port + node),
        "RINGHOLD_RAFT_PORT", Integer.toString(port + 100 + node),
        "RINGHOLD_HTTP_PORT", Integer.toString(port + 200 + node),
        "RINGHOLD_MANAGEMENT_PORT", Integer.toString(port + 300 + node));
  }

  /// Creates the benchmark's user, and returns its password. It retries while the cluster starts.
  private static String createUser(KvClientOptions admin) throws InterruptedException {
    String password = KvAccess.newPassword();
    var grants =
        Stream.of(Permission.READ, Permission.WRITE)
            .map(verb -> new Grant(verb, "default", ScanRange.all()))
            .toList();
    long giveUp = System.nanoTime() + START.toNanos();
    while (true) {
      try (KvClient client = KvClient.connect(admin)) {
        KvAccess access = client.admin().access();
        access.setRole(new Role("bench", grants), access.list().epoch());
        access.setUser(USER, List.of("bench"), access.list().epoch());
        access.addPassword(USER, password, true, access.list().epoch());
        return password;
      } catch (KvException e) {
        if (System.nanoTime() - giveUp > 0) {
          throw e;
        }
        Thread.sleep(Duration.ofSeconds(1));
      }
    }
  }
}
