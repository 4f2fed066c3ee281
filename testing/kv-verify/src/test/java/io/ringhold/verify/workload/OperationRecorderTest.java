package io.ringhold.verify.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.client.Condition;
import io.ringhold.client.KvException;
import io.ringhold.client.KvException.Kind;
import io.ringhold.verify.history.Action;
import io.ringhold.verify.history.Operation;
import io.ringhold.verify.history.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class OperationRecorderTest {
  private static final Action.Put PUT = new Action.Put("k", "v", Condition.IF_ABSENT);

  private final List<Operation> history = new ArrayList<>();
  private final OperationRecorder recorder = new OperationRecorder(3, history::add);

  private Outcome recorded(Action action, Kind kind, Map<String, String> metadata) {
    Outcome outcome =
        recorder.record(
            null,
            action,
            () -> {
              throw new KvException(kind, "WHY", "", metadata, null);
            });
    assertThat(history.getLast().action()).isEqualTo(action);
    assertThat(history.getLast().outcome()).isEqualTo(outcome);
    return outcome;
  }

  @Test
  void aRefusalSaysWhichConditionItWasAndWhatTheKeyHad() {
    assertThat(
            recorded(
                new Action.Batch(List.of(PUT)),
                Kind.REFUSED,
                Map.of("operation", "2", "current_version", "17")))
        .isEqualTo(new Outcome.Failed("WHY", 2, 17));
  }

  @Test
  void aWriteWithoutAnAnswerMayHaveTakenPlace() {
    assertThat(recorded(PUT, Kind.INDETERMINATE, Map.of())).isEqualTo(new Outcome.Unknown("WHY"));
    assertThat(recorded(PUT, Kind.UNAVAILABLE, Map.of()))
        .isEqualTo(new Outcome.Failed("WHY", Outcome.Failed.SAYS_NOTHING));
  }

  @Test
  void aReadWithoutAnAnswerHasDoneNothing() {
    assertThat(recorded(new Action.Get("k"), Kind.INDETERMINATE, Map.of()))
        .isEqualTo(new Outcome.Failed("WHY", Outcome.Failed.SAYS_NOTHING));
  }
}
