package io.ringhold.client;

import static io.ringhold.client.WriteOption.ifAbsent;
import static io.ringhold.client.WriteOption.ifVersion;
import static io.ringhold.client.WriteOption.keepTtl;
import static io.ringhold.client.WriteOption.ttl;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Status;
import io.ringhold.api.v1.PutRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class StoreTest {
  @AutoClose private final FakeCluster cluster = new FakeCluster();
  @AutoClose private final Ringhold ringhold = new Ringhold(cluster.client());
  private final Store<String> store = ringhold.keyspace("default").prefix("s/").strings();

  StoreTest() throws IOException {}

  @Test
  void aPutCarriesPrefixOptionsAndFence() {
    store
        .fenced(new Fence("lock", 9))
        .withDeadline(Duration.ofMinutes(2))
        .put("a", "1", ifVersion(7), ttl(Duration.ofSeconds(3)));

    PutRequest put = puts().getFirst();
    assertThat(put.getKey().toStringUtf8()).isEqualTo("s/a");
    assertThat(put.getTtlMs()).isEqualTo(3000);
    assertThat(put.getCondition().getIfVersion()).isEqualTo(7);
    assertThat(put.getCondition().getFence().getToken()).isEqualTo(9);
  }

  @Test
  void whatCannotBeObeyedIsNotSent() {
    List<Runnable> calls =
        List.of(
            () -> store.put("a", "1", ttl(Duration.ZERO)),
            () -> store.expire("a", Duration.ZERO),
            () -> store.put("a", "1", ifAbsent(), ifVersion(1)),
            () -> store.put("a", "1", keepTtl(), ttl(Duration.ofDays(1))),
            () -> store.delete("a", keepTtl()),
            () -> store.batch(batch -> batch.put("a", "1", keepTtl())),
            () -> store.put("half \ud83d", "1"));

    assertThat(calls)
        .allSatisfy(
            call -> assertThatThrownBy(call::run).isInstanceOf(IllegalArgumentException.class));
    assertThatThrownBy(() -> ringhold.keyspace("default").strings().deletePrefix(""))
        .hasFieldOrPropertyWithValue("reason", "INVALID_RANGE");
    assertThat(cluster.seen).isEmpty();
  }

  @Test
  void viewsWriteAsOneClient() {
    store.put("a", "1");
    store.withDeadline(Duration.ofMinutes(2)).put("a", "2");

    assertThat(puts()).extracting(put -> put.getIdentity().getRequestId()).containsExactly(1L, 2L);
  }

  @Test
  void aDeadlineHoldsOnlyForItsView() {
    store.put("a", "1");
    var busy = FakeNode.error(Errors.retry("QUOTA_EXCEEDED", 100, Map.of()));
    cluster.node("a").next(busy).next(busy);

    assertThatThrownBy(() -> store.withDeadline(Duration.ofMillis(90)).get("a"))
        .isInstanceOf(UnavailableException.class);
    assertThat(store.get("a")).contains("1");
  }

  @Test
  void refusalsHaveTheirTypes() {
    Map.of(
            "FENCED",
            FencedException.class,
            "CONDITION_FAILED",
            ConditionFailedException.class,
            "WRONG_MODE",
            RefusedException.class)
        .forEach((reason, type) -> {
          cluster
              .node("a")
              .next(FakeNode.error(Errors.refused(Status.Code.FAILED_PRECONDITION, reason)));
          assertThatThrownBy(() -> store.put("a", "1")).isExactlyInstanceOf(type);
        });
  }

  @Test
  void futuresGiveAnswersAndFailures() {
    store.async().put("a", "1").join();

    assertThat(store.async().get("a").join()).contains("1");
    assertThatThrownBy(store.async().update("b", old -> old)::join)
        .hasCauseInstanceOf(RefusedException.class);
  }

  @Test
  void aCallThatHasWaitedOutItsDeadlineIsNotSent() {
    var late = CompletableFuture.delayedExecutor(20, TimeUnit.MILLISECONDS);
    var put = store.withDeadline(Duration.ofMillis(20)).async(late).put("a", "1");

    assertThatThrownBy(put::join).cause().hasFieldOrPropertyWithValue("reason", "CLIENT_BUSY");
    assertThat(cluster.seen).isEmpty();
  }

  @Test
  void anObserverHearsEachCallOnceAndCannotFailIt() {
    List<String> heard = new ArrayList<>();
    var observed =
        ringhold
            .observedBy((verb, keyspace) ->
                failure -> heard.add(verb + " " + keyspace + (failure == null ? "" : " failed")))
            .observedBy((_, _) ->
                _ -> {
                  throw new IllegalStateException("a broken observer");
                })
            .keyspace("default")
            .strings();
    cluster.node("a").next(FakeNode.doneButError(Errors.indeterminate()));

    assertThat(observed.put("a", "1")).isEqualTo(1);
    assertThatThrownBy(() -> observed.update("b", old -> old)).isInstanceOf(RefusedException.class);
    assertThat(heard).containsExactly("put default", "update default failed");
  }

  private List<PutRequest> puts() {
    return cluster.seen(PutRequest.class).stream()
        .map(seen -> (PutRequest) seen.request())
        .toList();
  }
}
