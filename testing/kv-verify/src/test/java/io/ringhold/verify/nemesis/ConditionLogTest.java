package io.ringhold.verify.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.verify.nemesis.ProcessEvent.Changed;
import io.ringhold.verify.nemesis.ProcessEvent.Condition;
import io.ringhold.verify.nemesis.ProcessEvent.Stalled;
import io.ringhold.verify.nemesis.ProcessEvent.Started;
import org.junit.jupiter.api.Test;

class ConditionLogTest {
  @Test
  void itReadsTheMonotonicClockWhateverTheWallClockSays() {
    String log =
        """
        2027-01-04T20:56:51.857Z DEBUG node=a [conditions] all replicas are closed monotonic_ns=1000
        2027-01-04T20:56:52.067Z DEBUG node=a [conditions] shard=meta term=0 condition=isolated monotonic_ns=1500
        2027-01-04T20:56:52.068Z INFO  node=a [ShardStateMachine] shard=3 leader=a
        2027-01-11T20:57:00.356Z DEBUG node=a [conditions] shard=3 term=2 condition=first_commit monotonic_ns=2000
        2027-01-04T20:57:00.457Z DEBUG node=a [conditions] shard=3 term=2 condition=serv
        2027-01-01T20:57:02.557Z DEBUG node=a [conditions] stalled_ms=700 monotonic_ns=900000000
        """;
    assertThat(ConditionLog.parse("a", log.lines().toList()))
        .containsExactly(
            new Started("a", 1_000),
            new Changed("a", 2_000, 3, 2, Condition.FIRST_COMMIT),
            new Stalled("a", 200_000_000, 900_000_000));
  }
}
