package io.ringhold.server.edge.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.api.admin.v1.Event;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RecentLogEventsTest {
  private final RecentLogEvents events = new RecentLogEvents();

  private void log(Object parameter) {
    var line = new LogRecord(Level.WARNING, "failed: {0}");
    line.setParameters(new Object[] {parameter});
    events.add(line);
  }

  @Test
  void theLastOnesAreKeptAndARepetitionTakesNoRoom() {
    IntStream.range(0, 900).forEach(i -> log(Math.min(i, 299)));
    assertThat(events.all())
        .extracting(Event::getText)
        .hasSize(200)
        .startsWith("failed: 100")
        .endsWith("failed: 299");
  }

  @Test
  void anExceptionIsNotQuoted() {
    log(new IllegalArgumentException("a secret"));
    assertThat(events.all())
        .extracting(Event::getText)
        .containsExactly("failed: see the node's log");
  }
}
