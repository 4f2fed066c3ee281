package io.ringhold.tooling.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringhold.client.KvClientOptions;
import io.ringhold.client.Login;
import io.ringhold.tooling.console.Console;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class CredentialOptionsTest {
  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE"})
  void aByteOrderMarkIsNeverSent(String charset) throws IOException {
    Path file =
        Files.writeString(
            directory.resolve("secret"), "\ufeffsésame\r\n", Charset.forName(charset));
    assertThat(login("ada", file)).isEqualTo(new Login.Password("ada", "sésame"));
    assertThat(login("", file)).isEqualTo(new Login.TokenFile(file));
  }

  @Test
  void aFileThatCannotBeReadIsNamedWithTheCause() throws IOException {
    Path file = directory.resolve("secret");
    assertThatThrownBy(() -> login("ada", file)).hasMessageEndingWith("secret does not exist");
    Files.write(file, new byte[] {'s', (byte) 0xe9, 's'});
    assertThatThrownBy(() -> login("ada", file)).hasMessageContaining("is not UTF-8");
  }

  @Test
  void anOptionOverrulesTheLoginOfTheVariables() {
    Path file = Path.of("unread");
    assertThat(login("ada", file, "--token-file", "mine"))
        .isEqualTo(new Login.TokenFile(Path.of("mine")));
    assertThat(login("ada", file, "--cert", "mine", "--cert-key", "key")).isNull();
  }

  @ParameterizedTest
  @ValueSource(strings = {"--cacert", "--cert", "--cert-key", "--token-file"})
  void anEmptyOptionDoesNotCountAsMissing(String option) {
    assertThatThrownBy(() -> login("", Path.of("token"), option, ""))
        .hasMessageStartingWith(option + " ")
        .hasMessageContaining("is empty");
  }

  @Test
  void anEmptyPasswordFileMattersOnlyWithAUser() {
    Path file = Path.of("token");
    assertThat(login("", file, "--password-file", "")).isEqualTo(new Login.TokenFile(file));
    assertThatThrownBy(() -> login("ada", file, "--password-file", ""))
        .hasMessageContaining("is empty");
  }

  @Test
  void optionsCountAsTheyAreTyped() throws IOException {
    Path file = Files.writeString(directory.resolve("ends with a space "), "secret");
    assertThat(login("ada", Path.of("unread"), "--user", "", "--password-file", file.toString()))
        .isEqualTo(new Login.Password("", "secret"));
  }

  /// @param user empty to log in with a token
  private @Nullable Login login(String user, Path file, String... options) {
    var environment =
        Map.of(
            "RINGHOLD_CACERT",
            "ca.crt",
            "RINGHOLD_USER",
            user,
            "RINGHOLD_PASSWORD_FILE",
            file.toString(),
            "RINGHOLD_TOKEN_FILE",
            file.toString());
    var console =
        new Console(System.in, System.out, System.err, false, false, "kv", directory, environment);
    return CommandLine.populateCommand(new CredentialOptions(console), options)
        .in(KvClientOptions.to("127.0.0.1:1"))
        .login();
  }
}
