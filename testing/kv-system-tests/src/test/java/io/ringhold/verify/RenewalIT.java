package io.ringhold.verify;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringhold.fixtures.Http2;
import java.net.InetAddress;
import java.net.Socket;
import java.security.cert.Certificate;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The HTTP and management ports get a new certificate while clients keep connecting.
class RenewalIT extends WithUsers {
  private static final List<String> PORTS = List.of("HTTP", "MANAGEMENT");
  private static final String DROPPED = "Failed to initialize a channel";

  @Test
  void noConnectionIsDropped() throws Exception {
    start(1, Timeouts.FIFTH);
    Certificate old = shown("HTTP");
    assertThat(renew()).doesNotContain(DROPPED);
    for (String port : PORTS) {
      assertThat(shown(port)).as(port).isNotEqualTo(old);
    }
  }

  @Test
  void aNodeThatAcceptsConnectionsWhileItLoadsIsCaught() throws Exception {
    start(Defect.ACCEPTS_DURING_TLS_RELOAD, Timeouts.FIFTH);
    await().atMost(Duration.ofMinutes(3)).until(() -> renew().contains(DROPPED));
  }

  /// Returns what the node has logged meanwhile.
  private String renew() throws Exception {
    int before = cluster.node(0).output().size();
    write("tls", NODE);
    await()
        .atMost(Duration.ofMinutes(1))
        .pollInterval(Duration.ofMillis(1))
        .until(() -> {
          for (String port : PORTS) {
            new Socket(InetAddress.getLoopbackAddress(), TlsIT.port(cluster.node(0), port)).close();
          }
          return logAfter(before).contains("new connections use");
        });
    return logAfter(before);
  }

  private String logAfter(int lines) {
    List<String> all = cluster.node(0).output();
    return String.join("\n", all.subList(lines, all.size()));
  }

  private Certificate shown(String port) throws Exception {
    try (var socket =
        Http2.connect(TlsIT.port(cluster.node(0), port), AUTHORITY.trusting(null, "TLSv1.3"))) {
      return socket.getSession().getPeerCertificates()[0];
    }
  }
}
