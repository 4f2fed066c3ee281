package io.ringhold.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.ringhold.api.v1.ScanRequest;
import io.ringhold.api.v1.WatchRequest;
import io.ringhold.api.v1.WatchResponse;
import java.io.IOException;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class MirrorTest {
  @AutoClose private final FakeCluster cluster = new FakeCluster();
  @AutoClose private final Ringhold ringhold = new Ringhold(cluster.client());
  private final Store<String> store = ringhold.keyspace("default").prefix("s/").strings();

  MirrorTest() throws IOException {}

  @Test
  void watchesBeforeItScans() {
    store.mirror().close();

    assertThat(cluster.seen)
        .extracting(FakeCluster.Seen::request)
        .hasExactlyElementsOfTypes(WatchRequest.class, ScanRequest.class);
  }

  @Test
  void appliesOnlyChangesThatTheScanHasNotSeen() throws InterruptedException {
    store.put("gone", "1");
    long scanned = store.put("kept", "2");
    var page = WatchResponse.newBuilder().setPosition("next");
    page.addChangesBuilder().setKey(text("s/kept")).setVersion(scanned - 1);
    page.addChangesBuilder().setKey(text("s/gone")).setVersion(scanned + 1);
    page.addChangesBuilder().setKey(text("s/new")).setVersion(scanned + 2).setValue(text("3"));

    try (var mirror = store.mirror()) {
      assertThat(mirror.toMap()).containsOnlyKeys("gone", "kept");
      cluster.watches.take().onNext(page.build());
      await().until(() -> mirror.get("new").isPresent());
      assertThat(mirror.toMap()).isEqualTo(Map.of("kept", "2", "new", "3"));
    }
  }

  @Test
  void loadsAgainWhenTheHistoryIsGone() throws InterruptedException {
    store.put("old", "1");
    try (var mirror = store.mirror()) {
      store.delete("old");
      store.put("new", "2");
      cluster.watches.take().onError(Errors.refused(Status.Code.OUT_OF_RANGE, "HISTORY_GONE"));

      await().until(() -> mirror.get("new").isPresent() && mirror.failure().isEmpty());
      assertThat(mirror.toMap()).containsOnlyKeys("new");
    }
  }

  @Test
  void servesWhatItHasDuringAFailureAndThenGoesOn() throws InterruptedException {
    store.put("a", "1");
    try (var mirror = store.mirror()) {
      cluster.watches.take().onError(Errors.retry("NO_LEADER", 3_600_000, Map.of()));
      var resumed = cluster.watches.take();
      assertThat(mirror.failure()).containsInstanceOf(UnavailableException.class);
      assertThat(mirror.get("a")).contains("1");

      resumed.onNext(WatchResponse.newBuilder().setPosition("next").build());
      await().until(() -> mirror.failure().isEmpty());
      assertThat(cluster.seen(ScanRequest.class)).hasSize(1);
    }
  }

  @Test
  void endsWithItsConnection() {
    try (var mirror = store.mirror()) {
      ringhold.close();

      await()
          .untilAsserted(
              () -> assertThatThrownBy(mirror::toMap).isInstanceOf(IllegalStateException.class));
    }
  }

  @Test
  void hidesAndThenDropsWhatHasExpired() {
    byte[] key = {1};
    Instant end = Instant.ofEpochMilli(5);
    var entries = new MirroredEntries();
    entries.put(new Entry(key, key, 1, end));

    assertThat(entries.get(key, end.minusMillis(1))).isPresent();
    assertThat(entries.get(key, end)).isEmpty();
    assertThat(entries.all(end)).isEmpty();
    entries.dropExpired(end);
    assertThat(entries.all(Instant.EPOCH)).isEmpty();
  }

  private static ByteString text(String text) {
    return ByteString.copyFromUtf8(text);
  }
}
