package io.ringhold.tooling.console;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.AsynchronousCloseException;
import java.nio.file.NoSuchFileException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FailureTest {
  @Test
  void aReasonNamesNoClass() {
    Stream<Throwable> thrown =
        Stream.of(
            new UncheckedIOException(new NoSuchFileException("a.csv")),
            new IOException("cannot write: " + new IOException("No space left\ndetails")),
            new AsynchronousCloseException(),
            new NullPointerException("Cannot invoke java.util.List.size()"),
            new IllegalStateException());
    assertThat(thrown.map(Failure::reason))
        .containsExactly(
            "a.csv does not exist",
            "cannot write: No space left",
            "the connection or file was closed",
            "a value was missing or of the wrong kind",
            "the cause is not known");
  }
}
