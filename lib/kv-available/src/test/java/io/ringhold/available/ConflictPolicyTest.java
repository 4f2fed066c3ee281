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
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class ConflictPolicyTest {
  private static final Bytes X = utf8("x");

  @Test
  void aRepeatedPutShowsOnce() {
    var trio = new Trio(ConflictPolicy.SIBLINGS);
    trio.issue(A, put("x"));
    trio.issue(B, put("x"));
    assertThat(siblings(trio.read(3)).values()).containsExactly(X);
  }

  @Test
  void lastWriteWinsLosesTheWriteWhoseClockIsBehind() {
    var trio = new Trio(ConflictPolicy.LAST_WRITE_WINS_MAY_LOSE_DATA);
    trio.issue(A, KEY, put("first"), 100);
    trio.issue(B, KEY, put("second"), 50);
    assertThat(siblings(trio.read(3)).values()).containsExactly(utf8("first"));
    trio.issue(B, KEY, put("after the first has arrived"), 60);
    assertThat(siblings(trio.read(3)).values())
        .containsExactly(utf8("after the first has arrived"));
  }

  @Test
  void lastWriteWinsKeepsAWinnerInWhateverOrderReplicasMerge() {
    var trio = new Trio(ConflictPolicy.LAST_WRITE_WINS_MAY_LOSE_DATA);
    var first = (Reply.State) trio.issue(A, KEY, put("first"), 100);
    trio.replica(B).answer(1, new Request.Merge(KEY, first.siblings()));
    trio.issue(B, KEY, put("second"), 50);
    trio.issue(C, KEY, put("concurrent"), 70);
    trio.replica(A).answer(1, new Request.Merge(KEY, trio.at(C)));
    trio.replica(B).answer(1, new Request.Merge(KEY, trio.at(C)));
    assertThat(siblings(trio.read(3)).values()).containsExactly(utf8("second"));
  }

  @Test
  void incrementsAddUpInOneSiblingForEachActor() {
    var trio = new Trio(ConflictPolicy.COUNTER);
    trio.issue(A, new Change.Increment(5));
    trio.issue(A, new Change.Increment(-7));
    trio.issue(B, new Change.Increment(10));
    var counter = siblings(trio.read(3));
    assertThat(counter.count()).isEqualTo(8);
    assertThat(counter.all()).hasSize(2);
  }

  @Test
  void anIncrementBeyondTheRangeOfACounterIsRefused() {
    for (long end : new long[] {Long.MAX_VALUE, Long.MIN_VALUE}) {
      var trio = new Trio(ConflictPolicy.COUNTER);
      trio.write(new Change.Increment(end), 3);
      assertThat(trio.write(new Change.Increment(Long.signum(end)), 3))
          .isInstanceOfSatisfying(
              Outcome.NotApplied.class,
              it -> assertThat(it.refusal().kind()).isEqualTo(Refusal.Kind.LIMIT_EXCEEDED));
      assertThat(siblings(trio.read(3)).count()).isEqualTo(end);
    }
  }

  @Test
  void anAddWinsOverAConcurrentRemove() {
    var trio = new Trio(ConflictPolicy.ADD_WINS_SET);
    var seen = siblings(trio.write(new Change.Add(X), 3));
    trio.issue(A, new Change.Remove(X, seen.vector()));
    assertThat(trio.issue(B, new Change.Add(X)).all()).hasSize(1);
    trio.runAntiEntropy();
    assertThat(trio.at(A).values()).containsExactly(X);
  }

  @Test
  void aRemoveThatOvertakesItsAddRemovesItAndNothingElse() {
    var trio = new Trio(ConflictPolicy.ADD_WINS_SET);
    trio.issue(A, new Change.Add(X));
    var seen = trio.issue(A, new Change.Add(utf8("y")));
    trio.issue(B, new Change.Remove(X, seen.vector()));
    assertThat(siblings(trio.read(3)).values()).containsExactly(utf8("y"));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2000})
  void removesDoNotFillASetWhileAReplicaIsDown(int elements) {
    var trio = new Trio(ConflictPolicy.ADD_WINS_SET);
    // B has seen more of C than A ever will, so the contexts cover writes that A does not know.
    trio.issue(C, utf8("other"), new Change.Add(X), 0);
    for (int step = 0; step < 2; step++) {
      trio.replica(B).runAntiEntropy();
      trio.deliverAll();
    }
    trio.down.add(C);
    for (int i = 0; i < 1100; i++) {
      var element = utf8("x" + i % elements);
      assertThat(trio.write(new Change.Add(element), 2)).isInstanceOf(Outcome.Done.class);
      trio.write(new Change.Remove(element, siblings(trio.read(2)).vector()), 2);
    }
    assertThat(trio.at(A).all()).hasSizeLessThan(3);
    trio.down.clear();
    trio.runAntiEntropy();
    assertThat(trio.at(C).all()).isEmpty();
  }

  @Test
  void anElementCanBeRemovedFromAFullSetAndAddedAgain() {
    var trio = new Trio(ConflictPolicy.ADD_WINS_SET);
    IntStream.range(0, 1000).forEach(i -> trio.issue(A, new Change.Add(utf8("x" + i))));
    trio.issue(A, new Change.Remove(utf8("x0"), trio.at(A).vector()));
    assertThat(trio.write(new Change.Add(X), 1)).isInstanceOf(Outcome.Done.class);
    assertThat(trio.write(new Change.Add(utf8("y")), 1)).isInstanceOf(Outcome.NotApplied.class);
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "COUNTER")
  void repeatedDeletesDoNotFillAKey(ConflictPolicy policy) {
    var trio = new Trio(policy);
    trio.down.add(C);
    var write = policy == ConflictPolicy.ADD_WINS_SET ? new Change.Add(X) : put("x");
    var delete = new Change.Delete(siblings(trio.write(write, 2)).vector());
    IntStream.range(0, 1001).forEach(_ -> trio.write(delete, 2));
    assertThat(trio.write(write, 2)).isInstanceOf(Outcome.Done.class);
  }

  @Test
  void aChangeOfAnotherPolicyIsRefusedBeforeAnyReplicaIsAsked() {
    var trio = new Trio(ConflictPolicy.COUNTER);
    assertThat(trio.write(new Change.Delete(VersionVector.EMPTY), 1))
        .isInstanceOfSatisfying(
            Outcome.NotApplied.class, it -> assertThat(it.refusal().remedy()).contains("subtract"));
    assertThat(trio.delivered).isEmpty();
  }
}
