package io.ringhold.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.ringhold.api.v1.ScanRequest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SnapshotTest {
  @AutoClose private final FakeCluster cluster = new FakeCluster();
  @AutoClose private final KvClient client = cluster.client();
  private final Store<byte[]> store = new Ringhold(client).keyspace("default").bytes();

  SnapshotTest() throws IOException {}

  @ParameterizedTest
  @CsvSource({"0, 0", "128, 0", "129, 0", "6, 1048576", "14, 1048576", "140, 65536"})
  void eachLoopStaysInOneSnapshotAndEndsIt(int count, int valueBytes) {
    List<String> keys = fill(count, valueBytes);
    var listing = store.snapshot("");

    assertThat(listing.reversed().stream().map(Stored::key)).isEqualTo(keys.reversed());
    List<String> found = new ArrayList<>();
    for (var entry : listing) {
      found.add(entry.key());
      cluster.entries.clear();
    }
    assertThat(found).isEqualTo(keys);
    assertThat(listing.stream()).isEmpty();
    assertThat(cluster.snapshots).isEmpty();
  }

  @Test
  void aBrokenStreamGoesOnInTheSameSnapshot() {
    fill(10, 0);
    var broken = FakeNode.error(Status.UNAVAILABLE.asRuntimeException());
    cluster.nodes.forEach(node -> node.next(broken));

    try (var scan = client.scanSnapshot("", ScanRange.all(), true)) {
      assertThat(scan.hasNext()).isTrue();
      cluster.entries.clear();
      assertThat(scan).toIterable().hasSize(10);
    }
    assertThat(cluster.seen(ScanRequest.class)).hasSizeGreaterThan(1);
  }

  @Test
  void anEndedSnapshotIsNotReplacedByAnother() {
    fill(129, 0);

    assertThatThrownBy(() -> store.snapshot("").forEach(_ -> cluster.snapshots.clear()))
        .isInstanceOf(RefusedException.class)
        .hasFieldOrPropertyWithValue("reason", "SNAPSHOT_ENDED");
  }

  @Test
  void aReaderThatStopsEarlyEndsItsSnapshot() {
    fill(200, 0);

    try (var scan = client.scanSnapshot("", ScanRange.all().limit(5), true)) {
      scan.next();
      assertThat(cluster.snapshots).hasSize(1);
    }
    assertThat(cluster.snapshots).isEmpty();
    client.countSnapshot("", ScanRange.all().limit(5), _ -> {});
    assertThat(cluster.snapshots).isEmpty();
    store.snapshot("").iterator().next();
    client.close();
    assertThat(cluster.snapshots).isEmpty();
  }

  @Test
  void aCountStaysInOneSnapshot() {
    fill(10, 0);

    assertThat(client.countSnapshot("", ScanRange.all(), _ -> cluster.entries.clear()))
        .isEqualTo(10);
  }

  @Test
  void aPlainCountStaysInOneSnapshotUnlessItDeclines() {
    fill(10, 0);
    assertThat(client.count("", ScanRange.all(), _ -> cluster.entries.clear())).isEqualTo(10);
    assertThat(cluster.snapshots).isEmpty();

    fill(10, 0);
    assertThat(client.countWithoutSnapshot("", ScanRange.all(), _ -> cluster.entries.clear()))
        .isLessThan(10);
  }

  @Test
  void aCountBeginsAgainWhenItsSnapshotEnds() {
    fill(10, 0);
    var steps = new AtomicInteger();
    LongConsumer endsTheFirstSnapshot =
        _ -> {
          if (steps.incrementAndGet() == 1) {
            cluster.snapshots.clear();
            cluster.put("new".getBytes(UTF_8), ByteString.EMPTY);
          }
        };

    assertThat(client.count("", ScanRange.all(), endsTheFirstSnapshot)).isEqualTo(11);
    assertThatThrownBy(() -> client.count("", ScanRange.all(), _ -> cluster.snapshots.clear()))
        .hasFieldOrPropertyWithValue("reason", "SNAPSHOT_ENDED");
  }

  @Test
  void anAnswerWithoutASnapshotIsRefused() {
    cluster.knowsSnapshots = false;

    assertThatThrownBy(() -> store.snapshot("").forEach(_ -> {}))
        .hasFieldOrPropertyWithValue("reason", "SNAPSHOT_UNSUPPORTED");
    assertThatThrownBy(() -> client.countSnapshot("", ScanRange.all(), _ -> {}))
        .hasFieldOrPropertyWithValue("reason", "SNAPSHOT_UNSUPPORTED");
  }

  private List<String> fill(int count, int valueBytes) {
    var value = ByteString.copyFrom(new byte[valueBytes]);
    List<String> keys = IntStream.range(0, count).mapToObj("%03d"::formatted).toList();
    keys.forEach(key -> cluster.put(key.getBytes(UTF_8), value));
    return keys;
  }
}
