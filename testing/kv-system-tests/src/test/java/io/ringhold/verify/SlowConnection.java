package io.ringhold.verify;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.protobuf.MessageLite;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;

/// Just enough HTTP/2 to be a bad client of a node: it sends calls in pieces as small as it likes,
/// and never says that it has read anything, so that all answers stay with the node.
final class SlowConnection implements AutoCloseable {
  /// With the empty SETTINGS that must follow it.
  private static final byte[] PREFACE =
      "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0".getBytes(US_ASCII);

  private static final int DATA = 0;
  private static final int HEADERS = 1;
  private static final int RST_STREAM = 3;
  private static final int SETTINGS = 4;
  private static final int PING = 6;
  private static final int WINDOW_UPDATE = 8;
  private static final byte[] CANCEL = {0, 0, 0, 8};
  private static final int END_STREAM = 1;
  private static final int ACK = 1;
  private static final int END_HEADERS = 4;
  private static final int FRAME_BYTES = 16_384;
  private static final int FIRST_WINDOW = 65_535;

  private final Socket socket;
  private final DataOutputStream out;

  /// What the node still takes on this connection.
  private final Semaphore window = new Semaphore(FIRST_WINDOW);

  /// Streams that the node has ended, perhaps before it had the whole request.
  private final Set<Integer> refused = ConcurrentHashMap.newKeySet();

  private int nextStream = 1;
  private volatile boolean closed;

  SlowConnection(String endpoint) throws IOException {
    this(connect(endpoint), PREFACE);
  }

  SlowConnection(Socket socket) throws IOException {
    this(socket, PREFACE);
  }

  private static Socket connect(String endpoint) throws IOException {
    int colon = endpoint.lastIndexOf(':');
    return new Socket(
        endpoint.substring(0, colon), Integer.parseInt(endpoint.substring(colon + 1)));
  }

  private SlowConnection(Socket socket, byte[] preface) throws IOException {
    this.socket = socket;
    out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
    out.write(preface);
    out.flush();
    Thread.ofVirtual().start(preface.length == 0 ? this::waitForTheEnd : this::listen);
  }

  /// One that never says a word, not even who it is.
  static SlowConnection silent(String endpoint) throws IOException {
    return new SlowConnection(connect(endpoint), new byte[0]);
  }

  private void waitForTheEnd() {
    try {
      socket.getInputStream().transferTo(OutputStream.nullOutputStream());
    } catch (IOException _) {
      // That is an end, too.
    }
    closed = true;
  }

  /// By the node.
  boolean wasClosed() {
    return closed;
  }

  /// Throws away what comes, but answers as a living connection must.
  private void listen() {
    try {
      var in = new DataInputStream(socket.getInputStream());
      while (true) {
        int lengthAndType = in.readInt();
        int flags = in.readUnsignedByte();
        int stream = in.readInt();
        byte[] payload = in.readNBytes(lengthAndType >>> 8);
        int type = lengthAndType & 0xff;
        if ((type == SETTINGS || type == PING) && flags != ACK) {
          frame(type, ACK, 0, type == PING ? payload : new byte[0]);
        } else if (type == WINDOW_UPDATE && stream == 0) {
          window.release(new DataInputStream(new ByteArrayInputStream(payload)).readInt());
        } else if (type == HEADERS && (flags & END_STREAM) != 0) {
          refused.add(stream);
          frame(RST_STREAM, 0, stream, CANCEL);
        }
      }
    } catch (IOException _) {
      window.release(1 << 30); // the node, or the test, has had enough: whoever sends may see it
    }
  }

  private synchronized void frame(int type, int flags, int stream, byte[] payload)
      throws IOException {
    out.writeInt(payload.length << 8 | type);
    out.writeByte(flags);
    out.writeInt(stream);
    out.write(payload);
    out.flush();
  }

  /// Begins a call and returns its stream.
  int call(String method) throws IOException {
    var headers = new ByteArrayOutputStream();
    Map.of(
            ":method",
            "POST",
            ":scheme",
            "http",
            ":path",
            "/ringhold.v1.Kv/" + method,
            ":authority",
            "node")
        .forEach((name, value) -> header(headers, name, value));
    header(headers, "content-type", "application/grpc");
    header(headers, "te", "trailers");
    int stream = nextStream;
    nextStream += 2;
    frame(HEADERS, END_HEADERS, stream, headers.toByteArray());
    return stream;
  }

  private static void header(ByteArrayOutputStream headers, String name, String value) {
    headers.write(0); // a literal that nobody needs to remember
    headers.write(name.length());
    headers.writeBytes(name.getBytes(US_ASCII));
    headers.write(value.length());
    headers.writeBytes(value.getBytes(US_ASCII));
  }

  void send(int stream, byte[] piece, boolean last) throws IOException, InterruptedException {
    window.acquire(piece.length);
    frame(DATA, last ? END_STREAM : 0, stream, piece);
  }

  /// A whole call, whose answer nobody will read.
  void ask(String method, MessageLite request) throws IOException, InterruptedException {
    send(call(method), message(request), true);
  }

  /// Sends the first half of what is given at once, then a few bytes, each by itself, and goes on
  /// no more.
  void trickle(String method, byte[] part) throws IOException, InterruptedException {
    int stream = call(method);
    int sent = 0;
    for (; sent < part.length / 2 && !refused.contains(stream); sent += FRAME_BYTES) {
      send(stream, Arrays.copyOfRange(part, sent, sent + FRAME_BYTES), false);
    }
    for (int i = 0; i < 100 && !refused.contains(stream); i++) {
      send(stream, new byte[] {part[sent + i]}, false);
    }
  }

  /// As gRPC frames it.
  static byte[] message(MessageLite request) throws IOException {
    var bytes = new ByteArrayOutputStream();
    var out = new DataOutputStream(bytes);
    out.writeByte(0);
    out.writeInt(request.getSerializedSize());
    request.writeTo(out);
    return bytes.toByteArray();
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
