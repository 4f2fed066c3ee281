package io.ringhold.server.protocols;

import static io.ringhold.server.protocols.Node.await;
import static io.ringhold.server.protocols.Node.bytes;
import static io.ringhold.server.protocols.Requests.OK;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quarkus.test.junit.QuarkusTest;
import io.ringhold.api.v1.AcquireLeaseRequest;
import io.ringhold.api.v1.GetRequest;
import io.ringhold.api.v1.GetSiblingsRequest;
import io.ringhold.api.v1.KvGrpc;
import io.ringhold.api.v1.PipelineRequest;
import io.ringhold.api.v1.UpdateRequest;
import io.ringhold.client.Access.Grant;
import io.ringhold.client.Access.Permission;
import io.ringhold.client.Access.Quota;
import io.ringhold.client.Condition;
import io.ringhold.client.Keyspace;
import io.ringhold.client.Keyspace.Policy;
import io.ringhold.client.ScanRange;
import io.ringhold.server.protocols.NodeLog.Audited;
import io.ringhold.server.protocols.Requests.Effect;
import io.ringhold.server.protocols.Requests.Modes;
import io.ringhold.server.protocols.Requests.Row;
import io.ringhold.server.protocols.Requests.Subject;
import io.ringhold.server.protocols.Requests.Target;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.function.ThrowingConsumer;

/// Permission, quota, full disk and audit are the same for every verb, protocol and mode. Each rule
/// runs for each row of [Requests], on a key of its own.
@QuarkusTest
class SameRulesTest extends OnSecureNode {
  private static final List<String> TOUCH_NO_KEYS =
      List.of(
          "gRPC ClusterMap",
          "gRPC Map",
          "HTTP GET /stats",
          "HTTP GET /contents",
          "HTTP GET /locks",
          "HTTP GET /access",
          "HTTP GET /health",
          "HTTP GET /cluster",
          "HTTP GET /keyspaces",
          "HTTP PUT /keyspaces/{name}",
          "HTTP DELETE /keyspaces/{name}",
          "HTTP PUT /drains/{name}",
          "HTTP DELETE /drains/{name}",
          "SQL Explain");

  private static final Path OPENAPI = Path.of("src/main/resources/META-INF/resources/openapi.yaml");
  private static final Map<String, Policy> AVAILABLE =
      Map.of("siblings", Policy.SIBLINGS, "counters", Policy.COUNTER, "sets", Policy.ADD_WINS_SET);

  /// Short, because a defect can make each of many rows wait so long.
  private static final Duration UNTIL_LOGGED = Duration.ofSeconds(10);

  private static final AtomicBoolean PREPARED = new AtomicBoolean();
  private static final AtomicInteger KEYS = new AtomicInteger();

  @BeforeEach
  void keyspacesAndUsers() {
    if (PREPARED.getAndSet(true)) {
      return;
    }
    var admin = node.admin.admin();
    node.keyspace("strong");
    AVAILABLE.forEach((name, policy) ->
        node.change(epoch ->
            admin.createAvailableKeyspace(
                name, Keyspace.Limits.UNCHANGED, policy, new Keyspace.Quorums(1, 1, 1), epoch)));
    user("only-reads", Permission.READ);
    user("only-writes", Permission.WRITE);
    user("audited", Permission.READ, Permission.WRITE, Permission.AUDIT);
    user("in-debt", Permission.READ, Permission.WRITE, Permission.AUDIT);
    // More than a day of debt, so SQL does not wait for it to be paid.
    node.limit("in-debt", new Quota(0, 1));
    try (var client = node.client("in-debt")) {
      client.put("strong", bytes("debt"), new byte[100_000], Condition.NONE);
    }
  }

  private void user(String name, Permission... permissions) {
    node.user(
        name,
        Stream.of(permissions)
            .map(permission -> new Grant(permission, "*", ScanRange.all()))
            .toArray(Grant[]::new));
  }

  @Test
  void everyVerbOfEveryProtocolIsInTheTable() throws Exception {
    List<String> offered = routes();
    KvGrpc.getServiceDescriptor()
        .getMethods()
        .forEach(method -> offered.add("gRPC " + method.getBareMethodName()));
    PipelineRequest.One.getDescriptor()
        .getFields()
        .forEach(field -> offered.add("pipelined " + field.getName()));
    UpdateRequest.getDescriptor().getOneofs().stream()
        .flatMap(changes -> changes.getFields().stream())
        .forEach(field -> offered.add("change " + field.getName()));
    for (Class<?> kind : Class.forName("io.ringhold.sql.Statement").getPermittedSubclasses()) {
      offered.add("SQL " + kind.getSimpleName());
    }

    Stream<String> covered = Requests.all().stream().flatMap(row -> row.covers().stream());
    assertThat(Stream.concat(covered.distinct(), TOUCH_NO_KEYS.stream()))
        .containsExactlyInAnyOrderElementsOf(offered);
  }

  private static List<String> routes() throws IOException {
    List<String> routes = new ArrayList<>();
    String path = "";
    for (String line : Files.readAllLines(OPENAPI)) {
      String name = line.strip().replace(":", "");
      if (line.matches(" {2}/\\S*:")) {
        path = name;
      } else if (line.matches(" {4}(get|put|post|patch|delete|head|options|trace):")) {
        routes.add("HTTP %s %s".formatted(name.toUpperCase(Locale.ROOT), path));
      }
    }
    return routes;
  }

  @TestFactory
  Stream<DynamicTest> aVerbThatTheModeLacksIsRefused() {
    return each(
        Requests.all().stream().filter(row -> !row.isOffered()),
        row -> assertRefused("WRONG_MODE", row, "audited", target(row)));
  }

  @TestFactory
  Stream<DynamicTest> aUserWithoutThePermissionIsRefusedAndTheRefusalIsLogged() {
    return eachOffered(row -> {
      List<String> lacking =
          switch (row.verb().effect()) {
            case READS -> List.of("only-writes");
            case WRITES -> List.of("only-reads");
            case READS_AND_WRITES, RENEWS -> List.of("only-reads", "only-writes");
          };
      Target target = target(row);
      for (String user : lacking) {
        // The node logs 20 refusals a second, so this tries until one is among them.
        await()
            .atMost(UNTIL_LOGGED)
            .untilAsserted(() -> {
              assertRefusedAtOnce("PERMISSION_DENIED", row, user, target);
              assertThat(audited(user, target)).extracting(Audited::outcome).contains("REFUSED");
            });
      }
    });
  }

  @TestFactory
  Stream<DynamicTest> aUserOverItsQuotaIsRefusedAndNothingIsLogged() {
    return eachOffered(row -> {
      Target target = target(row);
      assertRefused("QUOTA_EXCEEDED", row, "in-debt", target);
      assertThat(audited("in-debt", target)).isEmpty();
    });
  }

  @TestFactory
  Stream<DynamicTest> aFullDiskRefusesOnlyWhatAddsDataAndTheLogSaysSo() {
    return eachOffered(row -> {
      Target target = target(row);
      String before = stored(target);
      boolean deletes =
          row.verb().audited().equals("delete")
              || row.request().matches(".*(delete: |remove[:=]).*");
      String result = writes(row) && !deletes ? "DISK_FULL" : OK;

      assertThat(FullDisk.during(() -> row.sender().send(node, "audited", target)))
          .isEqualTo(result);

      assertThat(!stored(target).equals(before)).as("changes the key").isEqualTo(deletes);
      assertAudited(result, row, target);
    });
  }

  /// Also the control of the other rules: each request works, and each write can be seen.
  @TestFactory
  Stream<DynamicTest> aPermittedRequestIsCarriedOutAndLogged() {
    return eachOffered(row -> {
      Target target = target(row);
      String before = stored(target);

      assertThat(row.sender().send(node, "audited", target)).isEqualTo(OK);

      assertThat(!stored(target).equals(before)).as("changes the key").isEqualTo(writes(row));
      assertAudited(OK, row, target);
    });
  }

  @Test
  void aWriteThatFailsAfterItWasAdmittedIsLoggedWithItsReasonInBothModes() throws Exception {
    String put = "keyspace: 'strong' key: 'failing' condition {if_version: 1}";
    String update = "keyspace: 'siblings' key: 'failing' put: 'new' context: '?'";

    assertThat(Requests.call(node, "audited", "Put", put)).isEqualTo("CONDITION_FAILED");
    assertThat(Requests.call(node, "audited", "Update", update)).isEqualTo("INVALID_CONTEXT");

    await()
        .atMost(UNTIL_LOGGED)
        .untilAsserted(() ->
            assertThat(log.audited("'failing'"))
                .containsExactlyInAnyOrder(
                    new Audited("audited", "put", "CONDITION_FAILED", "'failing' in strong"),
                    new Audited("audited", "update", "INVALID_CONTEXT", "'failing' in siblings")));
  }

  @Test
  void oneKeyWithoutThePermissionRefusesAWholeTransaction() throws Exception {
    var target = new Target("default", Node.INSIDE + "whole", 0);
    Map<String, String> outside =
        Map.of(
            "checks {key: 'x' if_absent: true}",
            "], \"checks\": [{\"key\": \"x\", \"if_absent\": true}",
            "reads {key: 'x'}",
            "], \"reads\": [{\"key\": \"x\"}",
            "writes {key: 'x' put: ''}",
            ", {\"put\": {\"key\": \"x\", \"value\": 1}}",
            "writes {keyspace: 'strong' key: '$KEY' delete: true}",
            ", {\"delete\": {\"keyspace\": \"strong\", \"key\": \"$KEY\"}}");

    for (var item : outside.entrySet()) {
      assertThat(putWith("editor", target, item.getKey(), item.getValue()))
          .as(item.getKey())
          .containsOnly("PERMISSION_DENIED");
    }

    assertThat(stored(target)).isEmpty();
    assertThat(putWith("editor", target, "", "")).containsOnly(OK);
  }

  @Test
  void aFullKeyspaceRefusesAWholeTransactionThatPutsIntoIt() throws Exception {
    node.keyspace("full");
    node.admin.put("full", bytes("old"), bytes("1"), Condition.NONE);
    node.change(
        epoch -> node.admin.admin().setKeyspaceQuota("full", new Keyspace.Size(0, 1), epoch));
    String put = "keyspace: 'full' key: 'old'";
    await().until(() -> Requests.call(node, "boss", "Put", put).equals("KEYSPACE_FULL"));
    var target = new Target("default", "beside-full", 0);
    String batch =
        "keyspace: 'full' scope: ATOMIC operations {put {key: 'a'}} operations {put {key: 'b'}}";

    assertThat(Requests.call(node, "boss", "Batch", batch)).isEqualTo("KEYSPACE_FULL");
    assertThat(
            putWith(
                "boss",
                target,
                "writes {keyspace: 'full' key: 'new' put: ''}",
                ", {\"put\": {\"keyspace\": \"full\", \"key\": \"new\", \"value\": 1}}"))
        .containsOnly("KEYSPACE_FULL");
    assertThat(stored(target)).isEmpty();
    assertThat(
            putWith(
                "boss",
                target,
                "writes {keyspace: 'full' key: 'new' delete: true}",
                ", {\"delete\": {\"keyspace\": \"full\", \"key\": \"new\"}}"))
        .containsOnly(OK);
  }

  /// A transaction that puts the target and has one more item, over gRPC and over HTTP.
  ///
  /// @param json continues the list of writes
  private List<String> putWith(String user, Target target, String fields, String json)
      throws Exception {
    String grpc = "writes {key: '$KEY' put: '1'} " + fields;
    String http = "POST txn {\"writes\": [{\"put\": {\"key\": \"$KEY\", \"value\": 1}}%s]}";
    return List.of(
        Requests.call(node, user, "Txn", target.fill(grpc)),
        Requests.send(node, user, target.fill(http.replace("%s", json))));
  }

  private static boolean writes(Row row) {
    return row.verb().effect() == Effect.WRITES || row.verb().effect() == Effect.READS_AND_WRITES;
  }

  private static Stream<DynamicTest> eachOffered(ThrowingConsumer<Row> rule) {
    return each(Requests.all().stream().filter(Row::isOffered), rule);
  }

  private static Stream<DynamicTest> each(Stream<Row> rows, ThrowingConsumer<Row> rule) {
    return DynamicTest.stream(
        rows,
        Row::toString,
        row -> {
          try {
            rule.accept(row);
          } catch (AssertionError | Exception e) {
            // Maven reports a dynamic test only by its number.
            throw new AssertionError(row + ": " + e.getMessage(), e);
          }
        });
  }

  private void assertRefused(String reason, Row row, String user, Target target) throws Exception {
    String before = stored(target);
    assertThat(row.sender().send(node, user, target)).as(user).isEqualTo(reason);
    assertThat(stored(target)).isEqualTo(before);
  }

  /// Ends a wait, which would take a wrong answer for a reason to try again.
  private void assertRefusedAtOnce(String reason, Row row, String user, Target target)
      throws Exception {
    try {
      assertRefused(reason, row, user, target);
    } catch (AssertionError e) {
      throw new IllegalStateException(e.getMessage(), e);
    }
  }

  /// A request may give several lines: one for each shard, or for a read before its write.
  private void assertAudited(String result, Row row, Target target) {
    String keys = row.verb().subject() == Subject.RANGE ? "'$KEY' to '$END'" : "'$KEY'";
    var expected = new Audited("audited", row.audited(), result, target.fill(keys + " in $SPACE"));
    await()
        .atMost(UNTIL_LOGGED)
        .untilAsserted(() ->
            assertThat(audited("audited", target))
                .filteredOn(line -> line.method().equals(row.audited()))
                .containsOnly(expected));
  }

  private List<Audited> audited(String user, Target target) {
    return log.audited("'" + target.key() + "'").stream()
        .filter(line -> line.user().equals(user))
        .toList();
  }

  /// A new key that holds what the request needs.
  private Target target(Row row) {
    String key = "k%05da".formatted(KEYS.incrementAndGet()); // its end is not the next key
    Subject subject = row.verb().subject();
    byte[] json = bytes("{\"n\": 1}");
    if (row.mode() == Modes.STRONG) {
      if (subject == Subject.LEASE) {
        var lease =
            AcquireLeaseRequest.newBuilder()
                .setKeyspace("strong")
                .setKey(ByteString.copyFromUtf8(key))
                .setTtlMs(TimeUnit.HOURS.toMillis(1));
        return new Target("strong", key, boss().acquireLease(lease.build()).getVersion());
      }
      if (subject != Subject.NEW_KEY) {
        node.admin.put("strong", bytes(key), json, Condition.NONE);
      }
      return new Target("strong", key, 0);
    }
    String keyspace =
        switch (subject) {
          case COUNTER -> "counters";
          case SET -> "sets";
          case VALUE, RANGE, NEW_KEY, LEASE -> "siblings";
        };
    var available = node.admin.available(keyspace);
    switch (subject) {
      case COUNTER -> available.increment(bytes(key), 1);
      case SET -> available.add(bytes(key), bytes("old"));
      case VALUE, RANGE -> available.put(bytes(key), json, "");
      case NEW_KEY, LEASE -> {}
    }
    return new Target(keyspace, key, 0);
  }

  /// The values and the version of a key. Not its expiry, which a renewal moves.
  private String stored(Target target) {
    ByteString key = ByteString.copyFromUtf8(target.key());
    if (AVAILABLE.containsKey(target.keyspace())) {
      var get = GetSiblingsRequest.newBuilder().setKeyspace(target.keyspace()).setKey(key);
      return boss().getSiblings(get.build()).getValuesList().stream()
          .map(ByteString::toStringUtf8)
          .toList()
          .toString();
    }
    var get = GetRequest.newBuilder().setKeyspace(target.keyspace()).setKey(key);
    return boss().get(get.build()).getEntry().toBuilder().clearExpiresAtMs().toString();
  }

  private KvGrpc.KvBlockingStub boss() {
    return KvGrpc.newBlockingStub(node.as("boss")).withDeadlineAfter(Node.PATIENCE);
  }
}
