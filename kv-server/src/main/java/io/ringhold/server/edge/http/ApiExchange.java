package io.ringhold.server.edge.http;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.netty.channel.ChannelException;
import io.netty.channel.ChannelOption;
import io.ringhold.bytes.Bytes;
import io.ringhold.json.JsonText;
import io.ringhold.server.edge.calls.CallRunner;
import io.ringhold.server.edge.calls.HttpCalls;
import io.ringhold.server.edge.calls.Redaction;
import io.ringhold.server.edge.calls.RequestSummary;
import io.ringhold.server.edge.login.AuthInterceptor;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.failure.Failure;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.net.impl.ConnectionBase;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Drives one HTTP request: reads the body on the event loop, runs the endpoint and replies.
final class ApiExchange {
  /// The limit on a request body. It has room for the largest batch in Base64.
  private static final int BODY_BYTES_MAX = 5 << 20;

  /// How much of a refused body is drained, as many clients send it all before reading the reply.
  private static final int DISCARDED_BYTES_MAX = 16 << 20;

  private final HttpServerRequest http;
  private final HttpServerResponse response;
  private final Duration stallMax;
  private Buffer body = Buffer.buffer();
  private long received;
  private @Nullable Endpoint endpoint;
  private HttpCalls.@Nullable Call call;

  ApiExchange(HttpServerRequest http, Duration stallMax) {
    this.stallMax = stallMax;
    this.http = http;
    this.response = http.response().putHeader("Cache-Control", "no-store");
  }

  void begin(Endpoint endpoint, HttpCalls.Call call) {
    this.endpoint = endpoint;
    this.call = call;
    response.closeHandler(_ -> call.abandon());
    // Netty has checked that it is a number.
    long announced = Long.parseLong(requireNonNullElse(http.getHeader("Content-Length"), "0"));
    if (announced > BODY_BYTES_MAX) {
      throw Errors.limit("the body", announced, BODY_BYTES_MAX, "bytes");
    }
    if ("100-continue".equalsIgnoreCase(http.getHeader("Expect"))) {
      response.writeContinue();
    }
  }

  void readBody() {
    if (http.isEnded()) {
      run();
      return;
    }
    http.handler(this::take)
        .endHandler(_ -> run())
        .exceptionHandler(_ -> {
          endpoint = null;
          abort(http);
        })
        .resume();
  }

  private void take(Buffer piece) {
    received += piece.length();
    if (response.ended()) {
      if (received > DISCARDED_BYTES_MAX) {
        abort(http);
      }
      return;
    }
    try {
      if (received > BODY_BYTES_MAX) {
        throw Errors.limit("the body, as far as it was read,", received, BODY_BYTES_MAX, "bytes");
      }
      requireNonNull(call).memory().reserve(piece.length());
      body.appendBuffer(piece);
    } catch (Failure e) {
      body = Buffer.buffer();
      fail(e);
    }
  }

  private void run() {
    Endpoint endpoint = this.endpoint;
    if (endpoint == null || response.ended()) {
      return;
    }
    Bytes whole = Bytes.wrap(body.getBytes());
    body = Buffer.buffer();
    RequestSummary summary =
        () ->
            endpoint.handler() instanceof SqlEndpoint
                ? Redaction.ofStatement(SqlEndpoint.statementIn(whole))
                : Redaction.ofUrl(http.uri());
    HttpCalls.Call call = requireNonNull(this.call);
    String path = requireNonNull(http.path());
    Supplier<ApiRequest> request =
        () -> new ApiRequest(http, endpoint.route(), whole, CallRunner.caller());
    switch (endpoint.handler()) {
      case Endpoint.Handler handler ->
          call.run(path, summary, () -> answer(handler, request.get()), this::fail);
      case Endpoint.NonBlocking handler ->
          call.later(path, summary, () -> answerLater(handler, request.get()), this::fail);
    }
  }

  private CompletableFuture<?> answerLater(Endpoint.NonBlocking handler, ApiRequest request) {
    return CompletableFuture.completedFuture(request)
        .thenCompose(handler::begin)
        .thenAccept(this::end)
        .exceptionallyCompose(thrown ->
            CompletableFuture.failedFuture(
                thrown.getCause() instanceof JsonText.InvalidException e
                    ? HttpErrors.invalidJson(e.getMessage())
                    : thrown));
  }

  private void answer(Endpoint.Handler handler, ApiRequest request) throws Exception {
    try {
      ApiResponse reply = handler.answer(request);
      try {
        send(reply);
      } finally {
        if (reply.rest() instanceof ApiResponse.Parts rest) {
          rest.close();
        }
      }
    } catch (JsonText.InvalidException e) {
      throw HttpErrors.invalidJson(e.getMessage());
    }
  }

  private void send(ApiResponse reply) throws InterruptedException {
    ApiResponse.Parts rest = reply.rest();
    if (rest == null || http.method().equals(HttpMethod.HEAD)) {
      end(reply);
      return;
    }
    head(reply).setChunked(true);
    resetOnClose(true);
    for (Bytes part = reply.body(); part != null; part = rest.next()) {
      AuthInterceptor.recheckBeforeSending();
      try {
        requireNonNull(call).memory().clientsTurn();
        var written = response.write(counted(part)).toCompletionStage().toCompletableFuture();
        written.get(stallMax.toMillis(), TimeUnit.MILLISECONDS);
        requireNonNull(call).memory().ourTurn();
      } catch (ExecutionException | TimeoutException _) {
        throw Errors.clientHasGone();
      }
    }
    resetOnClose(false);
    response.end().onComplete(_ -> close());
  }

  /// Sets whether closing an HTTP/1.0 connection sends a TCP reset, even if the process is killed.
  /// HTTP/1.0, which nginx speaks by default, has no chunks: a body ends when its connection
  /// closes, so only a reset shows that a stream is incomplete.
  private void resetOnClose(boolean resets) {
    var channel = ((ConnectionBase) http.connection()).channel();
    if (http.version() == HttpVersion.HTTP_1_0) {
      try {
        channel.config().setOption(ChannelOption.SO_LINGER, resets ? 0 : -1);
      } catch (ChannelException _) {
        throw Errors.clientHasGone();
      }
    }
  }

  void fail(Failure error) {
    if (call != null) {
      call.endSpan(error.facts().reason());
    }
    if (response.headWritten()) {
      // Without the last chunk, or after a reset, every client reports an incomplete stream.
      abort(http);
      close();
    } else {
      end(HttpErrors.of(error));
    }
  }

  private void end(ApiResponse reply) {
    head(reply).end(counted(reply.body())).onComplete(_ -> close());
  }

  private HttpServerResponse head(ApiResponse reply) {
    reply.headers().forEach(response::putHeader);
    return response.setStatusCode(reply.status());
  }

  private Buffer counted(Bytes bytes) {
    if (call != null) {
      call.memory().sends(bytes.length());
    }
    return Buffer.buffer(bytes.array());
  }

  private void close() {
    if (call != null) {
      call.close();
    }
  }

  /// Closes the socket at once. A close through Vert.x would wait for the client to read all data.
  static void abort(HttpServerRequest http) {
    var _ = ((ConnectionBase) http.connection()).channelHandlerContext().close();
  }
}
