package io.ringhold.verify;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.ByteString;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.ringhold.api.v1.KvGrpc;
import io.ringhold.api.v1.PutRequest;
import io.ringhold.api.v1.Receipt;
import io.ringhold.client.Ringhold;
import io.ringhold.verify.OtlpReceiver.Span;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("soak")
class TracingIT {
  private static final String TRACE = "a".repeat(32);
  private static final String CALLER = "b".repeat(16);
  private static final String SAMPLED = "00-" + TRACE + "-" + CALLER + "-01";
  private static final String OTHER_TRACE = "c".repeat(32);

  /// Status, method, path and body. A follower forwards the get, because the value expires.
  private static final String REQUESTS =
      """
      200 PUT kv/secret?ttl=600 secret
      200 GET kv/secret
      200 DELETE kv/secret
      404 GET kv/secret
      400 GET kv/secret?secret=1
      200 POST kv/batch {"operations":[{"put":{"key":"{a}secret","value":"secret"}},{"delete":{"key":"{a}b"}}]}
      200 POST txn {"writes":[{"put":{"key":"secret1","value":"secret"}},{"delete":{"key":"secret2"}},{"delete":{"key":"secret3"}}]}
      200 POST sql {"statement":"SELECT key FROM default WHERE key LIKE 'secret%'"}
      400 POST sql {"statement":"secret"}
      """;

  @RegisterExtension final Clusters clusters = new Clusters();

  @Test
  void aCallersTraceReachesTheCommitWithoutKeysOrValues() throws Exception {
    try (var collector = new OtlpReceiver()) {
      ProcessCluster cluster = clusters.prepare(3, 3);
      cluster.set("RINGHOLD_LOG_FORMAT", "json");
      cluster.set("RINGHOLD_TRACING_ENDPOINT", collector.endpoint());
      cluster.set("RINGHOLD_TRACING_SAMPLE_RATIO", "1");
      cluster.start();
      List<Receipt> receipts = new ArrayList<>();
      for (ServerProcess node : cluster.nodes()) {
        receipts.add(callGrpc(node));
        List<String> answers = new ArrayList<>();
        for (String request : REQUESTS.lines().toList()) {
          answers.add(callHttp(node, SAMPLED, request));
        }
        assertThat(answers)
            .as("errors quote the request")
            .anyMatch(answer -> answer.contains("reason") && answer.contains("secret"));
        callHttp(node, "nonsense", "200 PUT kv/secret secret");
        callHttp(node, "00-" + OTHER_TRACE + "-" + CALLER + "-00", "200 DELETE kv/secret");
      }
      try (var ringhold = Ringhold.connect(cluster.options(), () -> SAMPLED)) {
        ringhold.keyspace("default").strings().increment("secret-counter", 1);
      }
      cluster.stop(); // A node exports its last spans when it stops.

      List<Span> spans = collector.spans();
      assertThat(spans)
          .map(span -> path(span, spans))
          .contains(
              "caller > ringhold.v1.Kv/Put > forward > ringhold.v1.Kv/Put > commit",
              "caller > HTTP Put > forward > ringhold.v1.Kv/Put > commit",
              "caller > HTTP Get > forward > ringhold.v1.Kv/Get",
              "caller > HTTP Delete > forward > ringhold.v1.Kv/Delete > commit",
              "caller > HTTP Batch > forward > ringhold.v1.Kv/Batch > commit",
              "caller > HTTP Txn > forward > ringhold.peer.v1.Peer/Transact > commit",
              "HTTP Put > forward > ringhold.v1.Kv/Put > commit")
          .anyMatch(path -> path.matches("caller > ringhold.v1.Kv/Edit > .*commit"))
          .doesNotContain("HTTP Delete", "ringhold.v1.Kv/Delete");
      assertThat(spans).map(Span::trace).doesNotContain(OTHER_TRACE);
      for (Receipt receipt : receipts) {
        assertThat(spans)
            .anySatisfy(span ->
                assertThat(span.attributes())
                    .containsEntry("ringhold.shard", String.valueOf(receipt.getShard()))
                    .containsEntry("ringhold.log.index", String.valueOf(receipt.getIndex())));
      }
      assertThat(collector.text())
          .contains("node-2", "CONDITION_FAILED", "NOT_FOUND")
          .doesNotContain("secret");
      for (ServerProcess node : cluster.nodes()) {
        assertThat(node.output())
            .isNotEmpty()
            .allSatisfy(line ->
                assertThat(new ObjectMapper().readTree(line).path("node").asText())
                    .isEqualTo(node.name()));
      }
    }
  }

  /// The names of a span's ancestors, and its own.
  private static String path(Span span, List<Span> all) {
    if (span.trace().equals(TRACE) && span.parent().equals(CALLER)) {
      return "caller > " + span.name();
    }
    return all.stream()
        .filter(other -> other.trace().equals(span.trace()) && other.id().equals(span.parent()))
        .findFirst()
        .map(parent -> path(parent, all) + " > " + span.name())
        .orElse(span.name());
  }

  private static Receipt callGrpc(ServerProcess node) {
    var channel =
        ManagedChannelBuilder.forTarget(ProcessCluster.endpoint(node)).usePlaintext().build();
    try {
      var headers = new Metadata();
      headers.put(Metadata.Key.of("traceparent", Metadata.ASCII_STRING_MARSHALLER), SAMPLED);
      var kv =
          KvGrpc.newBlockingStub(channel)
              .withDeadlineAfter(1, TimeUnit.MINUTES)
              .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
      var secret = ByteString.copyFromUtf8("secret");
      var put = PutRequest.newBuilder().setKey(secret).setValue(secret);
      Receipt receipt = kv.put(put.build()).getReceipt();
      put.getConditionBuilder().setIfAbsent(true);
      assertThatThrownBy(() -> kv.put(put.build())).hasMessageContaining("FAILED_PRECONDITION");
      assertThatThrownBy(() -> kv.put(put.setKeyspace("secret").build()))
          .hasMessageContaining("secret");
      return receipt;
    } finally {
      channel.shutdownNow();
    }
  }

  private static String callHttp(ServerProcess node, String traceparent, String line)
      throws Exception {
    String[] words = line.split(" ", 4);
    String url =
        "http://%s:%s/api/v1/%s"
            .formatted(node.host(), node.environment().get("RINGHOLD_HTTP_PORT"), words[2]);
    var request =
        HttpRequest.newBuilder(URI.create(url))
            .header("traceparent", traceparent)
            .header("Content-Type", words[1].equals("POST") ? "application/json" : "text/plain")
            .method(
                words[1], HttpRequest.BodyPublishers.ofString(words.length > 3 ? words[3] : ""));
    try (var http = HttpClient.newHttpClient()) {
      var answer = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
      assertThat(answer.statusCode())
          .as("%s: %s", line, answer.body())
          .isEqualTo(Integer.parseInt(words[0]));
      return answer.body();
    }
  }
}
