package io.ringhold.verify;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringhold.client.Access.Grant;
import io.ringhold.client.Access.Permission;
import io.ringhold.client.Access.Role;
import io.ringhold.client.Condition;
import io.ringhold.client.Keyspace;
import io.ringhold.client.KvAdmin;
import io.ringhold.client.KvClient;
import io.ringhold.client.KvException;
import io.ringhold.client.ScanRange;
import io.ringhold.verify.byname.Families;
import io.ringhold.verify.byname.Lookups;
import io.ringhold.verify.byname.Metadata;
import io.ringhold.verify.byname.Need;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Test;

/// What nodes on a JVM reach by name must be registered for a native image. See
/// docs/internals/native.md.
class NativeMetadataIT extends WithUsers {
  private static final Path NATIVE =
      Path.of(System.getProperty("ringhold.home", "../.."), "kv-server/native");

  /// Status, method, path and body. Each may be repeated.
  private static final String REQUESTS =
      """
      200 PUT /kv/ada?ttl=600 {"age":36}
      200 GET /kv/ada
      404 GET /kv/nobody
      200 POST /counters/visits?increment=1
      200 POST /kv/batch {"operations":[{"put":{"key":"bob","value":"1"}}]}
      200 GET /kv/range?from=a&to=z
      200 GET /kv/range?from=a&to=z&snapshot=true
      200 POST /txn {"reads":[{"key":"ada"}],"writes":[{"put":{"key":"bob","value":"1"}},{"delete":{"key":"eve"}}]}
      200 POST /sql {"statement":"SELECT key, age FROM default WHERE key LIKE 'a%' LIMIT 5"}
      200 POST /sql {"statement":"UPDATE default SET value = '2' WHERE key IN ('bob', 'eve')"}
      400 POST /sql {"statement":"SELECT FROM WHERE"}
      200 POST /kv/ada?keyspace=carts&increment=1
      200 GET /cluster
      200 GET /stats
      200 GET /access
      """;

  @Test
  void allThatAClusterReachesByNameIsRegistered() throws Exception {
    var lookups = new Lookups(clusters.directory());
    var options = new ArrayList<>(lookups.options());
    options.add("@" + NATIVE.resolve("run.args"));
    // With an agent the nodes have no AOT cache, and would verify each class as they start.
    options.addAll(List.of("-XX:+UnlockDiagnosticVMOptions", "-XX:-BytecodeVerificationRemote"));
    ProcessCluster prepared = clusters.prepare(3, 1);
    prepared.set("JDK_JAVA_OPTIONS", options.stream().collect(joining("\" \"", "\"", "\"")));
    start(clusters, prepared, Timeouts.FULL);
    try (var client = admin()) {
      serve(client);
      splitAndFailOver(client);
    }

    Map<Need, String> seen = lookups.seen();
    Map<Need, String> needs = Families.complete(seen, ServerProcess.packaged());
    Path file = NATIVE.resolve("reachability-metadata.json");
    if (Boolean.getBoolean("ringhold.rewrite")) {
      Files.writeString(file, new Metadata(needs.keySet()).text());
    }
    String registered = Files.readString(file);
    assertThat(Metadata.parse(registered).missing(needs))
        .as(
            "reached by name, but not registered. To register it: "
                + "make test-processes ITS=NativeMetadataIT FLAGS=-Dringhold.rewrite=true")
        .isEmpty();

    // The negative controls: the nodes themselves must miss each of these entries.
    for (String name :
        List.of(
            "io.ringhold.server.raft.ratis.Transport",
            "io.ringhold.server.raft.ratis.RatisMeters",
            "org.apache.ratis.server.impl.ServerImplUtils",
            "org.apache.ratis.grpc.server.GrpcServices",
            "org.apache.ratis.thirdparty.com.google.protobuf.ExtensionRegistry",
            "ringhold-build.properties")) {
      assertThat(Metadata.parse(registered.replace(name, "other")).missing(seen))
          .as("without %s", name)
          .anyMatch(line -> line.matches("\\w+ " + name + "[ ,].*"));
    }
  }

  private void serve(KvClient client) throws Exception {
    var access = client.admin().access();
    var role = new Role("all", List.of(Grant.of(Permission.ADMIN)));
    eventually(() -> access.setRole(role, access.list().epoch()));
    eventually(() -> access.setUser("ada", List.of("all"), access.list().epoch()));
    eventually(() -> {
      var known = client.admin().cluster().known();
      if (known.keyspaces().size() == 1) {
        client
            .admin()
            .createAvailableKeyspace(
                "carts",
                Keyspace.Limits.UNCHANGED,
                Keyspace.Policy.COUNTER,
                new Keyspace.Quorums(3, 2, 2),
                known.epoch());
      }
    });
    try (var http =
        HttpClient.newBuilder().sslContext(AUTHORITY.trusting(null, "TLSv1.3")).build()) {
      REQUESTS.lines().forEach(line -> eventually(() -> ask(http, line)));
    }
    eventually(() -> client.acquire("", "job", new byte[1], Duration.ofSeconds(10)).close());
    assertThat(management("/q/metrics")).contains("ringhold_");
    assertThat(management("/q/health/live")).contains("UP").doesNotContain("DOWN");
  }

  private void ask(HttpClient http, String line) throws Exception {
    String[] words = (line + " ").split(" ", 4);
    String api = "https://127.0.0.1:" + TlsIT.port(cluster.node(0), "HTTP") + "/api/v1";
    var request =
        HttpRequest.newBuilder(URI.create(api + words[2]))
            .method(words[1], BodyPublishers.ofString(words[3]))
            .header(
                "Authorization", "Bearer " + ISSUER.token("ada", "verify", Duration.ofHours(1)));
    var answer = http.send(request.build(), BodyHandlers.ofString());
    assertThat(answer.statusCode()).as("%s: %s", line, answer.body()).hasToString(words[0]);
  }

  private void splitAndFailOver(KvClient client) throws Exception {
    KvAdmin admin = client.admin();
    eventually(() -> admin.splitShard(0, admin.cluster().known().epoch()));
    eventually(() -> assertThat(client.clusterMap().shards()).hasSizeGreaterThan(1));
    eventually(() -> admin.transferLeader(0, "node-1"));
    cluster.node(1).kill();
    eventually(() -> client.count("", ScanRange.all()));
    eventually(() -> client.put("", "after".getBytes(UTF_8), new byte[1], Condition.NONE));
    cluster.node(0).stop();
  }

  /// Cold nodes may lose a leader at any moment, and that is not what this test judges.
  private static void eventually(ThrowingRunnable step) {
    await()
        .atMost(Duration.ofSeconds(60))
        .pollDelay(Duration.ZERO)
        .ignoreExceptionsInstanceOf(KvException.class)
        .untilAsserted(step);
  }
}
