package io.ringhold.client;

import static io.ringhold.client.FakeNode.error;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.Context;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.ringhold.api.v1.DeleteRequest;
import io.ringhold.api.v1.PutResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class LeaseTest {
  private static final Duration AMPLE = Duration.ofMinutes(1);
  private static final Duration SHORT = Duration.ofMillis(50);

  @AutoClose private final FakeCluster cluster = new FakeCluster();
  @AutoClose private final KvClient client = cluster.client();
  private final FakeNode leader = cluster.node("a");

  LeaseTest() throws IOException {}

  @Test
  void aLongerDeadlineOfAViewHoldsForAcquiring() {
    leader.next(busyFor(SHORT));
    try (var hasty = cluster.client(SHORT, AMPLE);
        var lease = hasty.withDeadline(AMPLE).acquire("", "lock", new byte[0], AMPLE)) {
      assertThat(lease.isHeld()).isTrue();
    }
  }

  @Test
  void aShorterDeadlineOfAViewCutsOffNeitherAcquiringNorReleasing() {
    leader.next(busyFor(SHORT));
    var lease = client.withDeadline(SHORT).acquire("", "lock", new byte[0], AMPLE);
    leader.next(busyFor(SHORT));
    lease.close();

    assertThat(cluster.seen(DeleteRequest.class)).hasSize(2);
  }

  @Test
  void aLeaseThatEndedDuringItsFirstRenewalIsNotReturned() {
    leader.next(busyFor(SHORT)).next(LeaseTest::grant); // the wait
    leader.next(busyFor(SHORT)).next(LeaseTest::grant); // the renewal
    leader.next(error(Errors.refused(Status.Code.FAILED_PRECONDITION, "FENCED")));

    assertThat(client.tryAcquire("", "lock", new byte[0], SHORT, Duration.ZERO)).isEmpty();
  }

  @Test
  void aLeaseWhoseRenewalsAllComeTooLateIsReleased() {
    for (int call = 0; call < 4; call++) {
      leader.next(busyFor(SHORT)).next(LeaseTest::grant);
    }

    assertThat(client.tryAcquire("", "lock", new byte[0], SHORT, Duration.ZERO)).isEmpty();
    assertThat(cluster.seen(DeleteRequest.class)).hasSize(1);
  }

  @Test
  void aLeaseWhoseFirstRenewalFailsIsReleasedAndInDoubt() {
    leader.next(busyFor(SHORT)).next(LeaseTest::grant);
    leader.next(error(Errors.refused(Status.Code.PERMISSION_DENIED, "PERMISSION_DENIED")));

    assertThatExceptionOfType(KvException.class)
        .isThrownBy(() -> client.tryAcquire("", "lock", new byte[0], SHORT, Duration.ZERO))
        .isInstanceOf(IndeterminateException.class)
        .returns(KvException.Kind.INDETERMINATE, KvException::kind);
    assertThat(cluster.seen(DeleteRequest.class)).hasSize(1);
  }

  @Test
  void closingTheClientReleasesItsLeasesOnce() {
    var lease = client.acquire("", "lock", new byte[0], AMPLE);
    client.acquire("", "released", new byte[0], AMPLE).close();
    client.close();

    assertThat(lease.isHeld()).isFalse();
    assertThat(cluster.seen(DeleteRequest.class)).hasSize(2);
  }

  @Test
  void anAbandonedLeaseIsNeverReleased() {
    try (var lease = client.acquire("", "lock", new byte[0], AMPLE)) {
      lease.abandon();
      assertThat(lease.isHeld()).isFalse();
    }
    client.close();

    assertThat(cluster.seen(DeleteRequest.class)).isEmpty();
  }

  @Test
  void closingTheClientDoesNotWaitOutAnOutage() {
    try (var patient = cluster.client(Duration.ofDays(1), SHORT)) {
      patient.acquire("", "lock", new byte[0], AMPLE);
      cluster.close();
    }
  }

  @Test
  void anInterruptedTaskReleasesItsLease() {
    try (var _ = client.acquire("", "lock", new byte[0], AMPLE)) {
      Thread.currentThread().interrupt();
    }

    assertThat(Thread.interrupted()).isTrue();
    assertThat(cluster.seen(DeleteRequest.class)).hasSize(1);
  }

  @Test
  void theHandlerOfACancelledCallReleasesItsLease() {
    var lease = client.acquire("", "lock", new byte[0], AMPLE);
    var call = Context.current().withCancellation();
    call.close();
    call.run(lease::close);

    assertThat(cluster.seen(DeleteRequest.class)).hasSize(1);
  }

  @Test
  void aLeaseThatIsGrantedToAnInterruptedWaiterIsReleased() {
    Thread waiter = Thread.currentThread();
    var granting = new CompletableFuture<Runnable>();
    leader.next((change, observer) -> {
      granting.complete(() -> grant(change, observer));
      waiter.interrupt();
    });

    assertThatThrownBy(() -> client.acquire("", "lock", new byte[0], AMPLE))
        .hasFieldOrPropertyWithValue("reason", "INTERRUPTED");
    assertThat(Thread.interrupted()).isTrue();
    granting.join().run();
    await().until(() -> cluster.seen(DeleteRequest.class).size() == 1);
  }

  private static FakeNode.Fault busyFor(Duration time) {
    return error(Errors.retry("OVERLOADED", time.toMillis(), Map.of()));
  }

  @SuppressWarnings("unchecked") // acquiring and renewing both answer with a PutResponse
  private static void grant(Runnable change, StreamObserver<?> observer) {
    change.run();
    ((StreamObserver<PutResponse>) observer).onNext(PutResponse.newBuilder().setVersion(1).build());
    observer.onCompleted();
  }
}
