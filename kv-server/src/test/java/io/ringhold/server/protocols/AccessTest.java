package io.ringhold.server.protocols;

import static io.grpc.Status.Code.PERMISSION_DENIED;
import static io.grpc.Status.Code.RESOURCE_EXHAUSTED;
import static io.grpc.Status.Code.UNAUTHENTICATED;
import static io.ringhold.server.protocols.Node.INSIDE;
import static io.ringhold.server.protocols.Node.await;
import static io.ringhold.server.protocols.Node.bytes;
import static io.ringhold.server.protocols.Node.inside;
import static io.ringhold.server.protocols.SecureNode.AUTHORITY;
import static io.ringhold.server.protocols.SecureNode.ISSUER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.quarkus.test.junit.QuarkusTest;
import io.ringhold.api.v1.ClusterMapRequest;
import io.ringhold.api.v1.KvGrpc;
import io.ringhold.api.v1.PutRequest;
import io.ringhold.client.Access.Grant;
import io.ringhold.client.Access.Permission;
import io.ringhold.client.Access.Quota;
import io.ringhold.client.Condition;
import io.ringhold.client.KvClient;
import io.ringhold.client.KvException;
import io.ringhold.client.ReadLevel;
import io.ringhold.client.ScanRange;
import io.ringhold.fixtures.AccessMatrix;
import io.ringhold.fixtures.Authority.Identity;
import io.ringhold.fixtures.Http2;
import io.ringhold.fixtures.Issuer;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import javax.management.ObjectName;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Who may do what: every gRPC request that there is, by every kind of caller. Its negative control
/// is in `AccessIT` of `kv-system-tests`, because it needs a server with a defect.
@QuarkusTest
class AccessTest extends OnSecureNode {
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
          "ringhold.admin.v1.Admin/Contents",
          "ringhold.admin.v1.Admin/Health");
  private static final List<String> EDITORS = all(List.of(USERS, READS, WRITES, BOTH));

  private static final Duration HOUR = Duration.ofHours(1);
  private static final byte[] LARGE = bytes(INSIDE + "large");
  private static final byte[] VIP = bytes("order:vip1");
  private static final byte[] CANARY = bytes("CANARY");
  private static final Grant AUDITS_VIPS =
      new Grant(Permission.AUDIT, "default", ScanRange.prefix(bytes("order:vip")));

  private final AccessMatrix matrix = new AccessMatrix(INSIDE, "stock:");

  @AfterEach
  void noPasswordWasLogged() {
    assertThat(log.lines().toString()).doesNotContain(Node.passwords());
  }

  private static List<String> all(List<List<String>> parts) {
    return parts.stream().flatMap(List::stream).toList();
  }

  private List<String> letIn(String user) throws Exception {
    return matrix.letIn(
        AccessMatrix.as(node.channel(""), user, Node.password(user)),
        PERMISSION_DENIED,
        UNAUTHENTICATED);
  }

  @Test
  void aReaderOnlyReadsItsKeys() throws Exception {
    assertThat(letIn("reader")).containsExactlyInAnyOrderElementsOf(all(List.of(USERS, READS)));
  }

  @Test
  void aWriterOnlyWritesItsKeysAndLearnsNothingOfThem() throws Exception {
    assertThat(letIn("writer")).containsExactlyInAnyOrderElementsOf(all(List.of(USERS, WRITES)));
  }

  @Test
  void whoReadsAndWritesMayAlsoDeleteAndSetConditions() throws Exception {
    assertThat(letIn("editor")).containsExactlyInAnyOrderElementsOf(EDITORS);
  }

  @Test
  void anObserverSeesTheClusterAndNoKey() throws Exception {
    assertThat(letIn("observer"))
        .containsExactlyInAnyOrderElementsOf(all(List.of(USERS, OBSERVERS)));
  }

  @Test
  void aUserWithoutPermissionsGetsOnlyTheMap() throws Exception {
    assertThat(letIn("idle")).containsExactlyInAnyOrderElementsOf(USERS);
  }

  @Test
  void anAdministratorMayDoAllButTheCallsOfNodesAndThatIsLogged() throws Exception {
    assertThat(letIn("boss"))
        .containsExactlyInAnyOrderElementsOf(
            matrix.names().stream().filter(name -> !name.startsWith("ringhold.peer.")).toList());
    assertThat(log.lines())
        .anyMatch(line ->
            line.contains("\"user\":\"boss\",\"method\":\"ringhold.admin.v1.Admin/DropKeyspace\""));
  }

  @Test
  void anUnknownUserGetsNothing() throws Exception {
    assertThat(letIn("nobody")).isEmpty();
  }

  @Test
  void aCallerWithoutCredentialsGetsNothing() throws Exception {
    assertThat(matrix.letIn(node.channel(""), UNAUTHENTICATED)).isEmpty();
  }

  @Test
  void aRefusalIsLoggedWithItsUserAndKey() {
    awaitLogged(
        "user 'reader' may not write the key 'order:1' in keyspace default", node.as("reader"));
  }

  /// A node logs only some refusals in each second, so this tries until one is among them.
  private void awaitLogged(String refusal, Channel caller) {
    var put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(INSIDE + 1)).build();
    await()
        .untilAsserted(() -> {
          assertThatThrownBy(() -> KvGrpc.newBlockingStub(caller).put(put));
          assertThat(log.lines()).anyMatch(line -> line.contains(refusal));
        });
  }

  @Test
  void theCertificateOfAUserPermitsWhatItsPasswordDoes() throws Exception {
    SecureNode.certify(node.files, "editor", "uri:ringhold://local/user/editor");

    assertThat(matrix.letIn(node.channel("editor"), PERMISSION_DENIED))
        .containsExactlyInAnyOrderElementsOf(EDITORS);
  }

  @Test
  void theCertificateOfAnotherClusterGetsNothing() throws Exception {
    SecureNode.certify(node.files, "stranger", "uri:ringhold://another/admin");

    assertThat(matrix.letIn(node.channel("stranger"), UNAUTHENTICATED)).isEmpty();
  }

  @Test
  void aRevokedCertificateIsRefusedAlsoOnAConnectionThatIsOpen() throws Exception {
    Identity stolen = AUTHORITY.identity("uri:ringhold://local/node");
    int raftPort = Integer.parseInt(Node.setting("ringhold.raft-port"));
    assertThat(Http2.secure(raftPort, AUTHORITY.trusting(stolen, "TLSv1.3"))).isTrue();
    SecureNode.certify(node.files, "lost", "uri:ringhold://local/admin");
    Channel open = node.channel("lost");
    var _ = KvGrpc.newBlockingStub(open).clusterMap(ClusterMapRequest.getDefaultInstance());

    Files.writeString(
        node.files.resolve("revoked.crt"),
        Files.readString(node.files.resolve("lost.crt")) + stolen.certificate());

    await().until(() -> !Http2.secure(raftPort, AUTHORITY.trusting(stolen, "TLSv1.3")));
    assertThat(matrix.letIn(open, UNAUTHENTICATED)).isEmpty();
    assertThat(matrix.letIn(node.channel("lost"), UNAUTHENTICATED)).isEmpty();
    var _ =
        KvGrpc.newBlockingStub(node.channel("tls"))
            .clusterMap(ClusterMapRequest.getDefaultInstance());
  }

  @Test
  void aValidTokenPermitsWhatThePasswordOfItsUserDoesAndIsShownNowhere() throws Exception {
    String good = ISSUER.token("editor", "verify", HOUR);

    assertThat(matrix.letIn(bearing(good), PERMISSION_DENIED))
        .containsExactlyInAnyOrderElementsOf(EDITORS);
    assertThat(everythingShown()).doesNotContain(good);
  }

  @Test
  void aTokenThatIsNotValidGetsNothingAndIsShownNowhere() throws Exception {
    List<String> bad =
        List.of(
            new Issuer().token("editor", "verify", HOUR),
            ISSUER.token("editor", "verify", HOUR.negated()),
            ISSUER.token("editor", "other", HOUR),
            Issuer.unsigned(ISSUER.token("editor", "verify", HOUR)),
            "CANARY.token");

    for (String token : bad) {
      assertThat(matrix.letIn(bearing(token), UNAUTHENTICATED)).isEmpty();
    }
    awaitLogged("the token was refused", bearing(bad.getFirst()));
    assertThat(everythingShown()).contains("the token was refused").doesNotContain(bad);
  }

  @Test
  void theNodeShowsNoPasswordAndNotItsKey() throws Exception {
    node.user("newcomer", inside(Permission.READ));
    assertThat(letIn("newcomer")).isNotEmpty();

    assertThat(everythingShown())
        .contains("ringhold_connections", "Admin/AddPassword")
        .doesNotContain(Node.passwords())
        .doesNotContain(Files.readAllLines(node.files.resolve("tls.key")).get(2));
  }

  private Channel bearing(String token) throws Exception {
    return AccessMatrix.with(node.channel(""), "Bearer " + token);
  }

  @Test
  void aLargePutUsesUpTheQuotaForAllRequests() throws Exception {
    assertUsesUpTheQuota(
        "putter", client -> client.put("", LARGE, new byte[5_000], Condition.NONE));
  }

  @Test
  void aLargeAnswerToAGetUsesUpTheQuotaForAllRequests() throws Exception {
    assertUsesUpTheQuota("getter", client -> client.get("", LARGE, ReadLevel.LINEARIZABLE));
  }

  @Test
  void aLargePageOfAScanUsesUpTheQuotaForAllRequests() throws Exception {
    assertUsesUpTheQuota(
        "scanner",
        client -> client.scan("", ScanRange.prefix(LARGE), ReadLevel.LINEARIZABLE).next());
  }

  private void assertUsesUpTheQuota(String user, Consumer<KvClient> request) throws Exception {
    node.admin.put("", LARGE, new byte[5_000], Condition.NONE);
    node.user(user, inside(Permission.READ), inside(Permission.WRITE));
    // One byte a second: that value uses up more than an hour.
    node.limit(user, new Quota(1_000, 1));
    try (var client = node.client(user)) {
      request.accept(client);
    }

    assertThat(matrix.letIn(node.as(user), RESOURCE_EXHAUSTED, PERMISSION_DENIED)).isEqualTo(USERS);
    assertThat(node.admin.get("", LARGE, ReadLevel.LINEARIZABLE).entry()).isPresent();
  }

  @Test
  void aNewQuotaEndsADebtAndTheClientWaitsToStayWithinIt() {
    byte[] key = bytes(INSIDE + "slow");
    node.user("slow", inside(Permission.WRITE));
    node.limit("slow", new Quota(1_000, 1));
    try (var client = node.client("slow")) {
      client.put("", key, new byte[5_000], Condition.NONE);

      node.limit("slow", new Quota(5, 0));

      long began = System.nanoTime();
      for (int i = 0; i < 15; i++) {
        client.put("", key, key, Condition.NONE);
      }
      // The last put waits until 14 are paid for at 200 ms each, less the burst of one second.
      assertThat(Duration.ofNanos(System.nanoTime() - began))
          .isGreaterThanOrEqualTo(Duration.ofMillis(1_800));
    }
  }

  @Test
  void aRoleAuditsItsKeysButNoValues() throws Exception {
    node.user("clerk", inside(Permission.READ), inside(Permission.WRITE), AUDITS_VIPS);
    try (var clerk = node.client("clerk");
        var guesser = node.client("clerk", "CANARY")) {
      clerk.put("", bytes("order:plain"), CANARY, Condition.NONE);
      clerk.put("", VIP, CANARY, Condition.NONE);
      assertThatThrownBy(() -> clerk.put("", VIP, CANARY, Condition.IF_ABSENT))
          .hasMessageNotContaining("CANARY");
      assertThatThrownBy(() -> clerk.put("", new byte[1], CANARY, Condition.NONE))
          .hasMessageNotContaining("CANARY");
      assertRefused(guesser, "UNAUTHENTICATED");
      assertThat(clerk.get("", VIP, ReadLevel.LINEARIZABLE).toString()).doesNotContain("CANARY");
      clerk.scan("", ScanRange.prefix(bytes(INSIDE)), ReadLevel.LINEARIZABLE).next();
      clerk.delete("", VIP, Condition.NONE);
    }

    assertThat(everythingShown().replace("\"", ""))
        .containsSubsequence(
            "user:clerk,method:put,outcome:OK,request:'order:vip1' in default",
            "method:put,outcome:CONDITION_FAILED",
            "method:get,outcome:OK",
            "method:scan,outcome:OK,request:'order:' to 'order;'",
            "method:delete,outcome:OK")
        .doesNotContain("order:plain", "CANARY");
  }

  @Test
  void aRoleThatOnlyAuditsAddsItsKeysToTheLogOfAnother() {
    node.user("auditing", AUDITS_VIPS);
    node.user("seller", inside(Permission.WRITE));
    node.change(epoch -> node.access().setUser("seller", List.of("seller", "auditing"), epoch));

    try (var seller = node.client("seller")) {
      seller.put("", VIP, VIP, Condition.NONE);
    }

    assertThat(log.audited("order:vip1"))
        .containsExactly(new NodeLog.Audited("seller", "put", "OK", "'order:vip1' in default"));
  }

  @Test
  void toBeAuditedPermitsNothing() {
    node.user("only-audited", AUDITS_VIPS);

    try (var client = node.client("only-audited")) {
      assertRefused(client, "PERMISSION_DENIED");
    }
  }

  /// Metrics, health, status, a thread dump and the log.
  private String everythingShown() throws Exception {
    Object threads =
        ManagementFactory.getPlatformMBeanServer()
            .invoke(
                new ObjectName("com.sun.management:type=DiagnosticCommand"),
                "threadPrint",
                new Object[] {new String[0]},
                new String[] {String[].class.getName()});
    return node.management("/q/metrics").body()
        + node.management("/q/health").body()
        + node.admin.admin().cluster()
        + node.admin.admin().health()
        + node.access().list()
        + threads
        + log.lines();
  }

  private static void assertRefused(KvClient client, String reason) {
    assertThatThrownBy(() -> client.put("", VIP, VIP, Condition.NONE))
        .isInstanceOfSatisfying(KvException.class, e -> assertThat(e.reason()).isEqualTo(reason));
  }
}
