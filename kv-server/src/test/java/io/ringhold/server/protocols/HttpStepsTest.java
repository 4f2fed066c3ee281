package io.ringhold.server.protocols;

import static io.ringhold.server.protocols.Node.sql;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.quarkus.test.junit.QuarkusTest;
import io.ringhold.client.Access.Grant;
import io.ringhold.client.Access.Permission;
import io.ringhold.client.Access.Quota;
import io.ringhold.client.ScanRange;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Work of several steps is finished in one HTTP request, unless the caller asks for steps.
@QuarkusTest
class HttpStepsTest extends OnSecureNode {
  private JsonObject answer(String line) throws Exception {
    return answer("boss", 200, line);
  }

  private JsonObject answer(String user, int status, String line) throws Exception {
    var reply = node.send(user, line);
    assertThat(reply.statusCode()).as("%.80s: %.400s", line, reply.body()).isEqualTo(status);
    return new JsonObject(reply.body());
  }

  /// Puts keys from `PREFIX0000` on, each with the value `{"n":0}`.
  private void fill(String prefix, int keys) throws Exception {
    for (int from = 0; from < keys; from += 1_000) {
      answer(
          IntStream.range(from, Math.min(keys, from + 1_000))
              .mapToObj(
                  i -> "{\"put\":{\"key\":\"%s%04d\",\"value\":{\"n\":0}}}".formatted(prefix, i))
              .collect(
                  joining(",", "POST kv/batch {\"scope\":\"PER_SHARD\",\"operations\":[", "]}")));
    }
  }

  private void user(String name, Quota quota) {
    node.user(
        name,
        new Grant(Permission.READ, "*", ScanRange.all()),
        new Grant(Permission.WRITE, "*", ScanRange.all()));
    node.limit(name, quota);
  }

  @Test
  void aRangeDeleteGoesOnUntilItIsDoneOrAnswersAfterOneStep() throws Exception {
    fill("gone/", 2_100);

    JsonObject step = answer("DELETE kv/range?prefix=gone/&steps=true");
    JsonObject rest = answer("DELETE kv/range?prefix=gone/&cursor=" + step.getString("cursor"));

    assertThat(step.getBoolean("complete")).isFalse();
    assertThat(rest)
        .isEqualTo(JsonObject.of("complete", true, "deleted", 2_100 - step.getInteger("deleted")));
    assertThat(answer("GET count?prefix=gone/").getInteger("count")).isZero();
  }

  @Test
  void aRangeDeleteWaitsForTheQuota() throws Exception {
    fill("paced/", 120);
    user("paced", new Quota(50, 0));

    assertThat(answer("paced", 200, "DELETE kv/range?prefix=paced/"))
        .isEqualTo(JsonObject.of("complete", true, "deleted", 120));
  }

  @Test
  void aCountReadsASnapshotUnlessItDeclines() throws Exception {
    fill("summed/", 60);
    String count = "GET count?prefix=summed/";
    user("sums", new Quota(0, 100));
    user("sums-anyhow", new Quota(0, 100));
    JsonObject first = answer("sums", 200, count + "&steps=true");
    JsonObject declined = answer("sums-anyhow", 200, count + "&steps=true&snapshot=false");

    answer("DELETE kv/summed/0059");

    assertThat(sumFrom(first, count)).isEqualTo(60);
    assertThat(sumFrom(declined, count + "&snapshot=false")).isEqualTo(59);
  }

  private int sumFrom(JsonObject step, String line) throws Exception {
    assertThat(step.getBoolean("complete")).isFalse();
    return step.getInteger("count")
        + answer(line + "&cursor=" + step.getString("cursor")).getInteger("count");
  }

  @Test
  void theSizesOfATreeCoverAllKeys() throws Exception {
    fill("tree/a/", 2_100);

    assertThat(answer("GET tree/size?prefix=tree/"))
        .isEqualTo(JsonObject.of("complete", true, "keys", 2_100, "bytes", 2_100 * 18));
    assertThat(answer("GET tree?prefix=tree/").getJsonArray("children").getJsonObject(0))
        .isEqualTo(
            JsonObject.of(
                "prefix", "tree/a/", "keys", 2_100, "bytes", 2_100 * 18, "complete", true));
    assertThat(answer("GET tree/size?prefix=tree/&steps=true").getBoolean("complete")).isFalse();
    assertThat(answer("GET tree?prefix=tree/&steps=true").encode()).contains("\"complete\":false");
  }

  @Test
  void aGetOfManyLargeValuesHasThemAll() throws Exception {
    String value = "v".repeat(1 << 20);
    answer("PUT kv/bulky " + value);
    String keys = " {\"keys\": [\"bulky\", \"bulky\", \"bulky\", \"bulky\", \"bulky\", \"no\"]}";

    JsonObject all = answer("POST keys/get" + keys);

    assertThat(all.getBoolean("complete")).isTrue();
    assertThat(all.getJsonArray("entries"))
        .map(entry -> entry instanceof JsonObject found && value.equals(found.getString("value")))
        .containsExactly(true, true, true, true, true, false);
    assertThat(answer("POST keys/get?steps=true" + keys).getBoolean("complete")).isFalse();
  }

  /// One call writes row by row for about 2 s, and the quota makes this statement take longer.
  @Test
  void aStatementGoesOnAfterACallThatHasOnlyWritten() throws Exception {
    fill("slow/", 1_300);
    user("slow", new Quota(300, 0));
    String where = " WHERE key LIKE 'slow/%'";

    JsonObject update = answer("slow", 200, sql("UPDATE default SET n = n + 1" + where));

    assertThat(update.getBoolean("complete")).isTrue();
    assertThat(update.getInteger("changed")).isEqualTo(1_300);
    assertThat(answer(sql("SELECT MIN(n), MAX(n) FROM default" + where)).getJsonArray("rows"))
        .isEqualTo(JsonArray.of(JsonArray.of(1, 1)));
  }
}
