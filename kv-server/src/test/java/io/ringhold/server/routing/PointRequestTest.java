package io.ringhold.server.routing;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.ringhold.api.v1.PipelineRequest;
import io.ringhold.server.time.Deadline;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class PointRequestTest {
  private static PointRequest put(int bytes, long deadlineMs) {
    var message = PipelineRequest.One.newBuilder();
    message.getPutBuilder().setValue(ByteString.copyFrom(new byte[bytes]));
    return new PointRequest(message.build(), new Deadline(deadlineMs * 1_000_000));
  }

  @Test
  void onlyRequestsWithNearlyTheSameDeadlineShareACall() {
    PointRequest early = put(1, 1_000);
    PointRequest near = put(1, 1_020);
    PointRequest late = put(1, 1_040);
    assertThat(PointRequest.inCalls(List.of(late, near, early)))
        .containsExactly(List.of(early, near), List.of(late));
  }

  @Test
  void callsStaySmall() {
    assertThat(PointRequest.inCalls(Collections.nCopies(300, put(1, 1_000))))
        .extracting(List::size)
        .containsExactly(256, 44);
    assertThat(PointRequest.inCalls(Collections.nCopies(5, put(5_000, 1_000))))
        .extracting(List::size)
        .containsExactly(3, 2);
  }

  @Test
  void aLargeOrUrgentRequestGoesAlone() {
    assertThat(put(1_000, 1_000).mayShare(0)).isTrue();
    assertThat(put(10_000, 1_000).mayShare(0)).isFalse();
    assertThat(put(1_000, 100).mayShare(0)).isFalse();
  }
}
