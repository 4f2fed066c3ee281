package io.ringhold.available;

import static io.ringhold.available.Trio.A;
import static io.ringhold.available.Trio.B;
import static io.ringhold.available.Trio.C;
import static io.ringhold.available.Trio.KEY;
import static io.ringhold.available.Trio.put;
import static io.ringhold.available.Trio.siblings;
import static io.ringhold.bytes.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.bytes.Bytes;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Replica A starts on an earlier copy of its disk, so it has forgotten dots that it has given.
class SetBackTest {
  private final Trio trio = new Trio(ConflictPolicy.SIBLINGS);
  private final Disk snapshot = trio.snapshot(A);

  @Test
  void aNewWriteIsKept() {
    trio.write(utf8("other"), put("old"), 3);
    trio.runAntiEntropy();
    trio.start(A, snapshot);
    assertThat(trio.write(put("new"), 3)).isInstanceOf(Outcome.Done.class);
    assertAllConverge("new");
  }

  @Test
  void aNewWriteIsKeptAfterTheForgottenOnesWereCollected() {
    trio.write(new Change.Delete(siblings(trio.write(put("old"), 3)).vector()), 3);
    trio.runAntiEntropy();
    trio.start(A, snapshot);
    trio.runAntiEntropy();
    trio.write(put("new"), 3);
    assertAllConverge("new");
  }

  @Test
  void aNewWriteIsKeptThoughNoOtherReplicaCouldBeAsked() {
    trio.write(utf8("other"), put("old"), 3);
    trio.runAntiEntropy();
    trio.start(A, snapshot);
    trio.nowMs += 1000;
    trio.down.addAll(List.of(B, C));
    assertThat(trio.write(put("new"), 1)).isInstanceOf(Outcome.Done.class);
    assertAllConverge("new");
  }

  @Test
  void aForgottenWriteIsKeptThoughItsReplicaIsAway() {
    trio.down.add(B);
    trio.write(put("old"), 2);
    trio.down.clear();
    trio.down.add(C);
    trio.start(A, snapshot);
    trio.nowMs += 1000;
    trio.write(utf8("other"), put("new"), 2);
    trio.issue(A, utf8("other"), put("newer"), trio.nowMs);
    trio.write(put("new"), 2);
    trio.runAntiEntropy();
    assertAllConverge("old", "new");
  }

  @Test
  void aForgottenWriteIsKeptWhenAllReplicasHaveJustStarted() {
    trio.write(put("old"), 3);
    trio.start(A, snapshot);
    List.of(B, C).forEach(actor -> trio.start(actor, trio.snapshot(actor)));
    trio.write(put("new"), 3);
    assertAllConverge("old", "new");
  }

  @Test
  void forgottenIncrementsStillCount() {
    var counters = new Trio(ConflictPolicy.COUNTER);
    var early = counters.snapshot(A);
    counters.write(KEY, new Change.Increment(5), 3);
    counters.start(A, early);
    counters.write(KEY, new Change.Increment(2), 3);
    counters.runAntiEntropy();
    assertThat(siblings(counters.read(3)).count()).isEqualTo(7);
  }

  private void assertAllConverge(String... values) {
    trio.down.clear();
    trio.runAntiEntropy();
    for (var actor : trio.set.members()) {
      assertThat(trio.at(actor).values())
          .containsExactlyInAnyOrderElementsOf(List.of(values).stream().map(Bytes::utf8).toList());
    }
  }
}
