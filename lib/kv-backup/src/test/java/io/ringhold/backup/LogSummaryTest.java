package io.ringhold.backup;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class LogSummaryTest extends WithLiveRestore {
  private static final Interval ALWAYS = Interval.ofMs(Long.MIN_VALUE, Long.MAX_VALUE);

  private List<Interval> gaps = List.of();
  private List<String> damaged = List.of();

  @BeforeEach
  void begin() throws Exception {
    ship();
  }

  private List<String> rows(@Nullable String keyspace, String prefix, Interval interval)
      throws Exception {
    List<String> rows = new ArrayList<>();
    var query = new LogSummary.Query(keyspace, prefix, interval);
    try (var summary = LogSummary.of(repository, query, directory, _ -> {})) {
      summary.forEach(row ->
          rows.add(
              "%s %s %s %d %s"
                  .formatted(
                      row.group().interval(),
                      row.keyspace(),
                      row.deletes() ? "deletes" : "puts",
                      row.group().changes(),
                      row.group().prefix())));
      gaps = summary.gaps();
      damaged = summary.damaged();
    }
    return rows;
  }

  private Interval putLater(String key) throws Exception {
    nowMs.addAndGet(10_000);
    Interval when = during(() -> put(key, "1"));
    ship();
    return when;
  }

  @Test
  void aMassDeleteIsOneRowWithItsExactIntervalThoughTwoShippersStoredIt() throws Exception {
    Interval put = putLater("pkg/a");
    Interval mistake;
    try (var second = shipper()) {
      mistake = during(() -> IntStream.range(0, 30).forEach(i -> delete("pkg/py-" + i)));
      ship();
      while (second.ship().more()) {}
    }
    Interval other = putLater("other");
    String deletes = mistake + " default deletes 30 pkg/py-";

    assertThat(rows(null, "", ALWAYS))
        .containsExactly(put + " default puts 1 pkg/a", deletes, other + " default puts 1 other");
    assertThat(rows("default", "pkg/p", ALWAYS)).containsExactly(deletes);
    assertThat(rows(null, "", mistake)).containsExactly(deletes);
    assertThat(gaps).isEmpty();
  }

  @Test
  void theRestIsShownAroundADamagedSegmentAndAGap() throws Exception {
    putLater("first");
    Interval unreadable = putLater("unreadable");
    String name = repository.log().getLast().toString();
    putLater("middle");
    Interval lost = during(() -> put("lost", "1"));
    cluster.forgetHistory();
    ship();
    Interval last = putLater("last");
    requireNonNull(bucket.objects.get(name))[20] ^= 1;

    assertThat(rows(null, "", ALWAYS))
        .map(row -> row.substring(row.lastIndexOf(' ') + 1))
        .containsExactly("first", "middle", "last");
    assertThat(damaged).containsExactly(name);
    assertThat(gaps)
        .satisfiesExactly(
            gap -> assertThat(unreadable.from()).isBetween(gap.from(), gap.until()),
            gap -> assertThat(lost.from()).isBetween(gap.from(), gap.until()));

    assertThat(rows(null, "", last)).hasSize(1);
    assertThat(gaps).isEmpty();
    assertThat(damaged).isEmpty();
  }

  @Test
  void keyspacesAreToldApartAndThoseWithoutRowsAreRefused() throws Exception {
    cluster.create(FakeCluster.named("tenant"));
    cluster.create(FakeCluster.available("carts"));
    Interval when = during(() -> cluster.write("tenant", "k", "1"));
    putLater("k");
    cluster.drop("tenant");
    ship();

    assertThat(rows("tenant", "", ALWAYS)).containsExactly(when + " tenant puts 1 k");
    assertThatThrownBy(() -> rows("carts", "", ALWAYS)).hasMessageContaining("is AVAILABLE");
    assertThatThrownBy(() -> rows("typo", "", ALWAYS)).hasMessageContaining("no keyspace 'typo'");
  }
}
