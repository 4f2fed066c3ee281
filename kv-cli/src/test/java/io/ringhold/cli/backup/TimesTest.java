package io.ringhold.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringhold.tooling.console.Failure;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TimesTest {
  private final List<String> notes = new ArrayList<>();
  private final Times times =
      new Times(
          Instant.parse("2026-12-17T07:00:00.000999Z"), ZoneId.of("Europe/Berlin"), notes::add);

  @ParameterizedTest
  @CsvSource({
    "10m ago, 2026-12-17T06:50:00Z",
    "1 minute ago, 2026-12-17T06:59:00Z",
    "an hour ago, 2026-12-17T06:00:00Z",
    "1h 30m ago, 2026-12-17T05:30:00Z",
    "1.5 Days AGO, 2026-12-15T19:00:00Z",
    "now, 2026-12-17T07:00:00Z",
    "2026-12-17T08:00:00+01:00, 2026-12-17T07:00:00Z",
    "2026-12-17 8:00+01:00, 2026-12-17T07:00:00Z",
    "2026-12-17 01:30:00.25 -0530, 2026-12-17T07:00:00.250Z",
    "2026-12-17T08:00+01, 2026-12-17T07:00:00Z",
    "2026-12-17 07:00 utc, 2026-12-17T07:00:00Z"
  })
  void theInstantThatWasMeantIsNoted(String text, Instant meant) {
    assertThat(times.instant(text)).isEqualTo(meant);
    assertThat(notes).containsExactly("'%s' is %s".formatted(text, meant));
  }

  @Test
  void anInstantInUtcNeedsNoNote() {
    assertThat(times.instant("2026-12-17T06:00:00.123456Z"))
        .hasToString("2026-12-17T06:00:00.123Z");
    assertThat(notes).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "2026-12-17 08:00, has no time zone",
    "2026-12-17T08:00:00, write 2026-12-17T08:00:00+01:00",
    "2026-12-17 08:00 CST, no offset from UTC",
    "2026-12-17, no time of day",
    "yesterday, no time of day",
    "14:05, has no date",
    "1797490800, only a number",
    "10m, lacks the word 'ago'",
    "10 ago, has no unit",
    "1M ago, two ways",
    "1 month ago, not a duration",
    "2026-02-30 08:00Z, is no time",
    "2026-12-17 08:00+25:00, is no time",
    "' ago', is no time"
  })
  void aDoubtfulTimeIsRefusedWithTheCause(String text, String cause) {
    assertThatThrownBy(() -> times.instant(text))
        .isInstanceOf(Failure.class)
        .hasMessageContaining(cause);
  }

  @Test
  void anIntervalHasTwoEndsInOrder() {
    assertThat(times.interval("10m ago .. 1.5m ago"))
        .hasToString("2026-12-17T06:50:00Z..2026-12-17T06:58:30Z");
    assertThat(times.interval("10m ago..")).isEqualTo(times.interval("10m ago..now"));
    assertThatThrownBy(() -> times.interval("5m ago..10m ago"))
        .hasMessageContaining("after its end");
    for (String text : List.of("10m ago", "..now", "1m ago..now..now")) {
      assertThatThrownBy(() -> times.interval(text)).hasMessageContaining("FROM..UNTIL");
    }
  }
}
