package io.ringhold.server.edge.http;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.quarkus.vertx.http.HttpServerStart;
import io.quarkus.vertx.http.HttpsServerStart;
import io.ringhold.server.edge.connections.ListeningSockets;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.failure.Failure;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.http.impl.HttpServerConnection;
import io.vertx.core.net.impl.VertxHandler;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.Initialized;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.ObservesAsync;
import jakarta.inject.Singleton;

/// Explains malformed HTTP requests, which Quarkus or Vert.x would reject with an empty body.
@Singleton
class MalformedRequests {
  /// Turns off URL validation, so that keys can contain `{tag}` and `|`; [ApiRequest] reports a
  /// stray `%`. Quarkus reads this property before its `StartupEvent`.
  void acceptEveryUrl(@Observes @Initialized(ApplicationScoped.class) Object event) {
    System.setProperty("vertx.disableURIValidation", "true");
  }

  void plain(@ObservesAsync HttpServerStart start, Vertx vertx) {
    explainOn(vertx, start.options());
  }

  void secure(@ObservesAsync HttpsServerStart start, Vertx vertx) {
    explainOn(vertx, start.options());
  }

  private static void explainOn(Vertx vertx, HttpServerOptions server) {
    var accepting =
        new ChannelInboundHandlerAdapter() {
          @Override
          public void channelRead(ChannelHandlerContext context, Object accepted) {
            ((Channel) accepted).pipeline().addLast(new FirstBytes(server));
            context.fireChannelRead(accepted);
          }
        };
    ListeningSockets.whenOpen(
        vertx, server.getPort(), socket -> socket.pipeline().addFirst(accepting));
  }

  /// Quarkus does not offer Vert.x's `invalidRequestHandler`, so this sets it on each connection.
  private static final class FirstBytes extends ChannelInboundHandlerAdapter {
    private final HttpServerOptions server;

    FirstBytes(HttpServerOptions server) {
      this.server = server;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object bytes) {
      ChannelPipeline pipeline = context.pipeline();
      if (pipeline.last() instanceof VertxHandler<?> vertx
          && vertx.getConnection() instanceof HttpServerConnection connection) {
        connection.invalidRequestHandler(request -> explain(request, server));
      } else if (!equals(pipeline.last())) {
        // Vert.x makes its connection after the handshake, so wait for the first decrypted bytes.
        pipeline.addLast(new FirstBytes(server));
      }
      context.fireChannelRead(bytes);
      pipeline.remove(this);
    }
  }

  private static void explain(HttpServerRequest request, HttpServerOptions server) {
    HttpServerResponse response = request.response().putHeader("Connection", "close");
    Future<Void> sent =
        switch (request.decoderResult().cause()) {
          case TooLongHttpLineException _ ->
              HttpErrors.send(
                  response,
                  414,
                  tooLong("the line with the URL", server.getMaxInitialLineLength()));
          case TooLongHttpHeaderException _ ->
              HttpErrors.send(response, 431, tooLong("the headers", server.getMaxHeaderSize()));
          default ->
              HttpErrors.send(
                  response,
                  400,
                  HttpErrors.invalid(
                      "the first line or a header is not valid HTTP/1.1; nothing was done. In the URL, write a space as %20"));
        };
    sent.onComplete(_ -> request.connection().close());
  }

  private static Failure tooLong(String what, int bytesMax) {
    return Errors.invalid(
        "LIMIT_EXCEEDED",
        "%s can have at most %d bytes; nothing was done".formatted(what, bytesMax));
  }
}
