package io.ringhold.server.edge.connections;

import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.InternalProtocolNegotiator.ProtocolNegotiator;
import io.grpc.netty.InternalProtocolNegotiators;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.AsciiString;
import io.quarkus.grpc.api.ServerBuilderCustomizer;
import io.quarkus.grpc.runtime.config.GrpcServerConfiguration;
import io.quarkus.runtime.StartupEvent;
import io.ringhold.server.tls.Certificates;
import io.vertx.core.Vertx;
import io.vertx.grpc.VertxServerBuilder;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import java.util.Optional;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/// Sets up TLS on the gRPC port if the node has certificates. Client certificates are optional: the
/// caller is authenticated on each call.
@ApplicationScoped
public class GrpcServerTls implements ServerBuilderCustomizer<VertxServerBuilder> {
  /// The bytes that a client may send at once before it logs in: a TLS handshake and first headers.
  static final int BYTES_BEFORE_LOGIN = 16 * 1024;

  private final Optional<Certificates> certificates;

  private final ConnectionLimiter connections;

  GrpcServerTls(
      Optional<Certificates> certificates, ConnectionLimiter connections, MeterRegistry registry) {
    this.connections = connections;
    this.certificates = certificates;
    Gauge.builder(
            "ringhold.certificate.expiration.timestamp",
            () ->
                certificates
                    .map(ours -> (double) ours.expiry().getEpochSecond())
                    .orElse(Double.NaN))
        .baseUnit("seconds")
        .description("When the node's certificate or its authority expires.")
        .register(registry);
  }

  void start(
      @Observes StartupEvent event,
      Vertx vertx,
      @ConfigProperty(name = "quarkus.grpc.server.port") int port) {
    if (certificates.isPresent()) {
      ListeningSockets.whenOpen(vertx, port, AcceptThrottle::addTo);
    }
  }

  @Override
  public void customize(GrpcServerConfiguration config, VertxServerBuilder builder) {
    ProtocolNegotiator negotiator =
        certificates.map(this::counted).orElseGet(InternalProtocolNegotiators::serverPlaintext);
    builder.nettyBuilder().protocolNegotiator(new LargeFrames.Negotiator(negotiator));
  }

  private ProtocolNegotiator counted(Certificates ours) {
    ProtocolNegotiator tls = InternalProtocolNegotiators.serverTls(ours.forClients());
    return new Counted(tls, ours.acceptsPlaintext(), connections);
  }

  /// Registers each new connection with the limiter. gRPC's stable API shows a connection only
  /// after its handshake, and cannot close it.
  private record Counted(ProtocolNegotiator tls, boolean isOptional, ConnectionLimiter connections)
      implements ProtocolNegotiator {
    @Override
    public ChannelHandler newHandler(GrpcHttp2ConnectionHandler grpc) {
      return new ChannelInboundHandlerAdapter() {
        @Override
        public void handlerAdded(ChannelHandlerContext context) {
          connections.opened(context.channel(), BYTES_BEFORE_LOGIN);
          ChannelHandler next = isOptional ? new OptionalTls(tls, grpc) : tls.newHandler(grpc);
          context.pipeline().replace(this, null, next);
        }
      };
    }

    @Override
    public AsciiString scheme() {
      return tls.scheme();
    }

    @Override
    public void close() {
      tls.close();
    }
  }
}
