package io.ringhold.server.protocols;

import static io.ringhold.server.protocols.Node.bytes;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.quarkus.test.junit.QuarkusTest;
import io.ringhold.api.v1.KvGrpc;
import io.ringhold.api.v1.SqlRequest;
import io.ringhold.api.v1.SqlResponse;
import io.ringhold.client.Condition;
import io.ringhold.client.KvException;
import io.ringhold.client.ScanRange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Atomic statements and snapshots, on a node with four shards.
@QuarkusTest
class StatementsTest extends OnSecureNode {
  @Test
  void anInsertOfAKeyThatExistsInsertsNothing() {
    run("INSERT INTO default VALUES ('once/7', 1)");

    var failure = failure(insert("once/", 20));

    assertThat(failure.reason()).isEqualTo("KEY_EXISTS");
    assertThat(failure).hasMessageContaining("'once/7'");
    assertThat(node.admin.count("", ScanRange.prefix(bytes("once/")))).isOne();
  }

  @Test
  void rivalsLoseNoUpdateAndAnAggregateSeesNoneOfThemInPart() throws Exception {
    run(insert("rival/", 8));
    String spread = "SELECT MAX(n) - MIN(n) FROM default WHERE key LIKE 'rival/%'";
    Callable<Object> updateAndLook =
        () -> {
          run("UPDATE default SET n = n + 1 WHERE key LIKE 'rival/%'");
          return node.admin.execute(
              spread, List.of(), page -> assertThat(page.rows()).containsExactly(List.of(0L)));
        };

    try (var threads = Executors.newFixedThreadPool(3)) {
      for (var done : threads.invokeAll(Collections.nCopies(9, updateAndLook))) {
        done.get();
      }
    }

    assertThat(node.admin.sql("SELECT SUM(n) FROM default WHERE key LIKE 'rival/%'", "").rows())
        .containsExactly(List.of(72L));
  }

  /// One write, one transaction, and row by row.
  @ParameterizedTest
  @ValueSource(ints = {1, 8, 1_001})
  void anUpdateKeepsTheExpiryToTheMillisecond(int rows) {
    String prefix = "mortal-%d/".formatted(rows);
    String where = " WHERE key LIKE '%s%%'".formatted(prefix);
    String sums = "SELECT SUM(n), SUM(expires_at) FROM default" + where;
    node.admin.execute(insert(prefix, rows), List.of(), _ -> {});
    node.admin.execute(
        "UPDATE default SET expires_at = NOW() + 3600000" + where, List.of(), _ -> {});
    Object expiries = lastRow(sums).getLast();

    node.admin.execute("UPDATE default SET n = n + 1" + where, List.of(), _ -> {});

    assertThat(lastRow(sums)).containsExactly((long) rows, expiries);
  }

  private List<Object> lastRow(String query) {
    List<List<Object>> rows = new ArrayList<>();
    node.admin.execute(query, List.of(), page -> rows.addAll(page.rows()));
    return rows.getLast();
  }

  @Test
  void aLeaseWithAttachedKeysIsNoConflict() {
    run(insert("held/", 3));
    try (var lease = node.admin.acquire("", "held/lease", bytes("me"), Duration.ofHours(1))) {
      lease.attached().put("", bytes("{held/lease}/a"), bytes("v"), Condition.NONE);

      assertThat(failure("DELETE FROM default WHERE key LIKE 'held/%'").reason())
          .isEqualTo("LEASED");

      assertThat(node.admin.count("", ScanRange.prefix(bytes("held/")))).isEqualTo(4);
    }
  }

  @Test
  void scansAndPointReadsOfLaterCallsReadTheSnapshotWhichEndsWithTheLast() throws Exception {
    run(insert("still/", 1_000));
    run("INSERT INTO default (key, n) VALUES ('still1', 0), ('still2/a', 0)");
    String select =
        "SELECT n FROM default WHERE key LIKE 'still/%' OR key = 'still1' OR key LIKE 'still2/%'";
    var kv = KvGrpc.newBlockingStub(node.as("boss"));
    var request = SqlRequest.newBuilder().setStatement(select).setSnapshot(true);
    String cursor = kv.sql(request.build()).getCursor();
    var foreign = request.clone().setCursor(cursor.replaceFirst("~.*", "~00000000")).build();
    assertThatThrownBy(() -> kv.sql(foreign)).hasMessageContaining("another cluster");
    run("UPDATE default SET n = 1 WHERE key IN ('still1', 'still2/a')");

    SqlResponse last = kv.sql(request.setCursor(cursor).build());

    assertThat(last.getSnapshot()).isTrue();
    assertThat(last.getRowsList())
        .map(row -> row.getValues(0).getInteger())
        .containsExactly(0L, 0L);
    String again =
        "POST sql {\"statement\": \"%s\", \"snapshot\": true, \"cursor\": \"%s\"}"
            .formatted(select, cursor);
    Node.await().until(() -> node.send("boss", again).body().contains("SNAPSHOT_ENDED"));
  }

  @Test
  void aSelectThatIsLeftEarlyEndsItsSnapshot() {
    // With three pages, asking for the second one does not end the snapshot by itself.
    IntStream.range(0, 3).forEach(part -> run(insert("left/" + part + "/", 700)));
    String select = "SELECT n FROM default WHERE key LIKE 'left/%'";
    List<String> cursors = new ArrayList<>();

    assertThatThrownBy(() ->
            node.admin.executeSnapshot(
                select,
                List.of(),
                page -> {
                  cursors.add(page.cursor());
                  throw new IllegalStateException("enough");
                }))
        .hasMessage("enough");

    String next =
        "POST sql {\"statement\": \"%s\", \"snapshot\": true, \"cursor\": \"%s\"}"
            .formatted(select, cursors.getFirst());
    Node.await().until(() -> node.send("boss", next).body().contains("SNAPSHOT_ENDED"));
  }

  @Test
  void aSumReadsASnapshotUnlessItsCallerDeclines() {
    var kv = KvGrpc.newBlockingStub(node.as("boss"));
    var sum =
        SqlRequest.newBuilder().setStatement("SELECT SUM(n) FROM default WHERE key LIKE 'sum/%'");

    assertThat(kv.sql(sum.build()).getSnapshot()).isTrue();
    assertThat(kv.sql(sum.setNoSnapshot(true).build()).getSnapshot()).isFalse();
  }

  @Test
  void httpConfirmsASnapshot() throws Exception {
    String line = "POST sql {\"statement\": \"SELECT * FROM default LIMIT 1\", \"snapshot\": true}";
    assertThat(node.send("boss", line).body()).contains("\"snapshot\":true");
  }

  private static String insert(String prefix, int rows) {
    return IntStream.range(0, rows)
        .mapToObj(i -> "('%s%d', 0)".formatted(prefix, i))
        .collect(joining(", ", "INSERT INTO default (key, n) VALUES ", ""));
  }

  private void run(String statement) {
    assertThat(node.admin.execute(statement, List.of(), _ -> {}).notices()).isEmpty();
  }

  private KvException failure(String statement) {
    return catchThrowableOfType(KvException.class, () -> run(statement));
  }
}
