package io.ringhold.verify;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.StatusRuntimeException;
import io.ringhold.api.peer.v1.HelloRequest;
import io.ringhold.api.peer.v1.PeerGrpc;
import io.ringhold.client.Condition;
import io.ringhold.client.KvClient;
import io.ringhold.client.ReadLevel;
import io.ringhold.client.TlsFiles;
import io.ringhold.fixtures.Authority;
import io.ringhold.fixtures.Authority.Identity;
import io.ringhold.fixtures.Http2;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Nodes with certificates, and everybody who has the wrong one.
class TlsIT extends WithUsers {
  private static final byte[] KEY = "key".getBytes(UTF_8);

  /// With files of its own: it must not show the unfit certificate that the nodes refuse.
  private KvClient client() {
    return KvClient.connect(
        cluster
            .options()
            .withTls(
                TlsFiles.trusting(files.resolve("ca.crt"))
                    .withCertificate(files.resolve("client.crt"), files.resolve("client.key"))));
  }

  @Test
  void everyPortRefusesWhoeverHasNoRightToIt() throws Exception {
    useSharedNode();
    Identity node = AUTHORITY.identity(NODE);
    Identity guest = AUTHORITY.identity("uri:ringhold://verify/guest");
    Identity otherCluster = AUTHORITY.identity("uri:ringhold://other/node");
    Identity expired = AUTHORITY.expired(NODE);
    Identity stranger = new Authority().identity(NODE);

    var answers = new TreeMap<String, List<String>>();
    for (var port :
        Map.of("grpc", "GRPC", "http", "HTTP", "management", "MANAGEMENT", "raft", "RAFT")
            .entrySet()) {
      int number = port(cluster.node(0), port.getValue());
      var let = new ArrayList<String>();
      note(let, "plain text", plain(number));
      note(let, "TLS 1.2", Http2.secure(number, AUTHORITY.trusting(node, "TLSv1.2")));
      note(let, "node", Http2.secure(number, AUTHORITY.trusting(node, "TLSv1.3")));
      note(let, "no certificate", Http2.secure(number, AUTHORITY.trusting(null, "TLSv1.3")));
      note(let, "guest", Http2.secure(number, AUTHORITY.trusting(guest, "TLSv1.3")));
      note(let, "other cluster", Http2.secure(number, AUTHORITY.trusting(otherCluster, "TLSv1.3")));
      note(let, "expired", Http2.secure(number, AUTHORITY.trusting(expired, "TLSv1.3")));
      note(let, "stranger", Http2.secure(number, AUTHORITY.trusting(stranger, "TLSv1.3")));
      answers.put(port.getKey(), let);
    }

    var anyone = List.of("node", "no certificate", "guest", "other cluster");
    assertThat(answers.get("raft")).containsExactly("node");
    assertThat(answers.get("grpc")).isEqualTo(anyone);
    // These ask for no certificate at all.
    assertThat(answers.get("management"))
        .containsAll(anyone)
        .doesNotContain("plain text", "TLS 1.2");
    assertThat(answers.get("http")).containsAll(anyone).doesNotContain("plain text", "TLS 1.2");
    try (var client = cluster.client(Duration.ofSeconds(3))) {
      assertThatThrownBy(() -> client.get("", KEY, ReadLevel.LINEARIZABLE))
          .hasMessageContaining("if the nodes speak TLS");
    }
    assertThatThrownBy(
            () -> PeerGrpc.newBlockingStub(channel("")).hello(HelloRequest.getDefaultInstance()))
        .isInstanceOf(StatusRuntimeException.class)
        .hasMessageContaining("UNAUTHENTICATED")
        .hasMessageContaining("this call needs credentials")
        .hasMessageContaining("its authority is in the node's ca.crt");
  }

  private static void note(List<String> let, String who, boolean answered) {
    if (answered) {
      let.add(who);
    }
  }

  static int port(ServerProcess node, String name) {
    return Integer.parseInt(node.environment().get("RINGHOLD_" + name + "_PORT"));
  }

  static boolean plain(int port) throws IOException {
    try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      return Http2.answers(socket);
    }
  }

  /// When the TLS session of a new connection began, in milliseconds since 1970. Stays until the
  /// server has confirmed the settings: a ticket to resume the session comes before that.
  private static long sessionBegan(int port, SSLContext context) throws IOException {
    try (var socket = Http2.connect(port, context)) {
      socket.setSoTimeout(10_000);
      Http2.greet(socket);
      var frames = new DataInputStream(socket.getInputStream());
      boolean confirmed = false;
      while (!confirmed) {
        int lengthAndType = frames.readInt();
        int flags = frames.readByte();
        frames.skipNBytes(Integer.BYTES + (lengthAndType >>> 8));
        confirmed = (lengthAndType & 0xff) == Http2.SETTINGS && flags == 1;
      }
      return socket.getSession().getCreationTime();
    }
  }

  @Test
  void certificatesAndTheirAuthorityAreReplacedWithoutAFailedWrite() throws Exception {
    start(3, Timeouts.HALF);
    write("client", NODE);
    var stop = new AtomicBoolean();
    var written = new AtomicInteger();
    var failures = new ArrayList<Throwable>();
    Thread writer =
        Thread.ofVirtual()
            .start(() -> {
              try (var client = client()) {
                while (!stop.get()) {
                  client.put(
                      "",
                      KEY,
                      Integer.toString(written.incrementAndGet()).getBytes(UTF_8),
                      Condition.NONE);
                }
              } catch (RuntimeException e) {
                failures.add(e);
              }
            });

    var next = new Authority();
    Identity old = AUTHORITY.identity(NODE);
    Identity renewed = next.identity(NODE);

    write("tls", "ip:127.0.0.1");
    await()
        .atMost(Duration.ofSeconds(30))
        .until(() ->
            cluster.nodes().stream()
                .allMatch(node ->
                    node.output().stream().anyMatch(line -> line.contains("the node goes on"))));
    replace(old, AUTHORITY.pem() + next.pem());
    replace(renewed, AUTHORITY.pem() + next.pem());
    replace(renewed, next.pem());
    // Everybody has to connect to it anew.
    cluster.node(1).kill();
    cluster.node(1).start();
    int before = written.get();
    await()
        .atMost(Duration.ofSeconds(60))
        .until(() -> written.get() > before + 200 || !writer.isAlive());
    stop.set(true);
    writer.join();

    assertThat(failures).isEmpty();
    try (var client = client()) {
      assertThat(client.get("", KEY, ReadLevel.LINEARIZABLE).entry()).isPresent();
    }
    assertThat(Http2.secure(port(cluster.node(0), "RAFT"), next.trusting(renewed, "TLSv1.3")))
        .isTrue();
    assertThat(Http2.secure(port(cluster.node(0), "RAFT"), next.trusting(old, "TLSv1.3")))
        .isFalse();
  }

  /// A resumed session would outlive the authority of its certificate, since nobody looks at that
  /// again.
  @ParameterizedTest
  @ValueSource(strings = {"GRPC", "RAFT"})
  void noSessionIsResumed(String port) throws Exception {
    useSharedNode();
    Identity node = AUTHORITY.identity(NODE);
    var remembering = AUTHORITY.trusting(node, "TLSv1.3");
    long first = sessionBegan(port(cluster.node(0), port), remembering);
    assertThat(sessionBegan(port(cluster.node(0), port), remembering)).isGreaterThan(first);
  }

  private void replace(Identity identity, String authorities) throws Exception {
    List<Long> before = cluster.nodes().stream().map(TlsIT::replacements).toList();
    Files.writeString(files.resolve("ca.crt"), authorities);
    install("tls", identity);
    install("client", identity);
    await()
        .atMost(Duration.ofSeconds(30))
        .until(() -> {
          List<Long> now = cluster.nodes().stream().map(TlsIT::replacements).toList();
          for (int i = 0; i < now.size(); i++) {
            if (now.get(i) <= before.get(i)) {
              return false;
            }
          }
          return true;
        });
  }

  private static long replacements(ServerProcess node) {
    return node.output().stream().filter(line -> line.contains("new connections use")).count();
  }
}
