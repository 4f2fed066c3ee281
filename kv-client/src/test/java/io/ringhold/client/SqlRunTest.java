package io.ringhold.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringhold.api.v1.SqlResponse;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SqlRunTest {
  private static final SqlResponse FIRST =
      SqlResponse.newBuilder().setRead(3).setChanged(2).setCursor("more").build();

  @Test
  void everyCallHasTheParametersAndTheSummaryAddsThemUp() {
    var last = FIRST.toBuilder().clearCursor().addNotices("look").build();
    var run =
        new SqlRun(request -> {
          assertThat(request.getParameters(0).getText()).isEqualTo("a");
          return request.getCursor().isEmpty() ? FIRST : last;
        });

    assertThat(run.of("", List.of("a"), page -> {}))
        .isEqualTo(new SqlSummary(List.of(), 6, 4, List.of("look")));
  }

  @Test
  void aRefusalAfterChangesDoesNotSayThatNothingWasChanged() {
    var run =
        new SqlRun(request -> {
          if (request.getCursor().isEmpty()) {
            return FIRST;
          }
          throw new KvException(KvException.Kind.REFUSED, "DISK_FULL", "full", Map.of(), null);
        });

    assertThatThrownBy(() -> run.of("", List.of(), page -> {}))
        .hasMessageContaining("at least 2 rows")
        .isInstanceOfSatisfying(
            KvException.class, e -> assertThat(e.kind()).isEqualTo(KvException.Kind.INDETERMINATE));
  }
}
