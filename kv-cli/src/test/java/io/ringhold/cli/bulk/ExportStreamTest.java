package io.ringhold.cli.bulk;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.cli.records.RecordForm;
import io.ringhold.tooling.console.Utf8;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class ExportStreamTest {
  private static final String LINE = "{" + "x".repeat(9_000) + "}\n";

  private final ByteArrayOutputStream pipe = new ByteArrayOutputStream();
  private final ExportStream out = new ExportStream(pipe);

  @Test
  void aProcessThatIsKilledLeavesALineUnfinished() throws IOException {
    for (int i = 0; i < 30; i++) {
      out.write(Utf8.bytes(LINE));
      assertThat(pipe.toString(UTF_8)).endsWith("{");
    }
    out.finish();
    out.abort();
    assertThat(pipe.toString(UTF_8)).isEqualTo(LINE.repeat(30));
  }

  @Test
  void nothingFollowsTheLineThatSaysIncomplete() throws IOException {
    out.write(Utf8.bytes(LINE));
    out.abort();
    out.write(Utf8.bytes(LINE));
    out.finish();
    assertThat(pipe.toString(UTF_8)).isEqualTo(LINE + RecordForm.INCOMPLETE + "\n");
  }
}
