package io.ringhold.server.protocols;

import static io.ringhold.server.protocols.Node.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quarkus.test.junit.QuarkusTest;
import io.ringhold.client.Change;
import io.ringhold.client.Condition;
import io.ringhold.client.KvException;
import io.ringhold.client.ScanRange;
import io.ringhold.client.Watch;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.stream.Stream;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/// Where a watch begins. A watch makes its shards record their history, so the test that needs a
/// shard without one has the node before all others that watch.
@Order(2)
@QuarkusTest
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class WatchTest extends OnSecureNode {
  @Order(1)
  @Test
  void beforeTheHistoryOnlyAWatchOfOneUnchangedKeyCanBegin() {
    long first = put("{a}1");
    long unrecorded = put("{a}2");

    try (Watch unchanged = after(key("{a}1"), first);
        Watch tooOld = after(prefix("{a}"), first);
        Watch justInTime = after(prefix("{a}"), unrecorded)) {
      assertThatThrownBy(tooOld::next)
          .isInstanceOfSatisfying(
              KvException.class, e -> assertThat(e.reason()).isEqualTo("HISTORY_GONE"));
      long second = put("{a}1");
      assertThat(unchanged.next().version()).isEqualTo(second);
      assertThat(justInTime.next().version()).isEqualTo(second);
    }
  }

  @Test
  void aWatchOfAKeyBeginsAfterAnOlderVersionOfIt() {
    startRecording();
    long first = put("{b}1");
    long second = put("{b}1");

    try (Watch watch = after(key("{b}1"), first)) {
      assertThat(watch.next().version()).isEqualTo(second);
    }
  }

  @Test
  void aWatchOfATagBeginsAfterTheVersionOfAnyOfItsKeys() {
    startRecording();
    long other = put("{c}2");
    long second = put("{c}1");
    long third = put("{c}1");

    try (Watch watch = after(prefix("{c}"), other)) {
      assertThat(Stream.generate(watch::next).limit(2).map(Change::version))
          .containsExactly(second, third);
    }
  }

  @Test
  void aVersionThatTheShardHasNotReachedIsRefused() {
    long version = put("{d}1");

    assertThatThrownBy(() -> after(key("{d}1"), version + 1_000))
        .hasMessageContaining("has not reached version");
  }

  @Test
  void aVersionIsRefusedForKeysOfSeveralShards() {
    long version = put("{e}1");

    assertThatThrownBy(() -> after(ScanRange.all(), version))
        .hasMessageContaining("only for one key");
  }

  @Test
  void aDamagedPositionIsRefused() {
    try (Watch whole = node.admin.watch("", ScanRange.all(), Watch.FROM_NOW, false);
        Watch damaged = node.admin.watch("", ScanRange.all(), "B" + whole.position(), false)) {
      assertThatThrownBy(damaged::next).hasMessageContaining("position is damaged");
    }
  }

  @Test
  void overHttpAWatchOfOneKeyLeavesLongerKeysOut() throws Exception {
    startRecording();
    long first = put("{f}1");
    put("{f}12");
    long second = put("{f}1");

    String watch = "GET watch?key=%7Bf%7D1&after=" + first;
    try (var lines = node.send("boss", watch, BodyHandlers.ofLines()).body()) {
      assertThat(
              lines.limit(100).filter(line -> line.contains("\"key\"")).findFirst().orElseThrow())
          .contains("\"version\":" + second)
          .doesNotContain("{f}12");
    }
  }

  private void startRecording() {
    node.admin.watch("", ScanRange.all(), Watch.FROM_NOW, false).close();
  }

  private Watch after(ScanRange keys, long version) {
    return node.admin.watchAfter("", keys, version, false);
  }

  private long put(String key) {
    return node.admin.put("", bytes(key), bytes("1"), Condition.NONE).version();
  }

  private static ScanRange key(String key) {
    return ScanRange.key(bytes(key));
  }

  private static ScanRange prefix(String prefix) {
    return ScanRange.prefix(bytes(prefix));
  }
}
