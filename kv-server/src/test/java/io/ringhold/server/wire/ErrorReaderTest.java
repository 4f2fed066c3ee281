package io.ringhold.server.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.failure.Failure;
import io.ringhold.server.shard.Outcome;
import io.ringhold.server.shard.Receipt;
import io.ringhold.server.shard.Refusal;
import java.net.ConnectException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class ErrorReaderTest {
  private static final Receipt RECEIPT = new Receipt(3, 2, 9);

  static Stream<Outcome> failures() {
    return Stream.concat(
        Stream.of(Refusal.Reason.values())
            .flatMap(reason ->
                Stream.of(new Refusal(reason, "why", null), new Refusal(reason, "why", "b")))
            .map(Outcome.Refused::new),
        Stream.of(
            new Outcome.ConditionFailed(RECEIPT, 4, 77),
            new Outcome.ConditionFailed(RECEIPT, 0, 0),
            new Outcome.SessionExpired(RECEIPT, "too old", 7),
            new Outcome.ClockAhead(RECEIPT, "by 70 s", 10_000),
            new Outcome.ClockAhead(RECEIPT, "by 60 s", 1),
            new Outcome.Indeterminate("lost")));
  }

  /// Whichever node it was sent to.
  @ParameterizedTest
  @MethodSource("failures")
  void aClientHearsOfAFailureAsTheLeaderToldIt(Outcome failure) {
    StatusRuntimeException told = error(failure);
    Outcome read = ErrorReader.outcome(told).orElseThrow();
    assertThat(read).hasSameClassAs(failure);
    assertThat(StatusProto.fromThrowable(error(read))).isEqualTo(StatusProto.fromThrowable(told));
  }

  @ParameterizedTest
  @MethodSource("failures")
  void aRefusalIsReadAsItWas(Outcome failure) {
    if (failure instanceof Outcome.Refused(var refusal)) {
      assertThat(ErrorReader.refusal(error(failure))).contains(refusal);
    } else {
      assertThat(ErrorReader.refusal(error(failure))).isEmpty();
    }
  }

  private static StatusRuntimeException error(Outcome failure) {
    return GrpcErrors.of(catchThrowableOfType(Failure.class, () -> Errors.written(failure)));
  }

  @Test
  void whatIsWrongWithARequestIsNoOutcome() {
    for (StatusRuntimeException error :
        List.of(
            GrpcErrors.of(Errors.limit("the key", 2, 1, "bytes")),
            GrpcErrors.of(Errors.unknownKeyspace("x")),
            Status.UNAVAILABLE.asRuntimeException())) {
      assertThat(ErrorReader.outcome(error)).isEmpty();
      assertThat(ErrorReader.refusal(error)).isEmpty();
    }
  }

  @Test
  void onlyWithoutAConnectionARequestWasSurelyNeverSent() {
    Status broken = Status.UNAVAILABLE;
    assertThat(ErrorReader.isNeverSent(broken.asRuntimeException())).isFalse();
    assertThat(
            ErrorReader.isNeverSent(
                broken.withCause(new ConnectException("refused")).asRuntimeException()))
        .isTrue();
  }

  @Test
  void aCallThatSucceedsHasTheOutcomeThatTheManualNames() {
    assertThat(ErrorReader.outcomeName(Status.OK, new Metadata())).isEqualTo("ok");
    assertThat(ErrorReader.outcomeName(Status.CANCELLED, new Metadata())).isEqualTo("CANCELLED");
  }
}
