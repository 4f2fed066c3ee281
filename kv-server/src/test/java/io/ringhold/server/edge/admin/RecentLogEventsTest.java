package io.ringhold.server.edge.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.quarkus.runtime.StartupEvent;
import io.ringhold.api.admin.v1.Event;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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

  @ParameterizedTest
  @ValueSource(strings = {"NodeBoot", "RaftEvents"})
  void theLinesOfTheStartUpClassesAreEvents(String name) throws ClassNotFoundException {
    events.listen(new StartupEvent());
    Logger.getLogger(Class.forName("io.ringhold.server.boot." + name).getName()).warning("a line");
    assertThat(events.all()).extracting(Event::getText).contains("a line");
  }

  @Test
  void anExceptionIsNotQuoted() {
    log(new IllegalArgumentException("a secret"));
    assertThat(events.all())
        .extracting(Event::getText)
        .containsExactly("failed: see the node's log");
  }
}
