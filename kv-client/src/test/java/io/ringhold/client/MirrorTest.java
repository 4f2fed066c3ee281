package io.ringhold.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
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
  private static final Duration AMPLE = Duration.ofMinutes(1);

  @AutoClose private final FakeCluster cluster = new FakeCluster();
  @AutoClose private final Ringhold ringhold = new Ringhold(cluster.client());
  private final Store<String> store = ringhold.keyspace("default").prefix("s/").strings();

  private boolean hasSkippedWatch;

  MirrorTest() throws IOException {}

  @Test
  void watchesBeforeItScans() {
    store.mirror().close();

    assertThat(cluster.seen)
        .extracting(FakeCluster.Seen::request)
        .hasExactlyElementsOfTypes(WatchRequest.class, ScanRequest.class, WatchRequest.class);
  }

  @Test
  void appliesOnlyChangesThatTheScanHasNotSeen() throws InterruptedException {
    store.put("gone", "1");
    long scanned = store.put("kept", "2");
    var page = WatchResponse.newBuilder().setPosition(FakeCluster.positionAt(9));
    page.addChangesBuilder().setKey(text("s/kept")).setVersion(scanned - 1);
    page.addChangesBuilder().setKey(text("s/gone")).setVersion(scanned + 1);
    page.addChangesBuilder().setKey(text("s/new")).setVersion(scanned + 2).setValue(text("3"));

    try (var mirror = store.mirror()) {
      assertThat(mirror.toMap()).containsOnlyKeys("gone", "kept");
      nextWatch().onNext(page.build());
      await().atMost(AMPLE).until(() -> mirror.get("new").isPresent());
      assertThat(mirror.toMap()).isEqualTo(Map.of("kept", "2", "new", "3"));
    }
  }

  @Test
  void loadsAgainWhenTheHistoryIsGone() throws InterruptedException {
    store.put("old", "1");
    try (var mirror = store.mirror()) {
      store.delete("old");
      store.put("new", "2");
      nextWatch().onError(Errors.refused(Status.Code.OUT_OF_RANGE, "HISTORY_GONE"));

      await()
          .atMost(AMPLE)
          .until(() -> mirror.get("new").isPresent() && mirror.failure().isEmpty());
      assertThat(mirror.toMap()).containsOnlyKeys("new");
    }
  }

  @Test
  void servesWhatItHasDuringAFailureAndThenGoesOn() throws InterruptedException {
    store.put("a", "1");
    try (var mirror = store.mirror()) {
      nextWatch().onError(Errors.retry("NO_LEADER", 3_600_000, Map.of()));
      var resumed = nextWatch();
      assertThat(mirror.failure()).containsInstanceOf(UnavailableException.class);
      assertThat(mirror.get("a")).contains("1");

      resumed.onNext(WatchResponse.newBuilder().setPosition(FakeCluster.positionAt(9)).build());
      await().atMost(AMPLE).until(() -> mirror.failure().isEmpty());
      assertThat(cluster.seen(ScanRequest.class)).hasSize(1);
    }
  }

  @Test
  void tellsOfAShardThatFailsWhileAnotherSendsChanges() throws InterruptedException {
    store.put("a", "1");
    var page = WatchResponse.newBuilder().setPosition(FakeCluster.positionAt(9));
    page.addChangesBuilder().setKey(text("s/b")).setVersion(2).setValue(text("2"));
    var encoding = new StoreEncoding<>("s/", Codec.STRINGS);
    try (var client = cluster.client();
        var mirror = Mirror.start(client, "default", encoding, Duration.ZERO)) {
      nextWatch().onError(Errors.retry("NO_LEADER", 1, Map.of()));
      var resumed = nextWatch();
      resumed.onNext(page.build());
      await().atMost(AMPLE).until(() -> mirror.failure().isPresent());
      assertThat(mirror.get("b")).contains("2");

      resumed.onNext(page.clearChanges().build());
      await().atMost(AMPLE).until(() -> mirror.failure().isEmpty());
    }
  }

  @Test
  void aBusyWatchHasAnOutageOnlyWhileItKeepsFailing() {
    var now = new AtomicLong();
    var tolerated = Duration.ofSeconds(1);
    var outage = new WatchOutageTracker(now::get);
    var failure =
        AttemptFailure.own(AttemptFailure.Verdict.NOT_NOW, "NO_LEADER", "no leader", null);
    outage.failed(failure);
    now.addAndGet(Duration.ofSeconds(2).toNanos());
    outage.received(1);
    assertThat(outage.lasting(tolerated)).isNull();

    outage.failed(failure);
    outage.received(1);
    assertThat(outage.lasting(tolerated)).hasMessageContaining("no leader");

    now.addAndGet(Duration.ofSeconds(10).toNanos());
    outage.received(1);
    assertThat(outage.lasting(tolerated)).isNull();
  }

  @Test
  void neverShowsAKeyThatCameAndWentDuringTheLoad() throws InterruptedException {
    store.put("marker", "scanned");
    cluster.position = FakeCluster.positionAt(6, 6);
    try (var mirror = store.mirror()) {
      var stream = nextWatch();
      var page = WatchResponse.newBuilder().setPosition(FakeCluster.positionAt(9, 5));
      page.addChangesBuilder().setKey(text("s/gone")).setVersion(3).setValue(text("1"));
      page.addChangesBuilder().setKey(text("s/new")).setVersion(4).setValue(text("1"));
      stream.onNext(page.build());
      page.clearChanges().addChangesBuilder().setKey(text("s/marker")).setVersion(5);
      stream.onNext(page.build());
      await().atMost(AMPLE).until(() -> mirror.get("marker").isEmpty());
      assertThat(mirror.get("gone")).isEmpty();

      page.clearChanges().addChangesBuilder().setKey(text("s/gone")).setVersion(6);
      stream.onNext(page.setPosition(FakeCluster.positionAt(9, 9, 6, 6)).build());
      await().atMost(AMPLE).until(() -> mirror.get("new").isPresent());
      assertThat(mirror.toMap()).containsOnlyKeys("new");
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
          .atMost(AMPLE)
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

  /// The second watch of a mirror only tells it where its scan has ended.
  private StreamObserver<WatchResponse> nextWatch() throws InterruptedException {
    var next = cluster.watches.take();
    if (!hasSkippedWatch) {
      hasSkippedWatch = true;
      cluster.watches.take();
    }
    return next;
  }

  private static ByteString text(String text) {
    return ByteString.copyFromUtf8(text);
  }
}
