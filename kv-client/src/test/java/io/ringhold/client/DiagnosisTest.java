package io.ringhold.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import org.junit.jupiter.api.Test;

class DiagnosisTest {
  @Test
  void aRequestThatAPipelineDoesNotKnowIsForAnotherNode() {
    var thrown = Errors.refused(Status.Code.INVALID_ARGUMENT, "UNKNOWN_REQUEST");
    Failure failure = Diagnosis.of(thrown, true, "node-0:7400");
    assertThat(failure.verdict()).isEqualTo(Failure.Verdict.STRANGER);
    assertThat(failure.message()).contains("upgrade it");
  }

  @Test
  void anInterruptionBlamesNoNodeAndLeavesAWriteInDoubt() {
    var thrown = Status.CANCELLED.withCause(new InterruptedException()).asRuntimeException();
    Failure failure = Diagnosis.of(thrown, true, "node-0:7400");
    assertThat(failure.verdict()).isEqualTo(Failure.Verdict.IN_DOUBT);
    assertThat(failure.reason()).isEqualTo("INTERRUPTED");
    assertThat(failure.message()).doesNotContain("node-0", "Exception");
  }
}
