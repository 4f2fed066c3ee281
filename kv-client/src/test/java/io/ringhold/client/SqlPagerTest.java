package io.ringhold.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringhold.api.v1.SqlRequest;
import io.ringhold.api.v1.SqlResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SqlPagerTest {
  private static final SqlResponse FIRST =
      SqlResponse.newBuilder().setRead(3).setChanged(2).setCursor("more").build();

  @Test
  void everyCallHasTheParametersAndTheSummaryAddsThemUp() {
    var last = FIRST.toBuilder().clearCursor().addNotices("look").build();
    var run =
        new SqlPager(request -> {
          assertThat(request.getParameters(0).getText()).isEqualTo("a");
          return request.getCursor().isEmpty() ? FIRST : last;
        });

    assertThat(run.of("", List.of("a"), page -> {}))
        .isEqualTo(new SqlSummary(List.of(), 6, 4, List.of("look")));
  }

  @Test
  void everyCallAsksForTheSnapshot() {
    var run =
        new SqlPager(request ->
            SqlResponse.newBuilder()
                .setRead(1)
                .setSnapshot(request.getSnapshot())
                .setCursor(request.getCursor().isEmpty() ? "more" : "")
                .build());

    assertThat(run.inSnapshot("-- all\n Select 1", List.of(), _ -> {}).read()).isEqualTo(2);
  }

  @Test
  void onlyASnapshotThatIsLeftEarlyIsEnded() {
    var resources = new HeldResources(Duration.ofMinutes(1));
    var request = SqlRequest.newBuilder().setStatement("SELECT 1").setSnapshot(true).build();
    var first = FIRST.toBuilder().setSnapshot(true).build();
    List<SqlRequest> sent = new ArrayList<>();

    try (var finished = new SqlSnapshot(resources, sent::add)) {
      finished.received(request, first);
      finished.received(request, first.toBuilder().clearCursor().build());
    }
    assertThat(sent).isEmpty();
    try (var left = new SqlSnapshot(resources, sent::add)) {
      left.received(request, first);
    }
    assertThat(sent)
        .containsExactly(request.toBuilder().setCursor("more").setEndSnapshot(true).build());
  }

  @Test
  void anOlderNodeGivesNoRowsAndChangesNoneInPlaceOfASnapshot() {
    List<Object> seen = new ArrayList<>();
    var run =
        new SqlPager(request -> {
          seen.add(request.getStatement());
          return FIRST;
        });

    assertThatThrownBy(() -> run.inSnapshot("SELECT 1", List.of(), seen::add))
        .hasFieldOrPropertyWithValue("reason", "SNAPSHOT_UNSUPPORTED");
    assertThatThrownBy(() -> run.inSnapshot("-- select\nDELETE FROM t", List.of(), seen::add))
        .isInstanceOf(IllegalArgumentException.class);
    assertThat(seen).containsExactly("SELECT 1");
  }

  @Test
  void aRefusalAfterChangesDoesNotSayThatNothingWasChanged() {
    var run =
        new SqlPager(request -> {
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
