package io.ringhold.cli.records;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringhold.tooling.console.ExitCode;
import io.ringhold.tooling.console.Failure;
import io.ringhold.tooling.console.Utf8;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class InputFileTest {
  @TempDir Path directory;

  @Test
  void decodesCharactersThatLieAcrossTwoBuffers() throws Exception {
    String text = "a€😀".repeat(40_000);
    for (Charset charset : List.of(UTF_8, UTF_16LE)) {
      try (var in = stdin(text.getBytes(charset))) {
        var read = new InputText(in, null);
        assertThat(text).startsWith(read.head().text());
        assertThat(read.readAllAsString()).isEqualTo(text);
      }
    }
  }

  @Test
  void namesTheLineOfHalfACharacter() {
    try (var in = stdin(Arrays.copyOf(Utf8.bytes("one\n€"), 5))) {
      assertThatThrownBy(() -> lines(in)).hasMessageStartingWith("stdin line 2: not UTF-8");
    }
  }

  @Test
  void unpacksGzipWhateverTheNameAndHoweverManyMembers() throws Exception {
    Path file = directory.resolve("records.txt");
    try (var out = Files.newOutputStream(file)) {
      out.write(gzip("one\n"));
      out.write(gzip("two\n"));
    }

    try (var in = InputFile.openUnpacked(file.toString(), InputStream.nullInputStream())) {
      assertThat(lines(in)).containsExactly("one", "two");
      assertThat(in.fractionRead()).isEqualTo(1);
    }
  }

  @Test
  void saysThatAPackedFileIsCutOff() throws IOException {
    byte[] whole = gzip("a line that is long enough to be packed\n".repeat(1_000));

    try (var in = stdin(Arrays.copyOf(whole, whole.length / 2))) {
      assertThatThrownBy(() -> lines(in))
          .isInstanceOf(Failure.class)
          .hasMessageContaining("stdin line")
          .hasMessageContaining("cut off");
    }
  }

  @Test
  void namesWhatIsMissing() {
    String missing = directory.resolve("missing").toString();

    assertThatThrownBy(() -> InputFile.open(missing, InputStream.nullInputStream()))
        .isInstanceOfSatisfying(
            Failure.class, failure -> assertThat(failure.exitCode()).isEqualTo(ExitCode.USAGE))
        .hasMessageContaining("does not exist");
    assertThatThrownBy(() -> InputFile.open(directory.toString(), InputStream.nullInputStream()))
        .hasMessageContaining("is a directory");
  }

  private static InputFile stdin(byte[] content) {
    return InputFile.openUnpacked("-", new ByteArrayInputStream(content));
  }

  private static List<String> lines(InputFile in) throws IOException, MalformedException {
    return new InputText(in, null).readAllLines();
  }

  private static byte[] gzip(String text) throws IOException {
    var bytes = new ByteArrayOutputStream();
    try (var out = new GZIPOutputStream(bytes)) {
      out.write(Utf8.bytes(text));
    }
    return bytes.toByteArray();
  }
}
