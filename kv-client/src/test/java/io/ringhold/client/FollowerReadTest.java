package io.ringhold.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.api.v1.GetRequest;
import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Linearizable reads that now and then try a follower.
@Tag("slow")
class FollowerReadTest {
  private static final byte[] KEY = "key".getBytes(UTF_8);
  private static final int READS = 2_000;

  private FakeCluster cluster;

  @BeforeEach
  void start() throws IOException {
    cluster = new FakeCluster();
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private void read(KvClient client) {
    client.put("", KEY, KEY, Condition.NONE);
    for (int i = 0; i < READS; i++) {
      assertThat(client.get("", KEY, ReadLevel.LINEARIZABLE).entry()).isPresent();
    }
  }

  private long readsAt(String node) {
    return cluster.seen(GetRequest.class).stream().filter(seen -> seen.node().equals(node)).count();
  }

  /// Their followers refuse such reads and name the leader.
  @Test
  void withNodesOfOlderBuildsTheLeaderAnswersAll() {
    try (var client = cluster.client()) {
      read(client);
      assertThat(readsAt("a")).isEqualTo(READS);
      assertThat(readsAt("b") + readsAt("c")).isBetween(1L, READS / 10L);
    }
  }

  @Test
  void aFollowerThatIsGoneIsNotMissed() {
    cluster.node("b").stop();
    try (var client = cluster.client()) {
      read(client);
      assertThat(readsAt("a")).isEqualTo(READS);
    }
  }

  @Test
  void weakerReadsGoToTheLeader() {
    try (var client = cluster.client()) {
      for (int i = 0; i < READS; i++) {
        client.get("", KEY, ReadLevel.STALE);
      }
      assertThat(readsAt("a")).isEqualTo(READS);
    }
  }
}
