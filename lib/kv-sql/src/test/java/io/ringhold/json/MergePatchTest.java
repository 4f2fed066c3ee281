package io.ringhold.json;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringhold.bytes.Bytes;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A change never makes a value that the next change refuses to read.
class MergePatchTest {
  private static final String FULL =
      IntStream.range(0, 10_000).mapToObj("\"m%d\":0"::formatted).collect(joining(",", "{", "}"));

  private static JsonText json(String text) {
    return JsonText.parse(Bytes.utf8(text));
  }

  @ParameterizedTest
  @ValueSource(strings = {"%s", "{\"inner\":%s}"})
  void aFullObjectTakesAMemberOnlyInPlaceOfAnother(String place) {
    JsonText full = json(place.formatted(FULL));

    assertThatThrownBy(() -> MergePatch.apply(full, json(place.formatted("{\"x\":1}"))))
        .hasMessageContaining("more than 10000 members");
    assertThat(MergePatch.apply(full, json(place.formatted("{\"x\":1,\"m0\":null}"))).toString())
        .contains("\"x\":1");
  }

  @Test
  void anObjectStaysWithinTheDepthAndTheNamesThatCanBeRead() {
    JsonText deepest = json("[".repeat(100) + "]".repeat(100));

    assertThatThrownBy(() -> JsonText.object(Map.of("a", deepest)))
        .hasMessageContaining("more than 100 deep");
    assertThatThrownBy(() -> JsonText.object(Map.of("a".repeat(1_025), json("1"))))
        .hasMessageContaining("1,024 bytes");
  }

  @Test
  void aPatchThatNamesAMemberTwiceIsRefused() {
    assertThatThrownBy(() -> MergePatch.apply(json("{}"), json("{\"a\":{\"b\":1,\"b\":null}}")))
        .hasMessageContaining("'b' is given twice");
  }
}
