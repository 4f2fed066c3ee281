package io.ringhold.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.ringhold.api.v1.ScanRequest;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ListingTest {
  @AutoClose private final FakeCluster cluster = new FakeCluster();
  @AutoClose private final Ringhold ringhold = new Ringhold(cluster.client());
  private final Store<String> store = ringhold.keyspace("default").prefix("s/").strings();

  ListingTest() throws IOException {}

  @ParameterizedTest
  @ValueSource(ints = {0, 127, 128, 129, 300})
  void givesEachKeyOnceInBothDirections(int count) {
    List<String> keys = fill(count, ByteString.EMPTY);

    assertThat(store.keys().stream()).isEqualTo(keys);
    assertThat(store.scan().reversed().stream().map(Stored::key)).isEqualTo(keys.reversed());
  }

  @Test
  void boundsOnlyNarrowTheRange() {
    fill(30, ByteString.EMPTY);

    assertThat(store.keys().reversed().from("003").before("005")).containsExactly("004", "003");
    assertThat(store.keys("01").from("0").before("9")).hasSize(10);
    assertThat(store.keys().from("005").before("003")).isEmpty();
    assertThat(ringhold.keyspace("default").strings().keys().before("")).isEmpty();
  }

  @Test
  void aLoopThatStopsEarlyHasAskedForLittle() {
    fill(300, ByteString.EMPTY);

    assertThat(store.keys().stream().findFirst()).contains("000");
    assertThat(limits()).containsExactly(128L);
  }

  @Test
  void largeValuesComeInSmallSteps() {
    List<String> keys = fill(9, ByteString.copyFrom(new byte[1 << 20]));

    assertThat(store.scan().stream().map(Stored::key)).isEqualTo(keys);
    assertThat(limits()).containsExactly(128L, 3L, 3L);
  }

  private List<String> fill(int count, ByteString value) {
    List<String> keys = IntStream.range(0, count).mapToObj("%03d"::formatted).toList();
    keys.forEach(key -> cluster.put(("s/" + key).getBytes(UTF_8), value));
    List.of("s", "s0").forEach(outside -> cluster.put(outside.getBytes(UTF_8), value));
    return keys;
  }

  private Stream<Long> limits() {
    return cluster.seen(ScanRequest.class).stream()
        .map(seen -> ((ScanRequest) seen.request()).getLimit());
  }
}
