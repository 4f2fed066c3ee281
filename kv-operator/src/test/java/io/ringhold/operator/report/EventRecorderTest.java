package io.ringhold.operator.report;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.api.model.ConditionBuilder;
import io.ringhold.operator.api.KvCluster;
import io.ringhold.operator.api.KvClusterStatus;
import io.ringhold.operator.deploy.Rights;
import io.ringhold.operator.observe.ApiServer;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Events are as the API server takes them.
final class EventRecorderTest {
  @AutoClose private final ApiServer kubernetes = new ApiServer().heldTo(Rights.in("shop"));
  private final KvCluster cluster = new KvCluster();
  private final EventRecorder events = new EventRecorder(kubernetes.client(), "operator-0");

  EventRecorderTest() throws IOException {
    cluster.getMetadata().setName("orders");
    cluster.getMetadata().setNamespace("shop");
  }

  private JsonNode told(String message, Instant now) {
    KvClusterStatus after = new KvClusterStatus();
    after.operation = new KvClusterStatus.Operation();
    after.operation.type = "ScaleOut";
    after.message = message;
    events.tell(cluster, new KvClusterStatus(), after, now);
    return kubernetes.created.getFirst();
  }

  @ParameterizedTest
  @CsvSource({
    "2026-12-17T07:00:00Z, 2026-12-17T07:00:00.000000Z",
    "2026-12-17T07:00:00.120Z, 2026-12-17T07:00:00.120000Z",
    "2026-12-17T07:00:00.123456789Z, 2026-12-17T07:00:00.123456Z"
  })
  void theTimeHasSixDecimals(Instant now, String written) {
    assertThat(told("adds a member", now).path("eventTime").asText()).isEqualTo(written);
  }

  @Test
  void theNoteFitsInto1024Bytes() {
    String note = told("€".repeat(1000), Instant.EPOCH).path("note").asText();

    assertThat(note).matches("€+");
    assertThat(note.getBytes(UTF_8).length).isBetween(1000, 1024);
  }

  @Test
  void aProblemWithTlsIsToldOnce() {
    KvClusterStatus broken = new KvClusterStatus();
    broken.conditions =
        List.of(
            new ConditionBuilder()
                .withType("TlsDegraded")
                .withStatus("True")
                .withReason("TlsUnreadable")
                .withMessage("forbidden")
                .build());

    events.tell(cluster, new KvClusterStatus(), broken, Instant.EPOCH);
    events.tell(cluster, broken, broken, Instant.EPOCH);

    assertThat(kubernetes.created)
        .map(event -> event.path("type").asText() + " " + event.path("reason").asText())
        .containsExactly("Warning TlsUnreadable");
  }
}
