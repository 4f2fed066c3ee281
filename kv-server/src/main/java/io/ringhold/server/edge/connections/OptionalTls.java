package io.ringhold.server.edge.connections;

import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.InternalProtocolNegotiator.ProtocolNegotiator;
import io.grpc.netty.InternalProtocolNegotiators;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.util.AsciiString;
import io.ringhold.server.tls.Plaintext;
import java.util.ArrayList;
import java.util.List;

/// Accepts connections with and without TLS on the gRPC port. The first byte tells which it is.
record OptionalTls(ProtocolNegotiator tls) implements ProtocolNegotiator {
  @Override
  public ChannelHandler newHandler(GrpcHttp2ConnectionHandler grpc) {
    return new ByteToMessageDecoder() {
      // One of them starts gRPC's negotiation, so they wait for the choice.
      private final List<Object> events = new ArrayList<>();

      @Override
      public void userEventTriggered(ChannelHandlerContext context, Object event) {
        events.add(event);
      }

      @Override
      protected void decode(ChannelHandlerContext context, ByteBuf bytes, List<Object> out) {
        boolean isTls = bytes.getByte(bytes.readerIndex()) == Plaintext.TLS_HANDSHAKE;
        ProtocolNegotiator chosen = isTls ? tls : InternalProtocolNegotiators.serverPlaintext();
        context.pipeline().addAfter(context.name(), null, chosen.newHandler(grpc));
        events.forEach(context::fireUserEventTriggered);
        context.pipeline().remove(this);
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
