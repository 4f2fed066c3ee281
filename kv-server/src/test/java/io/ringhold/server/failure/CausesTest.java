package io.ringhold.server.failure;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.NoSuchFileException;
import org.junit.jupiter.api.Test;

class CausesTest {
  @Test
  void aFileIsNamedWithWhatIsWrongWithIt() {
    assertThat(Causes.message(new UncheckedIOException(new NoSuchFileException("/MyData/a.sst"))))
        .isEqualTo("/MyData/a.sst: no such file or directory");
  }

  @Test
  void anUnforeseenFailureKeepsWhatWasBeingDone() {
    var cause = new NoSuchFileException("/a");
    assertThat(Causes.withContext(new IOException("flush: " + cause, cause)))
        .isEqualTo("flush: /a: no such file or directory");
  }

  @Test
  void noClassIsNamed() {
    assertThat(Causes.message(new IOException(new IllegalStateException())))
        .isEqualTo("an internal error");
    assertThat(Causes.message(new IOException("flush: java.io.IOException: Input/output error")))
        .isEqualTo("flush: Input/output error");
    assertThat(Causes.message(new IOException("a@group-0123456789AB-SegmentedRaftLog is closed")))
        .isEqualTo("a@group-0123456789AB is closed");
  }
}
