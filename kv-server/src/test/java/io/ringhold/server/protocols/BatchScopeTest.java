package io.ringhold.server.protocols;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.quarkus.test.junit.QuarkusTest;
import io.ringhold.api.v1.BatchRequest;
import io.ringhold.api.v1.BatchRequest.Scope;
import io.ringhold.api.v1.BatchResponse;
import io.ringhold.api.v1.GetRequest;
import io.ringhold.api.v1.KvGrpc;
import io.ringhold.ring.Sharding;
import io.ringhold.server.wire.ErrorReader;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Which keys one batch may have. The clients of the first release name no scope.
@QuarkusTest
@SuppressWarnings("NullAway.Init")
class BatchScopeTest extends OnSecureNode {
  private static final Sharding SHARDS = Sharding.equal(4);

  private KvGrpc.KvBlockingStub kv;

  @BeforeEach
  void asAdministrator() throws IOException {
    kv = KvGrpc.newBlockingStub(node.channel("admin"));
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
  void anAtomicBatchTakesKeysOfAnyShards() {
    List<String> keys = List.of(keyIn(0, "e"), keyIn(0, "f"), keyIn(1, "g"));
    assertThat(put(Scope.ATOMIC, keys).getVersionsList()).hasSize(3).doesNotContain(0L);
    assertThat(keys).allMatch(this::exists);
  }

  private void assertRefused(Scope scope, List<String> keys) {
    assertThatThrownBy(() -> put(scope, keys))
        .satisfies(e ->
            assertThat(ErrorReader.info(e).orElseThrow().getReason())
                .isEqualTo("CROSS_SHARD_BATCH"));
    assertThat(keys).noneMatch(this::exists);
  }

  static String keyIn(int shard, String prefix) {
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
