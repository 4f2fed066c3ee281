package io.ringhold.server.raft.log;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReplayBacklogTest {
  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "a steady trickle,      1600,    1,     300,    20, false, true",
    "a short trickle,       1400,    1,     300,    20, false, false",
    "shared entries,         160,   10,    3000,   200, false, true",
    "large batches,           12, 1000,   30000,   500, false, true",
    "a short burst,         4000,    5,    1500,     1, false, false",
    "a few writes a day,     999,    1,     300, 60000, false, false",
    "large values,            24,    1, 1048576,     1, true,  false"
  })
  void aFlushIsDueAfter(
      String load, int entries, int writes, int bytes, long apartMs, boolean large, boolean slow) {
    var unflushed = new ReplayBacklog();
    for (int i = 0; i < entries; i++) {
      unflushed.add(bytes, writes, 1_700_000_000_000L + i * apartMs);
    }

    assertThat(unflushed.isTooLarge(24 << 20)).as(load).isEqualTo(large);
    assertThat(unflushed.isSlowToReplay()).as(load).isEqualTo(slow);
  }
}
