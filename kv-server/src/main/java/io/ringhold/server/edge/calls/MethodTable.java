package io.ringhold.server.edge.calls;

import com.google.protobuf.MessageLite;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.stub.ServerCalls;
import io.ringhold.server.node.NodeHolder;
import io.ringhold.server.node.ServingNode;

/// Binds the methods of a gRPC service to their handlers. An unbound method fails the start.
public final class MethodTable {
  public interface Call<Q, A> {
    A run(ServingNode node, Q request) throws InterruptedException;
  }

  public interface Stream<Q, A extends MessageLite> {
    void run(ServingNode node, Q request, ResponseStream<A> answers) throws InterruptedException;
  }

  private final NodeHolder nodes;
  private final ServerServiceDefinition.Builder service;

  public MethodTable(ServiceDescriptor descriptor, NodeHolder nodes) {
    this.nodes = nodes;
    this.service = ServerServiceDefinition.builder(descriptor);
  }

  /// Binds a unary handler that gRPC calls directly on the event loop, so it must not block.
  public <Q, A> MethodTable raw(MethodDescriptor<Q, A> method, ServerCalls.UnaryMethod<Q, A> call) {
    service.addMethod(method, ServerCalls.asyncUnaryCall(call));
    return this;
  }

  public <Q, A> MethodTable rawStream(
      MethodDescriptor<Q, A> method, ServerCalls.ServerStreamingMethod<Q, A> call) {
    service.addMethod(method, ServerCalls.asyncServerStreamingCall(call));
    return this;
  }

  public <Q, A> MethodTable rawBidiStream(
      MethodDescriptor<Q, A> method, ServerCalls.BidiStreamingMethod<Q, A> call) {
    service.addMethod(method, ServerCalls.asyncBidiStreamingCall(call));
    return this;
  }

  /// Binds a handler that runs on a virtual thread. Calls fail while the node is not yet serving.
  public <Q, A> MethodTable unary(MethodDescriptor<Q, A> method, Call<Q, A> call) {
    return raw(
        method,
        (request, answer) -> CallRunner.unary(answer, () -> call.run(nodes.serving(), request)));
  }

  /// Binds a handler that runs on the meta group's leader. Other nodes forward the call there.
  public <Q, A> MethodTable atMetaLeader(MethodDescriptor<Q, A> method, Call<Q, A> call) {
    return unary(method, (node, request) -> MetaLeaderRouter.call(node, method, request, call));
  }

  public <Q, A extends MessageLite> MethodTable stream(
      MethodDescriptor<Q, A> method, Stream<Q, A> call) {
    return rawStream(
        method,
        (request, answer) ->
            CallRunner.streaming(answer, stream -> call.run(nodes.serving(), request, stream)));
  }

  public ServerServiceDefinition all() {
    return service.build();
  }
}
