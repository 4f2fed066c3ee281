package io.ringhold.server.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringhold.server.failure.Failure;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class UserRateLimiterTest {
  private static final Identity ALICE = Identity.user("alice");

  private Quota quota = new Quota(100, 10_000);
  private long nanos = Long.MAX_VALUE - 5;
  private final UserRateLimiter usage = new UserRateLimiter(this::access, () -> nanos);

  private AccessPolicy access() {
    AccessPolicy.User user = new AccessPolicy.User(List.of(), List.of(), quota);
    return new AccessPolicy(Map.of(), Map.of("alice", user, "bob", user));
  }

  private int admitted(Identity caller, int requests, Duration pause) {
    int refused = 0;
    for (int i = 0; i < requests; i++) {
      try {
        usage.admit(caller);
        usage.charge(caller, 1, () -> 1);
      } catch (Failure _) {
        refused++;
      }
      nanos += pause.toNanos();
    }
    return requests - refused;
  }

  @Test
  void aUserAtTwentyTimesItsQuotaGetsItsQuotaAndOthersGetTheirs() {
    assertThat(admitted(ALICE, 20_000, Duration.ofNanos(500_000))).isEqualTo(100 + 10 * 100);
    assertThat(admitted(Identity.user("bob"), 500, Duration.ZERO)).isEqualTo(100);
    assertThat(admitted(Identity.NODE, 500, Duration.ZERO)).isEqualTo(500);
  }

  @Test
  void anIdleUserSavesOneSecondAtMost() {
    admitted(ALICE, 1, Duration.ofDays(1));
    assertThat(admitted(ALICE, 500, Duration.ZERO)).isEqualTo(100);
  }

  @Test
  void aLargeRequestPassesAndTheErrorSaysWhenItIsPaidOff() {
    usage.charge(ALICE, 1, () -> 50_000);
    assertThatThrownBy(() -> usage.admit(ALICE))
        .hasMessageContainingAll("alice", "10000 bytes per second", "kv user limit")
        .isInstanceOfSatisfying(
            Failure.class, e -> assertThat(e.facts().retryAfter()).hasMillis(4_001));
    nanos += Duration.ofMillis(4_001).toNanos();
    assertThat(admitted(ALICE, 1, Duration.ZERO)).isOne();
  }

  @Test
  void aChangedQuotaAppliesAtOnce() {
    usage.charge(ALICE, 1_000, () -> 0);
    quota = new Quota(200, 0);
    assertThat(admitted(ALICE, 500, Duration.ZERO)).isEqualTo(200);
    quota = Quota.NONE;
    assertThat(admitted(ALICE, 500, Duration.ZERO)).isEqualTo(500);
  }
}
