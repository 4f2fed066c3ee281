package io.ringhold.server.edge.connections;

import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.InternalProtocolNegotiationEvent;
import io.grpc.netty.InternalProtocolNegotiator.ProtocolNegotiator;
import io.grpc.netty.ProtocolNegotiationEvent;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.util.AsciiString;
import java.util.concurrent.atomic.AtomicBoolean;

/// Lets a connection that uploads tables send large HTTP/2 frames, and reads them in large pieces.
/// With the usual 16 KiB, both ends spend more time on the frames than on their bytes.
///
/// Other connections keep the small ones: no limit on memory counts a frame before it is whole.
public final class LargeFrames extends ChannelInboundHandlerAdapter {
  static final int FRAME_BYTES = 1 << 20;

  private static final Attributes.Key<Runnable> ALLOW = Attributes.Key.create("large-frames");

  private final ProtocolNegotiator next;
  private final GrpcHttp2ConnectionHandler grpc;
  private final AtomicBoolean isAllowed = new AtomicBoolean();

  private LargeFrames(ProtocolNegotiator next, GrpcHttp2ConnectionHandler grpc) {
    this.next = next;
    this.grpc = grpc;
  }

  /// Returns an interceptor that allows large HTTP/2 frames on each connection that calls `method`.
  /// It must run after authentication.
  public static ServerInterceptor after(MethodDescriptor<?, ?> method) {
    return new ServerInterceptor() {
      @Override
      public <Q, A> ServerCall.Listener<Q> interceptCall(
          ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        if (call.getMethodDescriptor().getFullMethodName().equals(method.getFullMethodName())
            && call.getAttributes().get(ALLOW) instanceof Runnable allow) {
          allow.run();
        }
        return next.startCall(call, headers);
      }
    };
  }

  /// gRPC has no setting for the size of frames, and only a negotiator gets at a connection.
  record Negotiator(ProtocolNegotiator next) implements ProtocolNegotiator {
    @Override
    public ChannelHandler newHandler(GrpcHttp2ConnectionHandler grpc) {
      return new LargeFrames(next, grpc);
    }

    @Override
    public AsciiString scheme() {
      return next.scheme();
    }

    @Override
    public void close() {
      next.close();
    }
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    Channel channel = context.channel();
    var reads =
        new ReadBufferAllocator(isAllowed::get)
            .maxMessagesPerRead(channel.metadata().defaultMaxMessagesPerRead());
    channel.config().setRecvByteBufAllocator(reads);
    context.pipeline().addAfter(context.name(), null, next.newHandler(grpc));
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (!(event instanceof ProtocolNegotiationEvent begun)) {
      context.fireUserEventTriggered(event);
      return;
    }
    ChannelPipeline pipeline = context.pipeline();
    Attributes attributes =
        InternalProtocolNegotiationEvent.getAttributes(begun).toBuilder()
            .set(ALLOW, () -> allow(pipeline))
            .build();
    context.fireUserEventTriggered(
        InternalProtocolNegotiationEvent.withAttributes(begun, attributes));
    pipeline.remove(this);
  }

  private void allow(ChannelPipeline pipeline) {
    if (!isAllowed.getAndSet(true)) {
      pipeline.channel().eventLoop().execute(() -> announce(pipeline));
    }
  }

  private void announce(ChannelPipeline pipeline) {
    if (pipeline.context(grpc) instanceof ChannelHandlerContext context) { // else it has closed
      var settings = new Http2Settings().maxFrameSize(FRAME_BYTES);
      var _ = grpc.encoder().writeSettings(context, settings, context.newPromise());
      context.flush();
    }
  }
}
