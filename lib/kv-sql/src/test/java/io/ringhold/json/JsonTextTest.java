package io.ringhold.json;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.bytes.Bytes;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JsonTextTest {
  private static JsonText json(String text) {
    return JsonText.parse(Bytes.utf8(text));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '~',
      textBlock =
          """
          {"a":1.50,"b":2}    ~ {"b":null,"c":"é"}   ~ {"a":1.50,"c":"é"}
          {"a":{"b":1,"c":2}} ~ {"a":{"b":[null]}}   ~ {"a":{"b":[null],"c":2}}
          [1]                 ~ {"a":{"b":null}}     ~ {"a":{}}
          {"a":1}             ~ [2]                  ~ [2]
          """)
  void aPatchChangesOnlyWhatItNames(String target, String patch, String result) {
    assertThat(MergePatch.apply(json(target), json(patch))).hasToString(result);
  }

  @Test
  void aPointerFindsAPart() {
    JsonText value = json(" { \"a/b\" : [ 1e2 , true , { \"\" : \"x\" } ] }\n");
    assertThat(value.at("/a~1b/0").orElseThrow()).hasToString("1e2");
    assertThat(value.at("/a~1b/2/").orElseThrow().string()).isEqualTo("x");
    assertThat(value.at("/a~1b/1/0")).isEmpty();
  }

  @Test
  void onlyOneWholeValueIsJson() {
    assertThat(
            List.of(
                "",
                "{",
                "{\"a\":1} 2",
                "{\"a\":}",
                "\"a",
                "nul",
                "[".repeat(200) + "]".repeat(200)))
        .allSatisfy(text -> {
          assertThat(JsonText.tryParse(Bytes.utf8(text))).isEmpty();
          assertThat(JsonText.membersOf(Bytes.utf8(text))).isEmpty();
        });
  }
}
