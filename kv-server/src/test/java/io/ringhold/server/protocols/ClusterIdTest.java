package io.ringhold.server.protocols;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.quarkus.test.junit.QuarkusTest;
import io.ringhold.api.v1.ClusterMapRequest;
import io.ringhold.api.v1.KvGrpc;
import io.ringhold.server.routing.PeerClients;
import io.ringhold.server.wire.ErrorReader;
import io.vertx.core.json.JsonObject;
import org.junit.jupiter.api.Test;

@QuarkusTest
class ClusterIdTest extends OnSecureNode {
  private static final String HEADER = "Ringhold-Cluster-Id";
  private static final ClusterMapRequest MAP = ClusterMapRequest.getDefaultInstance();

  @Test
  void httpWritesOnlyInTheClusterThatIsNamed() throws Exception {
    String id = KvGrpc.newBlockingStub(node.as("idle")).clusterMap(MAP).getClusterId();

    var refused = node.send("boss", "PUT kv/named 1", HEADER, "another");
    assertThat(refused.statusCode()).isEqualTo(409);
    assertThat(refused.body()).contains("WRONG_CLUSTER", id);
    var missing = node.send("boss", "GET kv/named");
    assertThat(missing.statusCode()).isEqualTo(404);
    assertThat(missing.headers().firstValue(HEADER)).contains(id);

    node.send("boss", "PUT kv/named 1", HEADER, id);
    assertThat(node.send("boss", "GET kv/named").body()).isEqualTo("1");
  }

  @Test
  void theCursorOfAnotherClusterDeletesNothing() throws Exception {
    node.send("boss", "PUT kv/tagged1 1");
    node.send("boss", "PUT kv/tagged2 2");
    String range = "kv/range?prefix=tagged";
    String cursor =
        new JsonObject(node.send("boss", "GET " + range + "&limit=1").body()).getString("cursor");
    String foreign = cursor.replaceFirst("~.*", "~00000000");
    String ofOlderNode = cursor.replaceFirst("~.*", "");

    assertThat(node.send("boss", "DELETE " + range + "&cursor=" + foreign).body())
        .contains("another cluster");

    assertThat(node.send("boss", "GET " + range + "&cursor=" + cursor).body()).contains("tagged2");
    assertThat(node.send("boss", "GET " + range + "&cursor=" + ofOlderNode).body())
        .contains("tagged2");
  }

  @Test
  void theClientOfAnotherClusterHearsThatAndNotThatItsLoginIsWrong() throws Exception {
    var headers = new Metadata();
    headers.put(PeerClients.CLUSTER_ID, "another");
    var kv =
        KvGrpc.newBlockingStub(node.channel(""))
            .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));

    assertThatThrownBy(() -> kv.clusterMap(MAP))
        .satisfies(e ->
            assertThat(ErrorReader.info(e).orElseThrow().getReason()).isEqualTo("WRONG_CLUSTER"));
    assertThat(node.send("unknown", "GET kv/a", HEADER, "another").body())
        .contains("WRONG_CLUSTER");
  }
}
