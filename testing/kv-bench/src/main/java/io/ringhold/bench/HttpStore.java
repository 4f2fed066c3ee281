package io.ringhold.bench;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/// Ringhold over HTTP/1.1, with one connection for each outstanding request. It uses plain sockets,
/// because the load shares its processors with the servers.
final class HttpStore implements Store {
  private static final String LENGTH = "content-length: ";

  private final int port;
  private final Queue<Connection> idle = new ConcurrentLinkedQueue<>();

  private record Connection(Socket socket, InputStream in) {}

  HttpStore(int port) {
    this.port = port;
  }

  @Override
  public void put(byte[] key, byte[] value) {
    call("PUT", new String(key, ISO_8859_1), value);
  }

  @Override
  public void get(byte[] key) {
    call("GET", new String(key, ISO_8859_1), new byte[0]);
  }

  @Override
  public void scan(byte[] from, int entries) {
    call("GET", "range?limit=" + entries + "&from=" + new String(from, ISO_8859_1), new byte[0]);
  }

  private void call(String method, String path, byte[] body) {
    String head =
        method + " /api/v1/kv/" + path + " HTTP/1.1\r\nHost: localhost\r\n" + LENGTH + body.length;
    try {
      Connection connection = idle.poll() instanceof Connection open ? open : connect();
      connection
          .socket()
          .getOutputStream()
          .write((head + "\r\n\r\n" + new String(body, ISO_8859_1)).getBytes(ISO_8859_1));
      String status = readReply(connection.in());
      idle.add(connection);
      if (!status.startsWith("HTTP/1.1 200")) {
        throw new IOException(status);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Connection connect() throws IOException {
    var socket = new Socket(InetAddress.getLoopbackAddress(), port);
    socket.setTcpNoDelay(true);
    return new Connection(socket, new BufferedInputStream(socket.getInputStream()));
  }

  /// Consumes an HTTP response and returns its status line. The headers must arrive in one read.
  private static String readReply(InputStream in) throws IOException {
    byte[] first = new byte[1024];
    String text = new String(first, 0, Math.max(0, in.read(first)), ISO_8859_1);
    int headEnd = text.indexOf("\r\n\r\n");
    if (headEnd < 0) {
      throw new EOFException("the reply has no complete head");
    }
    int digits = text.indexOf(LENGTH) + LENGTH.length();
    in.skipNBytes(
        headEnd + 4 + Long.parseLong(text, digits, text.indexOf('\r', digits), 10) - text.length());
    return text.substring(0, text.indexOf('\r'));
  }

  @Override
  public void close() {
    for (Connection connection : idle) {
      try {
        connection.socket().close();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
