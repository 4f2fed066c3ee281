package io.ringhold.server.edge.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringhold.bytes.Bytes;
import java.nio.charset.Charset;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class JsonBodyTest {
  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
  void everyUnicodeEncodingGivesTheSameBytes(Charset charset) {
    for (String json : List.of("1", "12", "\"Ā\"", "\"一\"", "\r\n{\"n\": \"René 😀\ufeff\"}\r\n")) {
      for (String mark : List.of("", "\ufeff")) {
        assertThat(JsonBody.inUtf8(Bytes.wrap((mark + json).getBytes(charset))))
            .isEqualTo(Bytes.utf8(json));
      }
    }
  }

  @ParameterizedTest
  @CsvSource({
    "2252656ee922, not UTF-8 at byte 5",
    "fffe310032, not UTF-16LE at byte 5",
    "1f8b0800, gzip",
    "'', empty"
  })
  void aRefusalNamesTheCause(String hex, String cause) {
    assertThatThrownBy(() -> JsonBody.inUtf8(Bytes.wrap(HexFormat.of().parseHex(hex))))
        .hasMessageContaining(cause);
  }
}
