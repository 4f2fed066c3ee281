package io.ringhold.server.edge.connections;

import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.InternalProtocolNegotiator.ProtocolNegotiator;
import io.grpc.netty.InternalProtocolNegotiators;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.ringhold.server.tls.PlaintextPolicy;
import java.util.ArrayList;
import java.util.List;

/// Accepts connections with and without TLS on the gRPC port. The first byte tells which it is.
final class OptionalTls extends ByteToMessageDecoder {

  private final ProtocolNegotiator tls;
  private final GrpcHttp2ConnectionHandler grpc;

  // The events that wait until TLS or plaintext is chosen, as one starts gRPC's negotiation.
  private final List<Object> events = new ArrayList<>();

  OptionalTls(ProtocolNegotiator tls, GrpcHttp2ConnectionHandler grpc) {
    this.tls = tls;
    this.grpc = grpc;
  }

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
}
