package io.ringhold.verify.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.client.Condition;
import io.ringhold.verify.history.Action;
import io.ringhold.verify.history.Operation;
import io.ringhold.verify.history.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ResolverTest {
  @ParameterizedTest
  @CsvSource({
    "ok, true, 0, false",
    "fail, true, 0, false",
    "unknown unknown ok, true, 2, false",
    "unknown fail fail fail fail, true, 4, true",
    "unknown, false, 0, true"
  })
  void anUnknownWriteIsSentAgainWithinBounds(
      String outcomes, boolean hasTime, int resends, boolean staysUnknown) {
    var next = Stream.of(outcomes.split(" ", -1)).map(ResolverTest::outcome).iterator();
    var put = new Action.Put("k", "v", Condition.NONE);
    List<Operation> history = new ArrayList<>();
    var resolver = new Resolver();
    resolver
        .track(by -> by.record("v", put, next::next))
        .send(new OperationRecorder(1, history::add));

    resolver.resolve(history::add, () -> hasTime);

    assertThat(history).filteredOn(Operation::isResolution).hasSize(resends);
    assertThat(resolver.hasUnknown()).isEqualTo(staysUnknown);
  }

  private static Outcome outcome(String kind) {
    return switch (kind) {
      case "ok" -> new Outcome.Ok(null, List.of(1L), List.of());
      case "fail" -> new Outcome.Failed("SESSION_EXPIRED", Outcome.Failed.SAYS_NOTHING);
      default -> new Outcome.Unknown("TIMEOUT");
    };
  }
}
