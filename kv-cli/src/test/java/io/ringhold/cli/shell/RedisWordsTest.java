package io.ringhold.cli.shell;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringhold.tooling.console.Failure;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RedisWordsTest {
  private static String translated(String line) {
    List<String> words = List.of(line.split(" ", -1));
    return String.join(" ", RedisWords.translate(words.getFirst(), words.subList(1, words.size())));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '~',
      quoteCharacter = '`',
      textBlock =
          """
          set a 1 nx PX 5 ~ put --if-absent --ttl=5ms -- a 1
          setex a 5 v     ~ put --ttl=5s -- a v
          decrby a -2     ~ increment -- a 2
          mget a O'Brien  ~ get -- a O'Brien
          exists a --all  ~ count -- a --all
          unlink --all    ~ del -- --all
          set a 1 KEEPTTL ~ put --keep-ttl -- a 1
          persist a       ~ ttl --clear -- a
          expire a 5      ~ ttl -- a 5s
          """)
  void aCommandBecomesOurs(String redis, String ours) {
    assertThat(translated(redis)).isEqualTo(ours);
  }

  @Test
  void everyFormInTheHelpIsTranslated() {
    assertThat(RedisWords.HELP.toLowerCase(Locale.ROOT).lines())
        .allSatisfy(form ->
            assertThat(translated(form.replaceAll(" \\[.*", "").replaceAll(" \\w+", " 1")))
                .isNotEmpty());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "set a",
        "set a 1 XX",
        "set a 1 EX",
        "expire a 0",
        "expire a 1--",
        "expire a 5 NX",
        "keys a*b*",
        "mget"
      })
  void noPartOfACommandIsIgnored(String line) {
    assertThatThrownBy(() -> translated(line)).isInstanceOf(Failure.class);
  }
}
