package io.ringhold.server.edge.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringhold.bytes.Bytes;
import org.junit.jupiter.api.Test;

class CursorTest {
  private static final Cursor PLAIN = Cursor.after(Bytes.utf8("a.b"), "");
  private static final Cursor IN_SNAPSHOT = Cursor.after(Bytes.utf8("a.b"), "cut");

  @Test
  void aCursorCarriesItsSnapshot() {
    assertThat(Cursor.of("YS5i", false)).isEqualTo(PLAIN);
    assertThat(PLAIN.text()).isEqualTo("YS5i");
    assertThat(Cursor.of(IN_SNAPSHOT.text(), true)).isEqualTo(IN_SNAPSHOT);
  }

  @Test
  void onlyTheFirstPageTakesASnapshot() {
    assertThat(Cursor.of("", true).snapshot()).isEmpty();
    assertThatThrownBy(() -> Cursor.of(PLAIN.text(), true)).hasMessageContaining("without snap");
    assertThatThrownBy(() -> Cursor.of("YS5i.", true)).hasMessageContaining("damaged");
  }

  @Test
  void aSnapshotIsNotLeftUnnoticed() {
    assertThatThrownBy(() -> Cursor.of(IN_SNAPSHOT.text(), false))
        .hasMessageContaining("with snapshot=true");
  }
}
