package io.ringhold.server.raft.ratis;

import io.ringhold.server.tls.PlaintextPolicy;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.thirdparty.io.grpc.netty.GrpcHttp2ConnectionHandler;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiator.ProtocolNegotiator;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiators;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBuf;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandler;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.handler.codec.ByteToMessageDecoder;
import org.apache.ratis.thirdparty.io.netty.util.AsciiString;

/// Accepts connections with and without TLS on the Raft port. The first byte tells which it is. The
/// gRPC port has a class like it: Ratis brings its own copies of gRPC and Netty.
record OptionalTls(ProtocolNegotiator tls) implements ProtocolNegotiator {
  @Override
  public ChannelHandler newHandler(GrpcHttp2ConnectionHandler grpc) {
    return new ByteToMessageDecoder() {
      // The events that are held until the protocol is chosen, as one starts gRPC's negotiation.
      private final List<Object> events = new ArrayList<>();

      @Override
      public void userEventTriggered(ChannelHandlerContext context, Object event) {
        events.add(event);
      }

      @Override
      protected void decode(ChannelHandlerContext context, ByteBuf bytes, List<Object> out) {
        boolean isTls = PlaintextPolicy.isTls(bytes.getByte(bytes.readerIndex()));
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
