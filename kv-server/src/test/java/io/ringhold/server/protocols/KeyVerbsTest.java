package io.ringhold.server.protocols;

import static io.ringhold.server.protocols.Node.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.quarkus.test.junit.QuarkusTest;
import io.ringhold.api.v1.DeleteRangeRequest;
import io.ringhold.api.v1.KvGrpc;
import io.ringhold.api.v1.RangeStep;
import io.ringhold.api.v1.ScanRequest;
import io.ringhold.bytes.Bytes;
import io.ringhold.client.Access.Grant;
import io.ringhold.client.Access.Permission;
import io.ringhold.client.Access.Quota;
import io.ringhold.client.Condition;
import io.ringhold.client.KvException;
import io.ringhold.client.Operation;
import io.ringhold.client.ReadLevel;
import io.ringhold.client.ScanRange;
import io.ringhold.client.Scope;
import io.ringhold.client.Watch;
import io.ringhold.server.access.Identity;
import io.ringhold.server.edge.load.WithCallMemory;
import io.ringhold.server.node.NodeHolder;
import io.ringhold.server.request.Caller;
import io.ringhold.server.request.LongDeadlineContext;
import jakarta.inject.Inject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/// The verbs of docs/use/keys.md, from the Java client to a node with four shards.
@QuarkusTest
class KeyVerbsTest extends OnSecureNode {
  private static final Duration HOUR = Duration.ofHours(1);

  @Inject NodeHolder nodes;

  @Test
  void aPrefixIsCountedAndDeletedLiterallyAndInSteps() {
    fill("sess_", 20_500);
    fill("sessions/", 2);
    List<Long> counted = new ArrayList<>();
    List<Long> deleted = new ArrayList<>();

    assertThat(node.admin.count("", prefix("sess_"), counted::add)).isEqualTo(20_500);
    assertThat(node.admin.count("", prefix("sess_").limit(7))).isEqualTo(7);
    assertThat(node.admin.deleteRange("", prefix("sess_"), deleted::add)).isEqualTo(20_500);

    assertThat(counted).hasSizeGreaterThan(1);
    assertThat(deleted).hasSize(21).isSorted();
    assertThat(node.admin.count("", prefix("sess"))).isEqualTo(2);
  }

  @Test
  void aNodeDeletesARangeInStepsButEverythingOnlyIfTold() throws Exception {
    fill("step/", 1_500);
    fill("step0", 1);
    var kv = KvGrpc.newBlockingStub(node.as("boss"));
    var range =
        DeleteRangeRequest.newBuilder()
            .setStart(ByteString.copyFromUtf8("step/"))
            .setEnd(ByteString.copyFromUtf8("step0"));

    RangeStep first = kv.deleteRange(range.build());

    assertThat(first.getKeys()).isEqualTo(1_000);
    assertThat(kv.deleteRange(range.setStart(first.getResume()).build()))
        .isEqualTo(RangeStep.newBuilder().setKeys(500).build());
    assertThat(Requests.call(node, "boss", "DeleteRange", "")).isEqualTo("INVALID_RANGE");
    var rest =
        ScanRequest.newBuilder()
            .setStart(ByteString.copyFromUtf8("step/"))
            .setLimit(1)
            .setKeysOnly(true);
    var entry = kv.scan(rest.build()).next().getEntries(0);
    assertThat(entry.getKey().toStringUtf8()).isEqualTo("step00");
    assertThat(entry.getValue()).isEmpty();
  }

  @Test
  void manyKeysAreAnsweredInTheirOrderHoweverLargeTheyAre() {
    List<byte[]> keys = new ArrayList<>(fill("many/", 1_200));
    keys.subList(0, 20).forEach(key -> node.admin.put("", key, new byte[1 << 20], Condition.NONE));
    keys.add(1_100, bytes("many/missing"));

    var reads = node.admin.getMany("", keys, ReadLevel.LINEARIZABLE);
    List<Boolean> existed = node.admin.deleteMany("", keys);

    for (int i = 0; i < keys.size(); i++) {
      assertThat(reads.get(i).entry().map(entry -> entry.key()).orElse(null))
          .isEqualTo(i == 1_100 ? null : keys.get(i));
      assertThat(existed.get(i)).isEqualTo(i != 1_100);
    }
    assertThat(node.admin.count("", prefix("many/"))).isZero();
  }

  @Test
  void largeValuesShortenThePagesOfKeysAndTheStepsOfADelete() {
    fill("{large}/", 20, 1 << 20);
    try (var scan = node.admin.scanKeys("", prefix("{large}/"))) {
      // There is a receipt for each time that the shard was asked.
      assertThat(scan.nextPage()).extracting(page -> page.receipts().size()).isEqualTo(16);
    }
    assertThat(node.admin.count("", prefix("{large}/"))).isEqualTo(20);
    List<Long> deleted = new ArrayList<>();
    node.admin.deleteRange("", prefix("{large}/"), deleted::add);
    assertThat(deleted).containsExactly(16L, 20L);
  }

  @Test
  void settingATimeToLiveCostsTheWholeValue() throws Exception {
    fill("order:copied/", 1, 1 << 20);
    node.user("prolongs", Node.inside(Permission.READ), Node.inside(Permission.WRITE));
    node.limit("prolongs", new Quota(0, 100));
    String edit = "key: 'order:copied/0' ttl_ms: 0";
    assertThat(Requests.call(node, "prolongs", "Edit", edit)).isEqualTo(Requests.OK);
    assertThat(Requests.call(node, "prolongs", "Edit", edit)).isEqualTo("QUOTA_EXCEEDED");
    node.admin.deleteRange("", prefix("order:copied/"));
  }

  @Test
  void ofManyKeysOnlyTheAnsweredOnesAreChargedAndLogged() {
    List<Bytes> keys = fill("paid/", 4, 1 << 20);
    node.user(
        "pays",
        new Grant(Permission.READ, "*", ScanRange.all()),
        new Grant(Permission.AUDIT, "*", ScanRange.all()));
    node.limit("pays", new Quota(3, 3 << 20));
    var caller = new Caller(Identity.user("pays"), false, new LongDeadlineContext());

    assertThat(nodes.requests().getMany(caller, "", keys, null).orThrow()).hasSize(2);

    assertThatCode(() -> nodes.requests().admit(caller)).doesNotThrowAnyException();
    assertThat(log.audited("'paid/")).hasSize(2);
  }

  @Test
  void manyKeysThatHadToWaitForMemoryAreAllCounted() {
    List<Bytes> keys = fill("held/", 15, 100_000);
    var call = WithCallMemory.oneCall(2 << 20);
    var caller = new Caller(Identity.NODE, false, new LongDeadlineContext(call.memory()));

    assertThat(nodes.requests().getMany(caller, "", keys, null).orThrow()).hasSize(15);

    assertThat(call.taken().getAsLong()).isBetween(1_500_000L, 1_510_000L);
  }

  @Test
  void aDeleteThatLosesItsLeaseStopsAndSaysHowFarItGot() {
    fill("{sweep}/", 1_001);
    try (var lease = node.admin.acquire("", "sweep", bytes("me"), HOUR)) {
      var failure =
          failure(() ->
              lease
                  .fenced()
                  .deleteRange(
                      "", prefix("{sweep}/"), _ -> node.admin.deleteRange("", prefix("sweep"))));

      assertThat(failure.reason()).isEqualTo("PARTIALLY_APPLIED");
      assertThat(failure.metadata())
          .containsEntry("changed", "1000")
          .containsEntry("part_reason", "FENCED");
      assertThat(node.admin.count("", prefix("{sweep}/"))).isOne();
    }
  }

  /// Backups read the same history.
  @Test
  void aWatcherSeesEachEditAsAWholePut() {
    var kv = node.admin;
    byte[] key = bytes("edited");
    try (Watch watch = kv.watch("", ScanRange.key(key), Watch.FROM_NOW, false)) {
      assertThat(kv.ttl("", key)).isEmpty();
      assertThat(kv.setTtl("", key, HOUR, Condition.NONE)).isEmpty();
      assertThat(kv.increment("", key, -3, Condition.NONE, HOUR).number()).isEqualTo(-3);
      var created = watch.next();
      assertThat(created.value()).isEqualTo(bytes("-3"));

      kv.putKeepingTtl("", key, bytes("text"), Condition.ifVersion(created.version()));
      assertThat(watch.next().expiresAt()).isNotNull().isEqualTo(created.expiresAt());
      assertThat(kv.ttl("", key).orElseThrow()).isPositive().isLessThanOrEqualTo(HOUR);
      assertThat(failure(() -> kv.increment("", key, 1)).reason()).isEqualTo("NOT_A_NUMBER");
      assertThat(failure(() -> kv.setTtl("", key, HOUR.negated(), Condition.NONE)).reason())
          .isEqualTo("LIMIT_EXCEEDED");

      assertThat(kv.setTtl("", key, Duration.ZERO, Condition.NONE)).isPresent();
      assertThat(watch.next().value()).isEqualTo(bytes("text"));
      assertThat(kv.ttl("", key)).contains(Duration.ZERO);

      kv.deleteRange("", ScanRange.key(key));
      assertThat(watch.next().value()).isNull();
    }
  }

  private static KvException failure(ThrowingCallable call) {
    return catchThrowableOfType(KvException.class, call);
  }

  private static ScanRange prefix(String prefix) {
    return ScanRange.prefix(bytes(prefix));
  }

  private List<Bytes> fill(String prefix, int count, int valueBytes) {
    List<Bytes> keys = IntStream.range(0, count).mapToObj(i -> Bytes.utf8(prefix + i)).toList();
    keys.forEach(key -> node.admin.put("", key.array(), new byte[valueBytes], Condition.NONE));
    return keys;
  }

  private List<byte[]> fill(String prefix, int count) {
    List<byte[]> keys = IntStream.range(0, count).mapToObj(i -> bytes(prefix + i)).toList();
    for (List<byte[]> some : Lists.partition(keys, 1_000)) {
      node.admin.batch(
          "", some.stream().map(key -> Operation.put(key, key)).toList(), Scope.PER_SHARD);
    }
    return keys;
  }
}
