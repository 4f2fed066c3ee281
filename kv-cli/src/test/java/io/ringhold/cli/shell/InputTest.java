package io.ringhold.cli.shell;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

class InputTest {
  @Test
  void jsonAndTagsNeedNoQuotes() {
    assertThat(
            Input.words(
                "put {user}/1  {\"a\": [\"} \\\"\"]} '--x y' \"\"", Input.Escapes.IF_NEEDED))
        .containsExactly("put", "{user}/1", "{\"a\": [\"} \\\"\"]}", "--x y", "");
    assertThatThrownBy(() -> Input.words("put k {\"a\": 1", Input.Escapes.IF_NEEDED))
        .hasMessageContaining("not closed");
  }

  @Test
  void sqlEndsWithASemicolonOutsideOfQuotes() {
    assertThat(
            List.of(
                "delete from/x",
                "get select",
                "DELETE\nFROM t WHERE key = 'it''s;'; -- it's gone\n"))
        .allMatch(Input::isComplete);
    assertThat(List.of("delete from t", "DELETE\n", "select ';", "select 1 -- ;"))
        .noneMatch(Input::isComplete);
  }
}
