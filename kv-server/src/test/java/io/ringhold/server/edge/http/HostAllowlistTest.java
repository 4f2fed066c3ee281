package io.ringhold.server.edge.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HostAllowlistTest {
  private static final String FOREIGN = "evil.example:7600";

  /// Which of the hosts are answered, besides those that always are.
  private static Stream<String> answered(
      HostAllowlist names, String arrivedAt, boolean isEncrypted, String... hosts) {
    Stream.of("LocalHost:7600", "127.0.0.1:41234", "[::1]:7600", "[::1]", "172.18.0.2")
        .forEach(host -> names.require(host, arrivedAt, isEncrypted));
    return Stream.of(hosts)
        .filter(host -> catchThrowable(() -> names.require(host, arrivedAt, isEncrypted)) == null);
  }

  @ParameterizedTest
  @ValueSource(strings = {"127.0.0.1", "LOCALHOST", "::1", "::ffff:127.0.0.1", "0::0001"})
  void aNodeOnLoopbackAnswersToNoOtherName(String listensOn) {
    var names = new HostAllowlist(listensOn, List.of(), false);
    assertThat(answered(names, "127.0.0.1", false, FOREIGN, "127.0.0.1.evil.example", "node-0"))
        .isEmpty();
  }

  @Test
  void theNodesOfComposeAnswerOnlyToTheirOwnNames() throws IOException {
    var listed =
        Pattern.compile("RINGHOLD_HTTP_HOSTS: (\\S+)")
            .matcher(Files.readString(Path.of("../deploy/compose.yaml")))
            .results()
            .flatMap(found -> Stream.of(found.group(1).split(",", -1)))
            .toList();
    var names = new HostAllowlist("0.0.0.0", listed, false);
    assertThat(answered(names, "172.18.0.2", false, FOREIGN, "node-2:7600"))
        .containsExactly("node-2:7600");
  }

  @Test
  void aForwardedPortOfAPodIsClosedToOtherSites() {
    var names = new HostAllowlist("0.0.0.0", List.of(), true);
    for (String loopback : List.of("127.0.0.1", "0:0:0:0:0:0:0:1")) {
      assertThat(answered(names, loopback, false, FOREIGN, "a.svc.evil.example", "orders.shop.svc"))
          .containsExactly("orders.shop.svc");
    }
    assertThat(answered(names, "10.1.2.3", false, "kv.example.com")).hasSize(1);
    assertThat(answered(names, "127.0.0.1", true, "kv.example.com")).hasSize(1);
  }

  @Test
  void otherNodesAnswerToEveryName() {
    var names = new HostAllowlist("0.0.0.0", List.of(), false);
    assertThat(answered(names, "127.0.0.1", false, "kv.example.com")).hasSize(1);
  }
}
