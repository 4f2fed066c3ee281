package io.ringhold.verify;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.Status;
import io.ringhold.api.v1.ClusterMapRequest;
import io.ringhold.api.v1.KvGrpc;
import io.ringhold.api.v1.PutRequest;
import io.ringhold.client.Access.Grant;
import io.ringhold.client.Access.Permission;
import io.ringhold.client.Access.Quota;
import io.ringhold.client.Access.Role;
import io.ringhold.client.Condition;
import io.ringhold.client.KvAccess;
import io.ringhold.client.KvClient;
import io.ringhold.client.KvException;
import io.ringhold.client.ReadLevel;
import io.ringhold.client.ScanRange;
import io.ringhold.verify.Authority.Identity;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Who may do what: every request that there is, by every kind of caller.
class AccessIT extends WithUsers {
  private static final List<String> WRITES =
      List.of("put inside", "batch inside", "upsert inside", "put in a pipeline inside");
  private static final List<String> READS =
      List.of(
          "get inside", "scan inside", "watch inside", "select inside", "get in a pipeline inside");
  private static final List<String> BOTH =
      List.of(
          "put if absent inside",
          "delete inside",
          "insert inside",
          "acquire inside",
          "renew inside");
  private static final List<String> USERS =
      List.of("ringhold.v1.Kv/ClusterMap", "ringhold.v1.Kv/Map");
  private static final List<String> OBSERVERS =
      List.of(
          "ringhold.admin.v1.Admin/Status",
          "ringhold.admin.v1.Admin/Cluster",
          "ringhold.admin.v1.Admin/Health");

  private final AccessMatrix matrix = new AccessMatrix(INSIDE, "stock:");

  private static List<String> all(List<List<String>> parts) {
    return parts.stream().flatMap(List::stream).toList();
  }

  private List<String> letIn(String user) throws Exception {
    return matrix.letIn(
        AccessMatrix.as(channel(""), user, passwords.getOrDefault(user, "wrong")),
        Status.Code.PERMISSION_DENIED,
        Status.Code.UNAUTHENTICATED);
  }

  /// A node logs only some refusals in each second, so this tries until one is among them.
  private void awaitLogged(String refusal, Channel caller) {
    var put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(INSIDE + 1)).build();
    await()
        .atMost(Duration.ofSeconds(30))
        .untilAsserted(() -> {
          assertThatThrownBy(() -> KvGrpc.newBlockingStub(caller).put(put));
          assertThat(log()).anyMatch(line -> line.contains(refusal));
        });
  }

  @Test
  void everyoneMayDoWhatItsRolesSayAndNothingElse() throws Exception {
    useSharedNode();
    users();
    List<String> forAdmins =
        matrix.names().stream().filter(name -> !name.startsWith("ringhold.peer.")).toList();

    assertThat(letIn("reader")).containsExactlyInAnyOrderElementsOf(all(List.of(USERS, READS)));
    assertThat(letIn("writer")).containsExactlyInAnyOrderElementsOf(all(List.of(USERS, WRITES)));
    assertThat(letIn("editor"))
        .containsExactlyInAnyOrderElementsOf(all(List.of(USERS, READS, WRITES, BOTH)));
    assertThat(letIn("observer"))
        .containsExactlyInAnyOrderElementsOf(all(List.of(USERS, OBSERVERS)));
    assertThat(letIn("idle")).containsExactlyInAnyOrderElementsOf(USERS);
    assertThat(letIn("boss")).containsExactlyInAnyOrderElementsOf(forAdmins);
    assertThat(letIn("nobody")).isEmpty();
    assertThat(log())
        .anyMatch(line ->
            line.contains("\"user\":\"boss\",\"method\":\"ringhold.admin.v1.Admin/DropKeyspace\""));
    awaitLogged(
        "user 'reader' may not write the key 'order:1' in keyspace default",
        AccessMatrix.as(channel(""), "reader", passwords.getOrDefault("reader", "")));
    assertThat(passwords.values())
        .allSatisfy(password -> assertThat(log()).noneMatch(line -> line.contains(password)));
    assertThat(matrix.letIn(channel(""), Status.Code.UNAUTHENTICATED)).isEmpty();

    write("editor", "uri:ringhold://verify/user/editor");
    write("stranger", "uri:ringhold://another/admin");
    assertThat(matrix.letIn(channel("editor"), Status.Code.PERMISSION_DENIED))
        .isEqualTo(letIn("editor"));
    assertThat(matrix.letIn(channel("stranger"), Status.Code.UNAUTHENTICATED)).isEmpty();
  }

  @Test
  void aRevokedCertificateIsRefusedAlsoOnAConnectionThatIsOpen() throws Exception {
    useSharedNode();
    Identity stolen = AUTHORITY.identity("uri:ringhold://verify/node");
    int raftPort = TlsIT.port(cluster.node(0), "RAFT");
    assertThat(TlsIT.secure(raftPort, AUTHORITY.trusting(stolen, "TLSv1.3"))).isTrue();
    write("lost", "uri:ringhold://verify/admin");
    var open = channel("lost");
    var _ = KvGrpc.newBlockingStub(open).clusterMap(ClusterMapRequest.getDefaultInstance());

    Files.writeString(
        files.resolve("revoked.crt"),
        Files.readString(files.resolve("lost.crt")) + stolen.certificate());

    await()
        .atMost(Duration.ofSeconds(60))
        .until(() -> !TlsIT.secure(raftPort, AUTHORITY.trusting(stolen, "TLSv1.3")));
    assertThat(matrix.letIn(open, Status.Code.UNAUTHENTICATED)).isEmpty();
    assertThat(matrix.letIn(channel("lost"), Status.Code.UNAUTHENTICATED)).isEmpty();
    var _ =
        KvGrpc.newBlockingStub(channel("tls")).clusterMap(ClusterMapRequest.getDefaultInstance());
  }

  @Test
  void aUserAboveItsQuotaGetsNoKeyByAnyRequest() throws Exception {
    useSharedNode();
    users();
    byte[] key = (INSIDE + 1).getBytes(UTF_8);
    String password = passwords.getOrDefault("editor", "");
    var calls = AccessMatrix.as(channel(""), "editor", password);
    try (var boss = admin();
        var editor = client("editor", password)) {
      KvAccess access = boss.admin().access();
      // One byte a second: each of these uses up more than an hour.
      List<Runnable> large =
          List.of(
              () -> editor.put("", key, new byte[5_000], Condition.NONE),
              () -> editor.get("", key, ReadLevel.LINEARIZABLE),
              () -> editor.scan("", ScanRange.prefix(key), ReadLevel.LINEARIZABLE).next());
      for (int i = 0; i < large.size(); i++) {
        Quota quota = new Quota(1_000 + i, 1);
        change(access, epoch -> access.limitUser("editor", quota, epoch));
        large.get(i).run();
        assertThat(
                matrix.letIn(calls, Status.Code.RESOURCE_EXHAUSTED, Status.Code.PERMISSION_DENIED))
            .isEqualTo(USERS);
      }
      assertThat(boss.get("", key, ReadLevel.LINEARIZABLE).entry()).isPresent();

      // The client waits and retries.
      change(access, epoch -> access.limitUser("editor", new Quota(5, 0), epoch));
      for (int i = 0; i < 15; i++) {
        editor.put("", key, key, Condition.NONE);
      }
    }
  }

  @Test
  void aServerThatForgetsToLookAtScansIsCaught() throws Exception {
    start(
        new Defect(
            "routing/ShardCalls.java", "access.requireRead(caller.who(), page.range());", ""),
        Timeouts.HALF);
    users();

    assertThat(letIn("reader")).contains("scan outside", "scan all");
  }

  @Test
  void onlyAValidTokenLogsInAndTheNodeShowsNoSecret() throws Exception {
    useSharedNode();
    users();
    Duration hour = Duration.ofHours(1);
    String good = ISSUER.token("editor", "verify", hour);
    List<String> bad =
        List.of(
            new Issuer().token("editor", "verify", hour),
            ISSUER.token("editor", "verify", hour.negated()),
            ISSUER.token("editor", "other", hour),
            Issuer.unsigned(good),
            "CANARY.token");

    assertThat(
            matrix.letIn(
                AccessMatrix.with(channel(""), "Bearer " + good), Status.Code.PERMISSION_DENIED))
        .isEqualTo(letIn("editor"));
    for (String token : bad) {
      assertThat(
              matrix.letIn(
                  AccessMatrix.with(channel(""), "Bearer " + token), Status.Code.UNAUTHENTICATED))
          .isEmpty();
    }
    awaitLogged(
        "the token was refused", AccessMatrix.with(channel(""), "Bearer " + bad.getFirst()));

    assertThat(everythingShown())
        .contains("the token was refused", "ringhold_connections")
        .doesNotContain(good)
        .doesNotContain(bad)
        .doesNotContain(passwords.values())
        .doesNotContain(Files.readAllLines(files.resolve("tls.key")).get(2));
  }

  @Test
  void aRoleAuditsItsKeysButNoValues() throws Exception {
    useSharedNode();
    users();
    byte[] key = "order:vip1".getBytes(UTF_8);
    byte[] value = "CANARY".getBytes(UTF_8);
    try (var boss = admin();
        var editor = client("editor", passwords.getOrDefault("editor", ""));
        var guesser = client("editor", "CANARY")) {
      KvAccess access = boss.admin().access();
      var audit =
          new Grant(Permission.AUDIT, "default", ScanRange.prefix("order:vip".getBytes(UTF_8)));
      change(access, epoch -> access.setRole(new Role("idle", List.of(audit)), epoch));
      change(access, epoch -> access.setUser("editor", List.of("editor", "idle"), epoch));

      editor.put("", "order:plain".getBytes(UTF_8), value, Condition.NONE);
      editor.put("", key, value, Condition.NONE);
      assertThatThrownBy(() -> editor.put("", key, value, Condition.IF_ABSENT))
          .hasMessageNotContaining("CANARY");
      assertThatThrownBy(() -> editor.put("", new byte[1], value, Condition.NONE))
          .hasMessageNotContaining("CANARY");
      assertRefused(guesser, key, "UNAUTHENTICATED");
      assertThat(editor.get("", key, ReadLevel.LINEARIZABLE).toString()).doesNotContain("CANARY");
      editor.scan("", ScanRange.prefix(INSIDE.getBytes(UTF_8)), ReadLevel.LINEARIZABLE).next();
      editor.delete("", key, Condition.NONE);
    }

    assertThat(everythingShown().replace("\"", ""))
        .containsSubsequence(
            "user:editor,method:put,outcome:OK,request:'order:vip1' in default",
            "method:put,outcome:CONDITION_FAILED",
            "method:get,outcome:OK",
            "method:scan,outcome:OK,request:'order:' to 'order;'",
            "method:delete,outcome:OK")
        .doesNotContain("order:plain", "CANARY");
    try (var onlyAudited = client("idle", passwords.getOrDefault("idle", ""))) {
      assertRefused(onlyAudited, key, "PERMISSION_DENIED");
    }
  }

  /// Metrics, health, status, a thread dump and the log.
  private String everythingShown() throws Exception {
    try (var boss = admin()) {
      return management("/q/metrics")
          + management("/q/health")
          + boss.admin().cluster()
          + boss.admin().health()
          + boss.admin().access().list()
          + jcmd("Thread.print")
          + log();
    }
  }

  /// On all nodes, as soon as the change is answered, and on connections that exist.
  @Test
  void passwordsAreReplacedAndUsersDroppedAtOnce() throws Exception {
    start(3, Timeouts.FULL);
    users();
    byte[] key = (INSIDE + 1).getBytes(UTF_8);
    try (var stranger = client("editor", "wrong")) {
      assertRefused(stranger, key, "UNAUTHENTICATED");
    }
    try (var boss = admin();
        var first = client("editor", passwords.getOrDefault("editor", ""))) {
      KvAccess access = boss.admin().access();
      first.put("", key, key, Condition.NONE);
      String next = KvAccess.newPassword();
      change(access, epoch -> access.addPassword("editor", next, false, epoch));
      first.put("", key, key, Condition.NONE);
      try (var second = client("editor", next)) {
        second.put("", key, key, Condition.NONE);
        change(access, epoch -> access.addPassword("editor", next, true, epoch));
        assertRefused(first, key, "UNAUTHENTICATED");
        second.put("", key, key, Condition.NONE);

        change(access, epoch -> access.setUser("editor", List.of("reader"), epoch));
        assertRefused(second, key, "PERMISSION_DENIED");
        change(access, epoch -> access.dropUser("editor", epoch));
        assertRefused(second, key, "UNAUTHENTICATED");
      }
    }
  }

  private static void assertRefused(KvClient client, byte[] key, String reason) {
    assertThatThrownBy(() -> client.put("", key, key, Condition.NONE))
        .isInstanceOfSatisfying(KvException.class, e -> assertThat(e.reason()).isEqualTo(reason));
  }
}
