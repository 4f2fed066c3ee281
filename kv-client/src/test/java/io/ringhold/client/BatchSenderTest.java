package io.ringhold.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.protobuf.TextFormat;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.ringhold.api.v1.BatchRequest;
import io.ringhold.client.KvException.Kind;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class BatchSenderTest {
  private FakeCluster cluster;

  @BeforeEach
  void start() throws IOException {
    cluster = new FakeCluster();
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private static List<Operation> puts(int count) {
    return IntStream.range(0, count)
        .mapToObj(i -> Operation.put(("key" + i).getBytes(UTF_8), new byte[] {(byte) i}))
        .toList();
  }

  private List<BatchRequest> requests() {
    return cluster.seen(BatchRequest.class).stream()
        .map(seen -> (BatchRequest) seen.request())
        .toList();
  }

  @Test
  void anAtomicBatchIsOneRequest() {
    var operations =
        List.of(
            Operation.put("{t}a".getBytes(UTF_8), new byte[] {1}),
            Operation.delete("{t}b".getBytes(UTF_8)));
    try (var client = cluster.client()) {
      assertThat(client.batch("ks", operations, Scope.ATOMIC).versions()).containsExactly(1L, 2L);
      assertThat(requests()).hasSize(1);
      assertThat(requests().getFirst().getScope()).isEqualTo(BatchRequest.Scope.ATOMIC);
      assertThat(requests().getFirst().getKeyspace()).isEqualTo("ks");
    }
  }

  @ParameterizedTest
  @EnumSource
  void editsGoWithPutsAndDeletes(Scope scope) throws TextFormat.ParseException {
    var mutations =
        List.of(
            Edit.increment("{t}a".getBytes(UTF_8), -2),
            Edit.expire("{t}b".getBytes(UTF_8), Duration.ofNanos(1)),
            Edit.persist("{t}c".getBytes(UTF_8)),
            Operation.delete("{t}d".getBytes(UTF_8)));
    String request =
        """
        operations {edit {key: "{t}a" increment {by: -2} condition {}}}
        operations {edit {key: "{t}b" ttl_ms: 1 condition {}}}
        operations {edit {key: "{t}c" ttl_ms: 0 condition {}}}
        operations {delete {key: "{t}d" condition {}}}
        """;
    try (var client = cluster.client()) {
      assertThat(client.batch("", mutations, scope).versions()).hasSize(4);
      assertThat(requests().getFirst().getOperationsList())
          .isEqualTo(TextFormat.parse(request, BatchRequest.class).getOperationsList());
    }
  }

  /// The comparison with the released jars does not look at the subtypes of sealed types.
  @Test
  void aSwitchOverPutsAndDeletesStaysExhaustive() {
    assertThat(Operation.class.getPermittedSubclasses())
        .containsExactlyInAnyOrder(Operation.Put.class, Operation.Delete.class);
  }

  @Test
  void aBatchPerShardIsSplitIntoAtomicOnesWithIdentitiesOfTheirOwn() {
    try (var client = cluster.client()) {
      var result = client.batch("", puts(20), Scope.PER_SHARD);
      assertThat(requests()).hasSize(FakeCluster.SHARDS);
      assertThat(requests())
          .allMatch(request -> request.getScope() == BatchRequest.Scope.PER_SHARD);
      assertThat(new HashSet<>(requests().stream().map(BatchRequest::getIdentity).toList()))
          .hasSize(FakeCluster.SHARDS);
      assertThat(result.receipts()).extracting(Receipt::shard).containsExactly(0, 1, 2, 3);
    }
  }

  @Test
  void versionsComeInTheOrderOfTheOperations() {
    try (var client = cluster.client()) {
      var operations = puts(20);
      var versions = client.batch("", operations, Scope.PER_SHARD).versions();
      for (int i = 0; i < operations.size(); i++) {
        var entry = client.get("", operations.get(i).key(), ReadLevel.STALE).entry().orElseThrow();
        assertThat(entry.version()).isEqualTo(versions.get(i));
        assertThat(entry.value()).containsExactly(i);
      }
    }
  }

  @Test
  void aBatchAppliedInPartIsNeitherRefusedNorUnapplied() {
    cluster.node("a").next(FakeNode.error(refusal()));
    try (var client = cluster.client()) {
      var failure = failure(client);
      assertThat(failure.kind()).isEqualTo(Kind.INDETERMINATE);
      assertThat(failure.reason()).isEqualTo("PARTIALLY_APPLIED");
      assertThat(failure.metadata())
          .containsEntry("parts", "4")
          .containsEntry("parts_applied", "3")
          .containsEntry("part_reason", "CONDITION_FAILED");
    }
  }

  @Test
  void aFailedConditionInADividedPartIsNamedUnlessAnotherPartHasFailed() {
    var divided =
        KvException.of(
            Kind.INDETERMINATE,
            "INDETERMINATE",
            "",
            Map.of("part_reason", "CONDITION_FAILED"),
            null);
    var lost = KvException.of(Kind.UNAVAILABLE, "NO_LEADER", "", Map.of(), null);

    assertThat(BatchSender.together(List.of(divided), 3).metadata())
        .containsEntry("part_reason", "CONDITION_FAILED");
    assertThat(BatchSender.together(List.of(divided, lost), 3).metadata())
        .containsEntry("part_reason", "NO_LEADER");
  }

  @Test
  void aBatchRefusedInAllPartsIsRefused() {
    cluster.nodes.forEach(node -> node.always(FakeNode.error(refusal())));
    try (var client = cluster.client()) {
      assertThat(failure(client).kind()).isEqualTo(Kind.REFUSED);
    }
  }

  @Test
  void anOperationIsNamedByItsPlaceInTheWholeBatch() {
    cluster.nodes.forEach(node -> node.always(FakeNode.error(Errors.conditionFailed(1))));
    try (var client = cluster.client()) {
      var map = client.clusterMap();
      var failure = failure(client);
      int operation = Integer.parseInt(failure.metadata().get("operation"));
      int shard = map.shardOf(puts(20).get(operation).key());
      assertThat(puts(operation)).filteredOn(put -> map.shardOf(put.key()) == shard).hasSize(1);
      assertThat(failure).hasMessageContaining("operation " + operation + " does not hold");
    }
  }

  private static StatusRuntimeException refusal() {
    return Errors.refused(Status.Code.FAILED_PRECONDITION, "CONDITION_FAILED");
  }

  private static KvException failure(KvClient client) {
    return catchThrowableOfType(
        KvException.class, () -> client.batch("", puts(20), Scope.PER_SHARD));
  }

  @Test
  void anEmptyBatchIsTheServersToRefuse() {
    cluster
        .node("a")
        .next(FakeNode.error(Errors.refused(Status.Code.INVALID_ARGUMENT, "EMPTY_BATCH")));
    try (var client = cluster.client()) {
      var failure =
          catchThrowableOfType(
              KvException.class, () -> client.batch("", List.of(), Scope.PER_SHARD));
      assertThat(failure.reason()).isEqualTo("EMPTY_BATCH");
    }
  }
}
