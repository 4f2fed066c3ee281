package io.ringhold.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AuthHeaderInterceptorTest {
  @Test
  void aTokenIsTheSameInEveryEncoding(@TempDir Path directory) throws IOException {
    for (String charset : List.of("UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE")) {
      for (String mark : List.of("", "\ufeff")) {
        Path file =
            Files.writeString(
                directory.resolve("token"), mark + "a.b-c\r\n", Charset.forName(charset));
        assertThat(AuthHeaderInterceptor.token(file)).isEqualTo("a.b-c");
      }
    }
  }

  @Test
  void anotherFileIsNotSent(@TempDir Path directory) throws IOException {
    for (String content : List.of("two\nlines", "sésame", "x".repeat(70_000))) {
      var login = new Login.TokenFile(Files.writeString(directory.resolve("token"), content));
      assertThatThrownBy(() -> new AuthHeaderInterceptor(login))
          .hasMessageEndingWith("only the token");
    }
  }
}
