package io.ringhold.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.MethodDescriptor;
import io.ringhold.api.v1.PutRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Node `b` leads, but no node knows that. The preferred leader is `a`.
class GuessedLeaderTest {
  private final FakeCluster cluster = new FakeCluster();
  private final KvClient client;

  GuessedLeaderTest() throws IOException {
    cluster.lead("b");
    cluster.nodes.forEach(node -> node.knowsLeaders = false);
    var options =
        KvClientOptions.to(cluster.nodes.stream().map(FakeNode::address).toArray(String[]::new))
            .withDeadline(Duration.ofSeconds(60))
            .withAttemptTimeout(Duration.ofSeconds(20));
    client = new KvClient(options, to -> FakeCluster.connecting(to).intercept(new AmpleTime()));
  }

  /// Gives each call a minute. Otherwise the client avoids a node whose map takes over a second.
  private static final class AmpleTime implements ClientInterceptor {
    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(
        MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
      return next.newCall(method, options.withDeadlineAfter(1, TimeUnit.MINUTES));
    }
  }

  @AfterEach
  void close() {
    client.close();
    cluster.close();
  }

  private FakeCluster.Seen put() {
    var _ = client.put("default", new byte[] {1}, new byte[0], Condition.NONE);
    return cluster.seen(PutRequest.class).getLast();
  }

  @Test
  void thePreferredLeaderIsAskedAndMayForward() {
    for (int i = 0; i < 10; i++) {
      assertThat(put()).matches(seen -> seen.node().equals("a") && !seen.direct());
    }
    assertThat(client.clusterMap().leaderOf(0)).isEmpty();
  }

  @Test
  void theGuessOfANodeIsAskedButNotShownAsTheLeader() {
    cluster.nodes.forEach(node -> node.guess = "b");
    await().atMost(Duration.ofSeconds(60)).until(() -> put().node().equals("b"));
    assertThat(put()).matches(seen -> seen.node().equals("b") && !seen.direct());
    assertThat(client.clusterMap().leaderOf(0)).isEmpty();
  }

  @Test
  void theNodeThatForwardedNamesTheLeaderAndNoGuessTakesThatBack() {
    var _ = client.clusterMap();
    cluster.node("a").knowsLeaders = true;
    await().atMost(Duration.ofSeconds(60)).until(() -> put().direct());

    cluster.node("a").knowsLeaders = false;
    cluster.nodes.forEach(node -> node.guess = "a");
    assertThat(client.clusterMap().shards().getFirst().leader()).isEqualTo("b");
    assertThat(put().node()).isEqualTo("b");
  }
}
