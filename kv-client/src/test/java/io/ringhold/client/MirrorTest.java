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
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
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
  void tellsOfAShardThatFailsWhileAnotherSendsChanges() throws InterruptedException {
    store.put("a", "1");
    var page = WatchResponse.newBuilder().setPosition("next");
    page.addChangesBuilder().setKey(text("s/b")).setVersion(2).setValue(text("2"));
    try (var mirror = store.withDeadline(Duration.ofSeconds(1)).mirror()) {
      await()
          .until(() -> {
            var stream = cluster.watches.take();
            stream.onNext(page.build());
            stream.onError(Errors.retry("NO_LEADER", 1, Map.of()));
            return mirror.failure().isPresent();
          });

      cluster.watches.take().onNext(page.clearChanges().build());
      await().until(() -> mirror.failure().isEmpty());
    }
  }

  @Test
  void aBusyWatchHasAnOutageOnlyWhileItKeepsFailing() {
    var now = new AtomicLong();
    var outage = new Outage(Duration.ofSeconds(1), now::get);
    var failure = Failure.own(Failure.Verdict.NOT_NOW, "NO_LEADER", "no leader", null);
    outage.failed(failure);
    now.addAndGet(Duration.ofSeconds(2).toNanos());
    outage.received(1);
    assertThat(outage.lasting()).isNull();

    outage.failed(failure);
    outage.received(1);
    assertThat(outage.lasting()).hasMessageContaining("no leader");

    now.addAndGet(Duration.ofSeconds(10).toNanos());
    outage.received(1);
    assertThat(outage.lasting()).isNull();
  }

  @Test
  void showsAKeyThatCameAndWentDuringTheLoadUntilItsDeleteArrives() throws InterruptedException {
    var page = WatchResponse.newBuilder().setPosition("next");
    var change = page.addChangesBuilder().setKey(text("s/k")).setVersion(5).setValue(text("1"));
    try (var mirror = store.mirror()) {
      var stream = cluster.watches.take();
      stream.onNext(page.build());
      await().until(() -> mirror.get("k").isPresent());

      change.setVersion(6).clearValue();
      stream.onNext(page.build());
      await().until(() -> mirror.get("k").isEmpty());
    }
  }

  @Test
  void doesNotLookHealthyOnceItHasEnded() {
    var mirror = store.mirror();
    assertThat(mirror.failure()).isEmpty();
    mirror.close();

    assertThat(mirror.failure()).map(KvException::reason).contains("CLOSED");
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
