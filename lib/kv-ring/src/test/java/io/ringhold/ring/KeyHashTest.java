package io.ringhold.ring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.junit.jupiter.params.provider.CsvSource;

class KeyHashTest {
  @ParameterizedTest
  @CsvFileSource(resources = "/key-hashes.csv", numLinesToSkip = 1)
  void agreesWithTheGoClient(String key, String hash) {
    assertThat(KeyHash.of(key.getBytes(UTF_8))).isEqualTo(Long.parseUnsignedLong(hash, 16));
  }

  @ParameterizedTest
  @CsvSource({
    "{user7}.name, user7",
    "a{user7}b, user7",
    "{a}{b}, a",
    "{{a}}, {a",
    "x}{a}, a",
    "{}a, {}a",
    "{}{a}, {}{a}",
    "{a, {a",
    "a}, a}",
    "plain, plain",
    "{, {",
  })
  void hashesTheTagAlone(String key, String hashed) {
    byte[] bytes = hashed.getBytes(UTF_8);
    assertThat(KeyHash.of(key.getBytes(UTF_8))).isEqualTo(Murmur3.hash64(bytes, 0, bytes.length));
  }

  @ParameterizedTest
  @CsvSource({
    "{a}, {a~, true",
    "x{a}1, x{a}2, true",
    "{a}, {b}, false",
    "{a}, {a~0, false",
    "{a}, '', false",
    "{a, {b, false",
    "{}{a}, {}{a~, false",
  })
  void aRangeSharesATagOnlyWithinItsPrefix(String start, String end, boolean shares) {
    assertThat(KeyHash.shareTag(start.getBytes(UTF_8), end.getBytes(UTF_8))).isEqualTo(shares);
  }
}
