package io.ringhold.cli.bulk;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.cli.Consoles;
import io.ringhold.cli.Consoles.Recording;
import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.Failure;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.charset.Charset;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/// Runs the cases of `forms.txt` as dry runs, each in several encodings and with both line ends.
class FormsTest {
  private static final InstantSource CLOCK =
      InstantSource.fixed(Instant.ofEpochMilli(1_800_000_000_000L));

  @TestFactory
  Stream<DynamicTest> eachFileGivesItsRecordsOrItsCause() throws IOException {
    try (var cases = requireNonNull(FormsTest.class.getResourceAsStream("forms.txt"))) {
      return Arrays.stream(new String(cases.readAllBytes(), UTF_8).split("(?m)^== ", -1))
          .skip(1)
          .map(text -> text.split("\n", 2))
          .map(parts -> DynamicTest.dynamicTest(parts[0], () -> check(parts[0], parts[1])));
    }
  }

  private static void check(String title, String body) {
    String[] options =
        Arrays.stream(title.replaceFirst("[^:]*:?", "").split(" ", -1))
            .skip(1)
            .toArray(String[]::new);
    String[] parts = body.split("(?m)^--\n", 2);
    String expected = parts[1].strip();
    assertThat(load(parts[0].getBytes(UTF_8), options)).isEqualTo(expected);
    assertThat(load(parts[0].getBytes(UTF_16BE), options)).isEqualTo(expected);
    for (Charset charset : List.of(UTF_8, UTF_16LE)) {
      byte[] ofWindows = ("\ufeff" + parts[0].replace("\n", "\r\n")).getBytes(charset);
      assertThat(load(ofWindows, options).replace("\\r\\n", "\\n")).isEqualTo(expected);
    }
  }

  @Test
  void anotherEncodingMustBeNamed() {
    byte[] file =
        "{\"key\":1,\"value\":1}\n{\"key\":2,\"value\":\"Zoë\"}"
            .getBytes(Charset.forName("windows-1252"));
    assertThat(load(file))
        .startsWith("{\"key\":\"1\"")
        .contains("line 2: not UTF-8 (byte 0xeb)", "--encoding");
    assertThat(load(file, "--encoding", "cp1252")).contains("Zoë");
    assertThat(load(file, "--encoding", "?")).contains("is unknown");
    assertThat(load(new byte[] {'P', 'K', 3, 4})).contains("save it as CSV");
  }

  @Test
  void aTableOfExportWithoutItsLastLineEndIsCutOff() {
    byte[] cut = "key,value,expires_at_ms\na,1,\nb,2,190000000000".getBytes(UTF_8);
    assertThat(load(cut)).startsWith("{\"key\":\"a\"").contains("exit 2: stdin line 3", "cut off");
    assertThat(load(cut, "--partial")).contains("would load");
  }

  @Test
  void aValueBeyondTheLimitIsRefusedWithThatLimit() {
    byte[] file = ("key,value\na," + "x".repeat(1_048_577)).getBytes(UTF_8);
    assertThat(load(file)).contains("exit 1: stdin line 2", "the limit is 1,048,576");
  }

  @Test
  void aMapCanBeLongerThanARecord() {
    String value = "x".repeat(10_000);
    String map =
        IntStream.range(0, 1_800)
            .mapToObj(i -> "\"k/" + i + "\":\"" + value + '"')
            .collect(Collectors.joining(",", "{", "}"));
    assertThat(load(map.getBytes(UTF_8))).hasLineCount(12).endsWith("would load 1,800 records");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{\"value\":\"|x|16 MiB",
        "{\"value\":|[|nesting depth",
        "'key,value\na,\"'|x|16 MiB",
        "'key,value\na'|,|16,384 cells",
        "'{\"value\":['|'[],'|600,000 JSON values",
        "id|',c'|65,536 characters",
        "x|x|no header"
      })
  void anEndlessRecordIsRefused(String begin, String rest, String cause) {
    var endless =
        new InputStream() {
          private int at;

          @Override
          public int read() {
            at = at == rest.length() ? 0 : at;
            return rest.charAt(at++);
          }

          @Override
          public int read(byte[] to, int offset, int length) {
            for (int i = 0; i < length; i++) {
              to[offset + i] = (byte) read();
            }
            return length;
          }
        };
    assertThat(
            load(new SequenceInputStream(new ByteArrayInputStream(begin.getBytes(UTF_8)), endless)))
        .contains(cause)
        .doesNotContain("`");
  }

  private static String load(byte[] file, String... options) {
    return load(new ByteArrayInputStream(file), options);
  }

  private static String load(InputStream file, String... options) {
    Recording recording = Consoles.recording();
    Console console = recording.console().with(file, recording.errBytes());
    new CommandLine(new LoadCommand(console, CLOCK))
        .registerConverter(Duration.class, _ -> Duration.ZERO)
        .setExecutionExceptionHandler((e, _, _) -> {
          console.say(
              e instanceof Failure failure
                  ? "exit " + failure.exitCode() + ": " + e.getMessage()
                  : e.toString());
          return 1;
        })
        .execute(
            Stream.concat(Stream.of("-", "--dry-run"), Stream.of(options)).toArray(String[]::new));
    return recording.err().strip();
  }
}
