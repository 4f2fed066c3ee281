package io.ringhold.verify;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ringhold.backup.Bucket;
import io.ringhold.fixtures.SearchPath;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;

/// A real S3 server, versitygw, behind a proxy that lets chosen requests fail.
final class FaultyS3 implements AutoCloseable {
  enum Fault {
    ERROR,
    FULL,
    EXPIRED,
    BREAK
  }

  final Queue<Fault> planned = new ConcurrentLinkedQueue<>();
  private final Path bucket;
  private final int port;
  private final Process server;
  private final ServerSocket proxy;
  private volatile String requests = "";

  FaultyS3(Path directory) throws IOException {
    assumeTrue(SearchPath.has("versitygw"), "versitygw is not installed");
    bucket = Files.createDirectory(directory.resolve("bucket"));
    proxy = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    try (var free = new ServerSocket(0)) {
      port = free.getLocalPort();
    }
    server =
        new ProcessBuilder(
                "versitygw",
                "--access=test",
                "--secret=test",
                "--port=127.0.0.1:" + port,
                "posix",
                directory.toString())
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .start();
    // As in pom.xml, for a run without Maven.
    System.setProperty("aws.disableEc2Metadata", "true");
    System.setProperty("aws.accessKeyId", "test");
    System.setProperty("aws.secretAccessKey", "test");
    await().atMost(Faults.TIMEOUT).ignoreExceptions().untilAsserted(() -> connect().close());
    inBackground(() -> {
      while (true) {
        Socket client = proxy.accept();
        inBackground(() -> serve(client));
      }
    });
  }

  Bucket bucket() {
    return Bucket.at(
        "s3://bucket/orders",
        Map.of("AWS_ENDPOINT_URL", "http://127.0.0.1:" + proxy.getLocalPort()));
  }

  Path anyTable() throws IOException {
    try (Stream<Path> tables = Files.list(bucket.resolve("orders/tables"))) {
      return tables.findFirst().orElseThrow();
    }
  }

  /// Each of the next requests that begin like this gets one of the faults.
  void plan(String requests, List<Fault> faults) {
    this.requests = requests;
    planned.clear();
    planned.addAll(faults);
  }

  private Socket connect() throws IOException {
    return new Socket(InetAddress.getLoopbackAddress(), port);
  }

  private void serve(Socket client) throws IOException {
    try (client;
        Socket upstream = connect()) {
      inBackground(() -> {
        try (client) {
          upstream.getInputStream().transferTo(client.getOutputStream());
        }
      });
      byte[] piece = new byte[1 << 16];
      for (int length; (length = client.getInputStream().read(piece)) > 0; ) {
        if (new String(piece, 0, length, ISO_8859_1).startsWith(requests)
            && planned.poll() instanceof Fault fault) {
          client.getOutputStream().write(reply(fault).getBytes(UTF_8));
          if (fault != Fault.BREAK) {
            client.getInputStream().transferTo(OutputStream.nullOutputStream());
          }
          return;
        }
        upstream.getOutputStream().write(piece, 0, length);
      }
    }
  }

  private String reply(Fault fault) {
    return switch (fault) {
      case ERROR -> error(500, "InternalError", fault);
      case FULL -> error(507, "InsufficientStorage", fault);
      case EXPIRED -> error(400, "ExpiredToken", fault);
      case BREAK ->
          requests.startsWith("GET") ? "HTTP/1.1 200 OK\r\nContent-Length: 999\r\n\r\nhalf" : "";
    };
  }

  private static String error(int status, String code, Fault fault) {
    String body = "<Error><Code>%s</Code><Message>%s</Message></Error>".formatted(code, fault);
    return "HTTP/1.1 %d No\r\nConnection: close\r\nContent-Length: %d\r\n\r\n%s"
        .formatted(status, body.length(), body);
  }

  private interface Transfer {
    void run() throws IOException;
  }

  private static void inBackground(Transfer transfer) {
    Thread.startVirtualThread(() -> {
      try {
        transfer.run();
      } catch (IOException _) {
        // A socket was closed.
      }
    });
  }

  @Override
  public void close() throws IOException {
    server.destroyForcibly().onExit().join();
    proxy.close();
  }
}
