package io.ringhold.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.quarkus.test.common.WithTestResource;
import io.quarkus.test.junit.QuarkusTest;
import io.ringhold.api.v1.BatchRequest;
import io.ringhold.api.v1.BatchRequest.Scope;
import io.ringhold.api.v1.BatchResponse;
import io.ringhold.api.v1.GetRequest;
import io.ringhold.api.v1.KvGrpc;
import io.ringhold.ring.Sharding;
import io.ringhold.server.wire.ErrorReader;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Which keys one batch may have. The clients of the first release name no scope.
@QuarkusTest
@WithTestResource(OneNode.class)
class BatchScopeTest {
  private static final Sharding SHARDS = Sharding.equal(4);

  private final ManagedChannel channel;
  private final KvGrpc.KvBlockingStub kv;

  BatchScopeTest(@ConfigProperty(name = "quarkus.grpc.server.test-port") int grpcPort) {
    this.channel = ManagedChannelBuilder.forAddress("127.0.0.1", grpcPort).usePlaintext().build();
    this.kv = KvGrpc.newBlockingStub(channel);
  }

  @BeforeEach
  void untilReady() {
    List<String> keys = List.of(keyIn(0, "ready"), keyIn(1, "ready"));
    await()
        .atMost(Duration.ofSeconds(60))
        .ignoreExceptions()
        .untilAsserted(() -> put(Scope.PER_SHARD, keys));
  }

  @AfterEach
  void disconnect() {
    channel.shutdownNow();
  }

  @Test
  void withoutAScopeKeysOfOneShardAreOneLogEntry() {
    List<String> keys = List.of(keyIn(0, "a"), keyIn(0, "b"));
    assertThat(put(Scope.SCOPE_UNSPECIFIED, keys).getReceiptsCount()).isOne();
    assertThat(keys).allMatch(this::exists);
  }

  @Test
  void withoutAScopeKeysOfTwoShardsAreRefused() {
    assertRefused(Scope.SCOPE_UNSPECIFIED, List.of(keyIn(0, "c"), keyIn(1, "d")));
  }

  @Test
  void anAtomicBatchNeedsOneTagEvenInOneShard() {
    assertRefused(Scope.ATOMIC, List.of(keyIn(0, "e"), keyIn(0, "f")));
  }

  private void assertRefused(Scope scope, List<String> keys) {
    assertThatThrownBy(() -> put(scope, keys))
        .satisfies(e ->
            assertThat(ErrorReader.info(e).orElseThrow().getReason())
                .isEqualTo("CROSS_SHARD_BATCH"));
    assertThat(keys).noneMatch(this::exists);
  }

  private static String keyIn(int shard, String prefix) {
    return IntStream.iterate(0, i -> i + 1)
        .mapToObj(i -> prefix + i)
        .filter(key -> SHARDS.shardOf(key.getBytes(UTF_8)) == shard)
        .findFirst()
        .orElseThrow();
  }

  private BatchResponse put(Scope scope, List<String> keys) {
    var batch = BatchRequest.newBuilder().setScope(scope);
    keys.forEach(
        key -> batch.addOperationsBuilder().getPutBuilder().setKey(ByteString.copyFromUtf8(key)));
    return kv.batch(batch.build());
  }

  private boolean exists(String key) {
    return kv.get(GetRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build()).hasEntry();
  }
}
