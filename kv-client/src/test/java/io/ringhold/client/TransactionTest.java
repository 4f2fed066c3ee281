package io.ringhold.client;

import static io.ringhold.client.WriteOption.ifAbsent;
import static io.ringhold.client.WriteOption.ifVersion;
import static io.ringhold.client.WriteOption.keepTtl;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.grpc.Status;
import io.ringhold.api.v1.GetRequest;
import io.ringhold.api.v1.TurnRequest;
import io.ringhold.api.v1.TxnRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TransactionTest {
  @AutoClose private final FakeCluster cluster = new FakeCluster();
  @AutoClose private final Ringhold ringhold = new Ringhold(cluster.client());
  private final Store<String> store = ringhold.keyspace("default").prefix("s/").strings();
  private int runs;

  TransactionTest() throws IOException {}

  @Test
  void aFunctionThatReturnsUnfinishedWorkWritesNothing() {
    assertThatThrownBy(
            () -> {
              var _ =
                  ringhold.transact(tx -> {
                    tx.put(store, "half", "1");
                    return new CompletableFuture<String>();
                  });
            })
        .hasMessageContaining("a future that is not done");
    assertThat(store.get("half")).isEmpty();
  }

  @Test
  void readsEachKeyOnceAndSeesItsOwnWrites() {
    store.put("a", "1");
    var alias = ringhold.keyspace("").strings();

    transact(tx -> {
      tx.put(store, "b", tx.get(store, "a").orElseThrow());
      assertThat(tx.get(alias, "s/a")).contains("1");
      assertThat(tx.get(alias, "s/b")).contains("1");
      tx.put(store, "a", "2");
      tx.delete(alias, "s/a");
      assertThat(tx.get(store, "a")).isEmpty();
      assertThat(cluster.entries).hasSize(1);
    });

    assertThat(cluster.seen(GetRequest.class)).hasSize(1);
    assertThat(store.keys()).containsExactly("b");
  }

  @Test
  void runsAgainWhenAKeyHasAppearedOrChangedAndIsObservedOnce() {
    List<String> heard = new ArrayList<>();
    var observed = ringhold.observedBy((verb, _) -> _ -> heard.add(verb));

    String result =
        observed.transact(tx -> {
          String old = tx.get(store, "a").orElse("");
          if (++runs < 3) {
            store.put("a", "run " + runs);
          }
          tx.put(store, "b", old);
          return old;
        });

    assertThat(result).isEqualTo("run 2");
    assertThat(store.get("b")).contains("run 2");
    assertThat(heard).containsExactly("transact");
  }

  @Test
  void aScanCanStartAtBytesThatAreTooLongForAKey() {
    String longest = "{t}" + "k".repeat(4_091);
    store.put(longest, "1");
    store.put("{t}z", "2");
    var tooLong = Errors.refused(Status.Code.INVALID_ARGUMENT, "LIMIT_EXCEEDED");
    cluster.node(cluster.leader("{t}".getBytes(UTF_8))).next(FakeNode.error(tooLong));

    transact(tx ->
        assertThat(tx.scan(store, store.keys("{t}").from(longest + "\0"), 5))
            .containsOnlyKeys("{t}z"));
  }

  @Test
  void aFunctionThatOnlyReadsIsValidated() {
    transact(tx -> {
      if (tx.get(store, "a").isEmpty()) {
        store.put("a", "1");
      }
    });

    assertThat(runs).isEqualTo(2);
  }

  @Test
  void anExceptionCountsOnlyIfTheReadsHoldAndNothingIsWritten() {
    Consumer<Transaction> failing =
        tx -> {
          if (tx.get(store, "a").isEmpty()) {
            store.put("a", "1");
          }
          tx.put(store, "b", "1");
          throw new IllegalStateException("run " + runs);
        };

    assertThatThrownBy(() -> transact(failing)).hasMessage("run 2");
    assertThat(store.get("b")).isEmpty();
  }

  @Test
  void anAssertionThatFailsOnTornReadsRunsItAgain() {
    transact(tx -> {
      var a = tx.get(store, "a");
      if (a.isEmpty()) {
        store.put("a", "1");
        store.put("b", "1");
      }
      assertThat(tx.get(store, "b")).isEqualTo(a);
    });

    assertThat(runs).isEqualTo(2);
  }

  @Test
  void conflictsEndAtTheDeadline() {
    store.put("a", "1");
    var hasty = ringhold.withDeadline(Duration.ofMillis(300));

    assertThatThrownBy(() -> hasty.transact(tx -> store.put("a", tx.get(store, "a").orElseThrow())))
        .isInstanceOf(UnavailableException.class);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void goesOnWithoutAQueueThatFails(boolean canBeRetried) {
    var failure =
        canBeRetried
            ? Errors.retry("OVERLOADED", 60_000, Map.of())
            : Errors.refused(Status.Code.INVALID_ARGUMENT, "LIMIT_EXCEEDED");
    cluster.nodes.forEach(node -> node.queue = FakeNode.error(failure));

    transact(tx -> {
      tx.put(store, "b", tx.get(store, "a").orElse(""));
      if (runs == 1) {
        store.put("a", "1");
      }
    });

    assertThat(store.get("b")).contains("1");
    assertThat(cluster.seen(TurnRequest.class))
        .extracting(seen -> ((TurnRequest) seen.request()).getStep())
        .containsOnlyOnce(TurnRequest.Step.JOIN);
  }

  @Test
  void anInterruptInAQueueEndsIt() {
    Thread caller = Thread.currentThread();
    cluster.nodes.forEach(node ->
        node.queue =
            (_, _) -> {
              cluster.nodes.forEach(each -> each.queue = null);
              caller.interrupt();
            });

    var failure = catchThrowableOfType(KvException.class, () -> transact(tx -> tx.get(store, "a")));

    assertThat(Thread.interrupted()).isTrue();
    assertThat(failure).isInstanceOf(UnavailableException.class);
    assertThat(cluster.seen(TxnRequest.class)).isEmpty();
  }

  @Test
  void anUnknownOutcomeIsNotRunAgain() {
    var denied = Errors.refused(Status.Code.PERMISSION_DENIED, "PERMISSION_DENIED");
    cluster.node("a").next(FakeNode.doneButError(Errors.indeterminate()));
    cluster.nodes.forEach(node -> node.always(FakeNode.error(denied)));

    assertThatThrownBy(() -> transact(tx -> tx.put(store, "a", "1")))
        .isInstanceOf(IndeterminateException.class);
    assertThat(runs).isEqualTo(1);
  }

  @Test
  void aFenceIsCheckedAndItsFailureIsNotRunAgain() {
    var fenced = store.fenced(new Fence("s/lock", store.put("lock", "")));
    transact(tx -> tx.delete(fenced, "lock"));

    assertThatThrownBy(() -> transact(tx -> tx.put(fenced, "a", "1")))
        .isInstanceOf(FencedException.class);
    assertThat(runs).isEqualTo(2);
    assertThat(cluster.entries).isEmpty();
  }

  @Test
  void aConditionOfTheCallerIsNoConflict() {
    long version = store.put("a", "1");
    transact(tx -> tx.put(store, "a", "2", ifVersion(version)));

    assertThatThrownBy(() -> transact(tx -> tx.delete(store, "a", ifVersion(version))))
        .isInstanceOf(ConditionFailedException.class);
    assertThatThrownBy(() -> transact(tx -> tx.put(store, "a", "3", ifAbsent())))
        .isInstanceOf(ConditionFailedException.class);
    assertThat(runs).isEqualTo(3);
    assertThat(store.get("a")).contains("2");
  }

  @ParameterizedTest
  @ValueSource(longs = {Long.MAX_VALUE, Long.MIN_VALUE})
  void incrementsThatAddUpBeyond64BitsAreRefused(long by) {
    Consumer<Transaction> twice =
        tx -> {
          tx.increment(store, "n", by);
          tx.increment(store, "n", Long.signum(by));
        };

    assertThatThrownBy(() -> transact(twice))
        .isInstanceOfSatisfying(
            RefusedException.class, e -> assertThat(e.reason()).isEqualTo("OVERFLOW"))
        .hasMessageContaining("'s/n'");
    assertThat(cluster.seen(TxnRequest.class)).isEmpty();
  }

  @Test
  void whatCannotBeObeyedIsNotSent() {
    try (var other = new Ringhold(cluster.client())) {
      List<Consumer<Transaction>> bodies =
          List.of(
              tx -> tx.put(store, "a", "1", keepTtl()),
              tx -> tx.put(store.attached(new Fence("lock", 1)), "a", "1"),
              tx -> tx.delete(other.keyspace("default").strings(), "a"));

      assertThat(bodies)
          .allSatisfy(body ->
              assertThatThrownBy(() -> transact(body))
                  .isInstanceOf(IllegalArgumentException.class));
    }
    Transaction over = ringhold.transact(tx -> tx);
    assertThatThrownBy(() -> over.delete(store, "a")).isInstanceOf(IllegalStateException.class);
    assertThat(cluster.seen(TxnRequest.class)).isEmpty();
  }

  private void transact(Consumer<Transaction> body) {
    ringhold.transact(tx -> {
      runs++;
      body.accept(tx);
      return true;
    });
  }
}
