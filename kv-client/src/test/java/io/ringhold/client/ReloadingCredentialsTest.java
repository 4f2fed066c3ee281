package io.ringhold.client;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReloadingCredentialsTest {
  @TempDir Path directory;

  @Test
  void saysWhichFileIsOfNoUse() throws IOException {
    Path missing = directory.resolve("missing");
    Path letter = Files.writeString(directory.resolve("letter"), "dear diary");

    assertThatThrownBy(() -> connect(missing))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage(missing + " does not exist");
    assertThatThrownBy(() -> connect(letter))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageStartingWith(letter + " holds no certificate in PEM form");
  }

  private static void connect(Path authorities) {
    var options = KvClientOptions.to("127.0.0.1:1").withTls(TlsFiles.trusting(authorities));
    KvClient.connect(options).close();
  }
}
