package io.ringhold.verify;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.client.Condition;
import io.ringhold.client.KvClient;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Callers without credentials abuse the gRPC port, while a user goes on writing. Prints what each
/// abuse costs.
class AbuseIT extends WithUsers {
  private static final int HEADERS = 1;
  private static final int RESET = 3;
  private static final int SETTINGS = 4;
  private static final int CONTINUATION = 9;
  private static final int END_HEADERS = 4;

  /// `POST https://a/`, compressed by HPACK.
  private static final byte[] REQUEST = HexFormat.of().parseHex("838784010161");

  /// Far more than the buffers of the kernel hold.
  private static final long FLOOD_BYTES = 32 << 20;

  private static final int PUTS = 500;

  private final List<Socket> sockets = new ArrayList<>();

  @AfterEach
  void closeSockets() throws IOException {
    for (Socket socket : sockets) {
      if (!socket.isClosed()) {
        socket.setSoLinger(true, 0); // leaves no ports blocked for later tests
      }
      socket.close();
    }
    sockets.clear();
  }

  @Test
  void aUserIsServedThroughEachAbuse() throws Exception {
    start(1);
    try (KvClient user = admin()) {
      write(user, "warm-up");
      write(user, "none");

      for (int i = 0; i < 10_000; i++) {
        Socket idle = new Socket(InetAddress.getLoopbackAddress(), port("GRPC"));
        sockets.add(idle);
        if (i % 2 == 0) {
          idle.getOutputStream().write(22); // the first byte of a handshake
        }
      }
      assertThat(metric("ringhold_connections{login=\"no\"")).isLessThanOrEqualTo(1_000);
      assertThat(metric("ringhold_connections_evicted_total{login=\"no\"")).isPositive();
      try (KvClient newcomer = admin()) {
        // Far more than a connection may send before its login.
        newcomer.put("", new byte[1], new byte[1 << 20], Condition.NONE);
      }
      write(user, "10,000 idle connections");
      closeSockets();

      flood(user, "SETTINGS flood", _ -> frame(SETTINGS, 0, 0, new byte[0]));
      flood(
          user,
          "CONTINUATION flood",
          i -> frame(i == 0 ? HEADERS : CONTINUATION, 0, 1, new byte[0]));
      flood(
          user,
          "rapid reset",
          i ->
              i % 2 == 0
                  ? frame(HEADERS, END_HEADERS, i + 1, REQUEST)
                  : frame(RESET, 0, i, new byte[4]));
      flood(user, "frames of no known type", _ -> frame(99, 0, 0, new byte[1_000]));
      write(user, "none");
    }
    assertThat(metric("ringhold_connections_evicted_total{login=\"yes\"")).isZero();
    assertThat(cluster.node(0).output()).as("the log is not flooded").hasSizeLessThan(200);
  }

  private void flood(KvClient user, String name, IntFunction<byte[]> frames) throws Exception {
    Socket socket = TlsIT.connect(port("GRPC"), authority.trusting(null, "TLSv1.3"));
    sockets.add(socket);
    socket.getOutputStream().write(TlsIT.HELLO);
    AtomicLong sent = new AtomicLong();
    Thread flooder =
        Thread.startVirtualThread(() -> {
          try {
            OutputStream out = new BufferedOutputStream(socket.getOutputStream());
            out.write(frame(SETTINGS, 0, 0, new byte[0]));
            for (int i = 0; sent.get() < FLOOD_BYTES; i++) {
              byte[] frame = frames.apply(i);
              out.write(frame);
              sent.addAndGet(frame.length);
            }
          } catch (IOException _) {
            // The node has closed the connection.
          }
        });
    write(user, name);
    boolean ended = flooder.join(Duration.ofSeconds(60));
    flooder.interrupt();
    assertThat(ended).isTrue();
    assertThat(sent).as("bytes of the %s that the node took", name).hasValueLessThan(FLOOD_BYTES);
  }

  private static byte[] frame(int type, int flags, int stream, byte[] payload) {
    return ByteBuffer.allocate(9 + payload.length)
        .putInt(payload.length << 8 | type)
        .put((byte) flags)
        .putInt(stream)
        .put(payload)
        .array();
  }

  private void write(KvClient user, String abuse) throws Exception {
    long[] nanos = new long[PUTS];
    for (int i = 0; i < PUTS; i++) {
      long began = System.nanoTime();
      user.put("", new byte[1], new byte[256], Condition.NONE);
      nanos[i] = System.nanoTime() - began;
    }
    Arrays.sort(nanos);
    String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
    new ProcessBuilder(jcmd, Long.toString(cluster.node(0).pid()), "GC.run").start().waitFor();
    System.out.printf(
        "abuse: %-24s p99 of puts %5.1f ms, heap %3.0f MiB, %.0f threads%n",
        abuse,
        nanos[PUTS * 99 / 100] / 1e6,
        metric("jvm_memory_used_bytes{area=\"heap\"") / (1 << 20),
        metric("jvm_threads_live"));
  }

  /// The sum of the series that begin like this.
  private double metric(String prefix) throws Exception {
    var request =
        HttpRequest.newBuilder(
                URI.create("https://127.0.0.1:%d/q/metrics".formatted(port("MANAGEMENT"))))
            .build();
    try (var http =
        HttpClient.newBuilder().sslContext(authority.trusting(null, "TLSv1.3")).build()) {
      return http.send(request, BodyHandlers.ofString())
          .body()
          .lines()
          .filter(line -> line.startsWith(prefix))
          .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
          .reduce(Double::sum)
          .orElseThrow();
    }
  }

  private int port(String name) {
    return TlsIT.port(cluster.node(0), name);
  }
}
