package io.ringhold.server.edge.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.ringhold.bytes.Bytes;
import io.ringhold.server.cluster.KeyspaceSize;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.failure.Failure;
import io.ringhold.server.request.CursorTag;
import io.ringhold.server.request.RangeProgress;
import io.ringhold.server.time.Time;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Counts and deletes a range of five steps with ten keys each.
class StepLoopTest {
  private static final int STEPS = 5;
  private static final CursorTag TAG = new CursorTag("cluster", true);

  private final Failure overQuota = Errors.overQuota("slow down", Duration.ofSeconds(1));
  private final List<String> endedSnapshots = new ArrayList<>();
  private final RangeSum.Source counting =
      new RangeSum.Source(this::count, TAG, endedSnapshots::add);
  private final RangeSum count = RangeSum.fromStart(counting, "");
  private final RangeDeletion delete = deleteFrom("");

  /// The failure of an attempt, by its number from 1.
  private IntFunction<@Nullable Failure> failures = _ -> null;

  private Runnable beforeNextStep = () -> {};
  private int attempts;
  private int snapshots;
  private long nanos;

  private final Time time =
      new Time() {
        @Override
        public long nanos() {
          return nanos;
        }

        @Override
        public void pass(Duration pause) {
          nanos += pause.toNanos();
        }
      };

  /// The cursor of a step has one byte for each step before it.
  private @Nullable Bytes step(PageCursor from) {
    if (failures.apply(++attempts) instanceof Failure failure) {
      throw failure;
    }
    return from.resume().length() + 1 < STEPS ? from.resume().next() : null;
  }

  private RangeSum.Part count(PageCursor from) {
    String snapshot =
        from.snapshot() instanceof String known && !known.isEmpty() ? known : "s" + ++snapshots;
    return new RangeSum.Part(new KeyspaceSize(70, 10), step(from), snapshot);
  }

  private RangeDeletion deleteFrom(String cursor) {
    PageCursor start = PageCursor.of(TAG.removeFrom(cursor), false);
    return new RangeDeletion(from -> new RangeProgress(10, step(from)), TAG, start, 0);
  }

  private <J extends Job<J>> J finish(J job) {
    return new StepLoop(time, false, beforeNextStep).run(job);
  }

  private <J extends Job<J>> JsonObject problemOf(J job) {
    Failure failure = catchThrowableOfType(Failure.class, () -> finish(job));
    failures = _ -> null;
    return new JsonObject(new String(HttpErrors.of(failure).body().array(), UTF_8));
  }

  @Test
  void allStepsRunInOneSnapshot() {
    assertThat(finish(count).sum()).isEqualTo(new KeyspaceSize(350, 50));
    assertThat(snapshots).isOne();
    assertThat(finish(delete).changed()).isEqualTo(50);
  }

  @Test
  void theNumbersOfStepsAddUpWhetherOrNotTheRestIsAskedForInSteps() {
    RangeSum first = new StepLoop(time, true, beforeNextStep).run(count);

    assertThat(first.sum().keys()).isEqualTo(10);
    assertThat(finish(RangeSum.resumed(counting, first.cursorOfRest(), null)).sum().keys())
        .isEqualTo(40);
    assertThat(snapshots).isOne();
  }

  @Test
  void aRefusedFirstStepIsTheAnswer() {
    failures = _ -> overQuota;

    assertThatThrownBy(() -> finish(delete)).isSameAs(overQuota);
    assertThat(nanos).isZero();
  }

  @Test
  void eachLaterStepWaitsForTheQuota() {
    failures = attempt -> attempt % 9 == 1 ? null : overQuota;

    assertThat(finish(delete).changed()).isEqualTo(50);
    assertThat(Duration.ofNanos(nanos)).isEqualTo(Duration.ofSeconds(32));
  }

  @Test
  void aCountThatGoesOnAfterAnErrorEndsWithTheTotal() {
    failures = attempt -> attempt > 2 ? overQuota : null;

    JsonObject problem = problemOf(count);

    assertThat(Duration.ofNanos(nanos)).isEqualTo(StepLoop.PATIENCE);
    assertThat(problem.getInteger("status")).isEqualTo(429);
    assertThat(problem.getJsonObject("metadata")).isEqualTo(JsonObject.of("read", "20"));
    assertThat(finish(RangeSum.resumed(counting, problem.getString("cursor"), null)).sum())
        .isEqualTo(new KeyspaceSize(350, 50));
    assertThat(snapshots).isOne();
    assertThat(endedSnapshots).isEmpty();
  }

  @Test
  void aRefusalDoesNotHideWhatWasDeleted() {
    failures = attempt -> attempt > 2 ? Errors.overloaded("nothing was done") : null;

    JsonObject problem = problemOf(delete);

    assertThat(problem.getString("reason")).isEqualTo("PARTIALLY_APPLIED");
    assertThat(problem.getInteger("status")).isEqualTo(409);
    assertThat(problem.getJsonObject("metadata")).isEqualTo(JsonObject.of("changed", "20"));
    assertThat(finish(deleteFrom(problem.getString("cursor"))).changed()).isEqualTo(30);
  }

  @Test
  void aStepInDoubtIsNotRepeatedAndLeavesTheWholeInDoubt() {
    failures = attempt -> attempt == 2 ? Errors.indeterminate("no answer") : null;

    JsonObject problem = problemOf(delete);

    assertThat(problem.getString("reason")).isEqualTo(Errors.INDETERMINATE);
    assertThat(problem.getString("detail")).contains("10 or more").doesNotContain("Idempotency");
    assertThat(finish(deleteFrom(problem.getString("cursor"))).changed()).isEqualTo(40);
  }

  @Test
  void aCountBeginsAgainWhenItsSnapshotEnds() {
    failures = attempt -> attempt == 3 ? Errors.snapshotEnded("n") : null;

    assertThat(finish(count).sum().keys()).isEqualTo(50);
    assertThat(snapshots).isEqualTo(2);
    assertThat(endedSnapshots).containsExactly("s1");
  }

  @Test
  void aCountGivesUpIfEachSnapshotEnds() {
    failures = attempt -> attempt % 2 == 0 ? Errors.snapshotEnded("n") : null;

    JsonObject problem = problemOf(count);

    assertThat(problem.getInteger("status")).isEqualTo(410);
    assertThat(problem.containsKey("cursor")).isFalse();
    assertThat(snapshots).isEqualTo(1 + StepLoop.RESTARTS_MAX);
  }

  @Test
  void theCursorOfAnErrorOutlivesItsSnapshot() {
    String cursor = count.step().cursor();
    failures = attempt -> attempt == 2 ? Errors.snapshotEnded("n") : null;

    assertThat(finish(RangeSum.resumed(counting, cursor, null)).sum().keys()).isEqualTo(50);
  }

  @Test
  void aCountDoesNotBeginAgainOnceTheCallerHasAPartOfIt() {
    RangeSum rest = RangeSum.resumed(counting, count.step().cursorOfRest(), null);
    RangeSum restAfterError = RangeSum.resumed(counting, rest.step().cursor(), null);

    for (RangeSum job : List.of(rest, restAfterError)) {
      int next = attempts + 1;
      failures = attempt -> attempt == next ? Errors.snapshotEnded("n") : null;
      assertThat(problemOf(job).getInteger("status")).isEqualTo(410);
    }
  }

  @Test
  void theWorkStopsAndItsSnapshotEndsWhenTheCallerHasGone() {
    beforeNextStep =
        () -> {
          throw Errors.clientHasGone();
        };

    assertThatThrownBy(() -> finish(count)).hasMessageContaining("has gone");
    assertThat(attempts).isOne();
    assertThat(endedSnapshots).containsExactly("s1");
  }
}
