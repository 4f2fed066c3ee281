package io.ringhold.verify;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.ringhold.api.v1.KvGrpc;
import io.ringhold.api.v1.PutRequest;
import io.ringhold.api.v1.ScanRequest;
import io.ringhold.client.Access.Quota;
import io.ringhold.client.Condition;
import io.ringhold.client.KvAccess;
import io.ringhold.client.KvClient;
import io.ringhold.fixtures.AccessMatrix;
import io.ringhold.fixtures.Http2;
import io.ringhold.fixtures.Soak;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/// Some callers abuse a node, while another one goes on writing. A soak prints what each abuse
/// costs; `-Dringhold.measure=true` prints the figures of a warm JVM.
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

  private static final boolean MEASURES = Boolean.getBoolean("ringhold.measure");
  private static final int PUTS = MEASURES ? 1_500 : Soak.or(30, 200);

  /// More than the 1,000 that a node keeps.
  private static final int IDLE = MEASURES ? 10_000 : Soak.or(1_500, 10_000);

  /// Without the full compiler, a thousand of them take a minute.
  private static final int HANDSHAKES = MEASURES ? 1_100 : 10;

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
  @EnabledOnOs(value = OS.LINUX, disabledReason = "it needs the address 127.0.0.2")
  void aUserIsServedThroughEachAbuse() throws Exception {
    start(1, Timeouts.FULL);
    try (KvClient user = admin()) {
      for (int i = 0; i < (MEASURES ? 6 : 1); i++) {
        write(user, "warm-up");
      }
      users();
      strangersDoNotLockOutHttp();
      unreadMetrics();
      // The first round also measures how the JVM compiles the code that refuses.
      for (int round = 0; round < (MEASURES ? 3 : 1); round++) {
        abuse(user);
      }
    }
    assertThat(metric("ringhold_connections_evicted_total{login=\"yes\"")).isZero();
    assertThat(log()).as("the log is not flooded").hasSizeLessThan(200);
  }

  @Test
  void aNodeThatLetsStrangersSendWithoutLimitIsCaught() throws Exception {
    start(Defect.NO_LIMIT_BEFORE_LOGIN, Timeouts.HALF);
    try (KvClient user = admin()) {
      assertThatThrownBy(
              () -> flood(user, "flood without the limit", _ -> frame(99, 0, 0, new byte[1_000])))
          .hasMessageContaining("that the node took");
    }
  }

  private void abuse(KvClient user) throws Exception {
    write(user, "none");

    openIdleUntilEvicted("GRPC");
    assertThat(metric("ringhold_connections{login=\"no\"")).isLessThanOrEqualTo(1_000);
    try (KvClient newcomer = admin()) {
      // Far more than a connection may send before its login.
      newcomer.put("", new byte[1], new byte[1 << 20], Condition.NONE);
    }
    write(user, IDLE + " idle connections");
    closeSockets();

    flood(user, "SETTINGS flood", _ -> frame(SETTINGS, 0, 0, new byte[0]));
    flood(
        user, "CONTINUATION flood", i -> frame(i == 0 ? HEADERS : CONTINUATION, 0, 1, new byte[0]));
    flood(
        user,
        "rapid reset",
        i ->
            i % 2 == 0
                ? frame(HEADERS, END_HEADERS, i + 1, REQUEST)
                : frame(RESET, 0, i, new byte[4]));
    flood(user, "frames of no known type", _ -> frame(99, 0, 0, new byte[1_000]));
    for (String port : List.of("RAFT", "HTTP", "MANAGEMENT")) {
      if (port.equals("RAFT")) {
        openIdle(port);
      } else {
        openIdleUntilEvicted(port);
      }
      write(user, IDLE + " idle on " + port);
      closeSockets();
    }
    slowClients(user);
    badMessages(user);
    aboveTheQuota(user);
    write(user, "none");
  }

  /// They may all wait in the kernel before the node has seen one.
  private void openIdleUntilEvicted(String port) throws Exception {
    String evicted = "ringhold_connections_evicted_total{login=\"no\"";
    double before = metric(evicted);
    openIdle(port);
    await("evictions on " + port)
        .atMost(Duration.ofSeconds(60))
        .until(() -> metric(evicted) > before);
  }

  /// Opens them from 127.0.0.2. The node evicts the oldest connections of the address that has the
  /// most, and could otherwise close the test's request for metrics.
  private void openIdle(String port) throws IOException {
    InetAddress abuser = InetAddress.ofLiteral("127.0.0.2");
    for (int i = 0; i < IDLE; i++) {
      Socket idle = new Socket(InetAddress.getLoopbackAddress(), port(port), abuser, 0);
      sockets.add(idle);
      if (i % 2 == 0) {
        idle.getOutputStream().write(22); // the first byte of a handshake
      }
    }
  }

  private void strangersDoNotLockOutHttp() throws Exception {
    SSLContext stranger = AUTHORITY.trusting(null, "TLSv1.3");
    for (int i = 0; i < HANDSHAKES; i++) {
      SSLSocket socket = Http2.connect(port("HTTP"), stranger);
      sockets.add(socket);
      socket.startHandshake();
    }
    String login = "editor:" + passwords.get("editor");
    // Far more than a connection may send before its login.
    var put =
        HttpRequest.newBuilder(
                URI.create("https://127.0.0.1:" + port("HTTP") + "/api/v1/kv/" + INSIDE))
            .header(
                "Authorization",
                "Basic " + Base64.getEncoder().encodeToString(login.getBytes(UTF_8)))
            .PUT(BodyPublishers.ofByteArray(new byte[1 << 20]));
    try (var http = HttpClient.newBuilder().sslContext(stranger).build()) {
      assertThat(http.send(put.build(), BodyHandlers.ofString()).body()).contains("receipt");
    }
    closeSockets();
  }

  private void unreadMetrics() throws Exception {
    SSLSocket socket = Http2.connect(port("MANAGEMENT"), AUTHORITY.trusting(null, "TLSv1.3"));
    sockets.add(socket);
    SSLParameters withoutHttp2 = socket.getSSLParameters();
    withoutHttp2.setApplicationProtocols(new String[0]);
    socket.setSSLParameters(withoutHttp2);
    byte[] request = "GET /q/metrics HTTP/1.1\r\nHost: a\r\n\r\n".getBytes(UTF_8);
    for (int i = 0; i < 1_000; i++) {
      socket.getOutputStream().write(request);
    }
    // Too slow for the limit on bytes, and too fast for the idle timeout.
    await("the node closes the connection")
        .atMost(Duration.ofSeconds(60))
        .untilAsserted(() -> assertThatThrownBy(() -> socket.getOutputStream().write(request)));
  }

  private Socket connect(SSLContext context) throws IOException {
    Socket socket = Http2.connect(port("GRPC"), context);
    sockets.add(socket);
    return socket;
  }

  private void slowClients(KvClient user) throws Exception {
    SSLContext editor =
        AUTHORITY.trusting(AUTHORITY.identity("uri:ringhold://verify/user/editor"), "TLSv1.3");
    for (int i = 0; i < 100; i++) {
      OutputStream out = connect(editor).getOutputStream();
      out.write(Http2.HELLO.getBytes(US_ASCII));
      out.write(frame(SETTINGS, 0, 0, new byte[0]));
      out.write(frame(HEADERS, 0, 1, REQUEST));
    }
    write(user, "100 unfinished headers");

    try (var slow = new SlowConnection(connect(editor))) {
      for (int i = 0; i < 100; i++) {
        slow.trickle("Put", SlowConnection.message(put(200_000)));
      }
      write(user, "100 unfinished bodies");
    }

    for (int i = 0; i < 20; i++) {
      user.put("", (INSIDE + i).getBytes(UTF_8), new byte[200_000], Condition.NONE);
    }
    var scan =
        ScanRequest.newBuilder()
            .setStart(ByteString.copyFromUtf8(INSIDE))
            .setEnd(ByteString.copyFromUtf8(INSIDE + "a"))
            .build();
    try (var slow = new SlowConnection(connect(editor))) {
      for (int i = 0; i < 200; i++) {
        slow.ask("Scan", scan);
      }
      write(user, "200 unread scans");
    }
  }

  private static PutRequest put(int valueBytes) {
    return PutRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8(INSIDE))
        .setValue(ByteString.copyFrom(new byte[valueBytes]))
        .build();
  }

  private Channel editor() throws IOException {
    return AccessMatrix.as(channel(""), "editor", passwords.getOrDefault("editor", ""));
  }

  private void badMessages(KvClient user) throws Exception {
    byte[] huge = put(9 << 20).toByteArray();
    byte[] nested = new byte[100_000];
    Arrays.fill(nested, (byte) (15 << 3 | 3)); // each byte opens a group
    badMessage(user, "oversized", 1, huge, CallOptions.DEFAULT);
    badMessage(user, "compressed bomb", 1, huge, CallOptions.DEFAULT.withCompression("gzip"));
    badMessage(user, "truncated", 20, Arrays.copyOf(huge, 100), CallOptions.DEFAULT);
    badMessage(user, "deeply nested", 20, nested, CallOptions.DEFAULT);
  }

  private void badMessage(
      KvClient user, String name, int perSecond, byte[] message, CallOptions options)
      throws Exception {
    var raw =
        new MethodDescriptor.Marshaller<InputStream>() {
          @Override
          public InputStream stream(InputStream bytes) {
            return bytes;
          }

          @Override
          public InputStream parse(InputStream bytes) {
            return bytes;
          }
        };
    var method = KvGrpc.getPutMethod().toBuilder(raw, raw).build();
    Channel editor = editor();
    Set<String> answers =
        repeat(
            user,
            name,
            perSecond,
            () ->
                ClientCalls.blockingUnaryCall(
                    editor, method, options, new ByteArrayInputStream(message)));
    assertThat(answers).doesNotContain("OK").noneMatch(answer -> answer.contains("Exception"));
  }

  private void aboveTheQuota(KvClient user) throws Exception {
    KvAccess access = user.admin().access();
    change(access, epoch -> access.limitUser("editor", new Quota(10, 0), epoch));
    var editor = KvGrpc.newBlockingStub(editor());
    repeat(user, "20 times the quota", 200, () -> editor.put(put(256)));
    change(access, epoch -> access.limitUser("editor", new Quota(0, 0), epoch));
  }

  /// Makes a call again and again while the user writes, and returns the different answers.
  private Set<String> repeat(KvClient user, String name, int perSecond, Supplier<?> call)
      throws Exception {
    Set<String> answers = ConcurrentHashMap.newKeySet();
    try (var timer = Executors.newSingleThreadScheduledExecutor()) {
      var _ =
          timer.scheduleAtFixedRate(
              () -> {
                try {
                  var _ = call.get();
                  answers.add("OK");
                } catch (StatusRuntimeException e) {
                  answers.add(String.valueOf(e.getMessage()));
                }
              },
              0,
              1_000 / perSecond,
              TimeUnit.MILLISECONDS);
      write(user, "%s, %d/s".formatted(name, perSecond));
      await().atMost(Duration.ofSeconds(60)).until(() -> !answers.isEmpty());
    }
    return answers;
  }

  private void flood(KvClient user, String name, IntFunction<byte[]> frames) throws Exception {
    Socket socket = connect(AUTHORITY.trusting(null, "TLSv1.3"));
    socket.getOutputStream().write(Http2.HELLO.getBytes(US_ASCII));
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
    if (MEASURES || Soak.isOn()) {
      printCost(abuse, nanos);
    }
  }

  private void printCost(String abuse, long[] nanos) throws Exception {
    Arrays.sort(nanos);
    jcmd("GC.run");
    System.out.printf(
        "abuse: %-28s p99 of puts %5.1f ms, heap %3.0f MiB, %.0f threads%n",
        abuse,
        nanos[PUTS * 99 / 100] / 1e6,
        metric("jvm_memory_used_bytes{area=\"heap\"") / (1 << 20),
        metric("jvm_threads_live"));
  }

  /// The sum of the series that begin like this.
  private double metric(String prefix) throws Exception {
    return management("/q/metrics")
        .lines()
        .filter(line -> line.startsWith(prefix))
        .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
        .reduce(Double::sum)
        .orElseThrow();
  }

  private int port(String name) {
    return TlsIT.port(cluster.node(0), name);
  }
}
