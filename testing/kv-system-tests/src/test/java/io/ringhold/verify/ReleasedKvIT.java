package io.ringhold.verify;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.client.Condition;
import io.ringhold.client.ReadLevel;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/// The command line of each release, and so its Java client, against today's servers.
@Tag("soak")
@Timeout(value = 20, unit = TimeUnit.MINUTES) // the first run on a machine builds the releases
class ReleasedKvIT {
  @RegisterExtension final Clusters clusters = new Clusters();

  @Test
  void eachReleasePutsGetsAndScans() throws Exception {
    ProcessCluster cluster = clusters.three(4);
    // One node is enough only for a client that can read the map of the cluster.
    String at = " --timeout 60s --endpoints " + ProcessCluster.endpoint(cluster.node(0));
    try (var today = cluster.client()) {
      for (Release release : Release.all()) {
        var all = new StringBuilder();
        for (int i = 0; i < 16; i++) {
          String key = "%s/%02d".formatted(release, i);
          today.put("", key.getBytes(UTF_8), "new".getBytes(UTF_8), Condition.NONE);
          all.append(key).append("\tnew\n");
        }
        String own = release + "/own";

        release.kv("put " + own + " old" + at);

        assertThat(today.get("", own.getBytes(UTF_8), ReadLevel.LINEARIZABLE).entry())
            .hasValueSatisfying(
                entry -> assertThat(entry.value()).asString(UTF_8).isEqualTo("old"));
        assertThat(release.kv("get " + release + "/07" + at)).isEqualTo("new");
        assertThat(release.kv("scan --prefix " + release + at)).isEqualTo(all + own + "\told");
      }
    }
  }
}
