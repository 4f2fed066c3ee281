package io.ringhold.server.edge.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringhold.bytes.Bytes;
import org.junit.jupiter.api.Test;

class PageCursorTest {
  private static final PageCursor PLAIN = PageCursor.after(Bytes.utf8("a.b"), "");
  private static final PageCursor IN_SNAPSHOT = PageCursor.after(Bytes.utf8("a.b"), "cut");

  @Test
  void aCursorCarriesItsSnapshot() {
    assertThat(PageCursor.of("YS5i", false)).isEqualTo(PLAIN);
    assertThat(PLAIN.text()).isEqualTo("YS5i");
    assertThat(PageCursor.of(IN_SNAPSHOT.text(), true)).isEqualTo(IN_SNAPSHOT);
  }

  @Test
  void onlyTheFirstPageTakesASnapshot() {
    assertThat(PageCursor.of("", true).snapshot()).isEmpty();
    assertThatThrownBy(() -> PageCursor.of(PLAIN.text(), true))
        .hasMessageContaining("without snap");
    assertThatThrownBy(() -> PageCursor.of("YS5i.", true)).hasMessageContaining("damaged");
  }

  @Test
  void aSnapshotIsNotLeftUnnoticed() {
    assertThatThrownBy(() -> PageCursor.of(IN_SNAPSHOT.text(), false))
        .hasMessageContaining("with snapshot=true");
  }
}
