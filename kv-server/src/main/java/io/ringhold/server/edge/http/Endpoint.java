package io.ringhold.server.edge.http;

import io.grpc.MethodDescriptor;
import java.util.concurrent.CompletableFuture;

/// A route of the HTTP API with its handler.
///
/// @param counterpart the gRPC method whose permission, admission control and metrics apply
record Endpoint(Route route, MethodDescriptor<?, ?> counterpart, Responder handler) {
  sealed interface Responder {}

  /// A handler that begins on the event loop. Its reply is not streamed, and comes on any thread.
  non-sealed interface NonBlocking extends Responder {
    CompletableFuture<ApiResponse> begin(ApiRequest request);
  }

  /// A handler that may block. It runs on a virtual thread.
  non-sealed interface Handler extends Responder {
    ApiResponse answer(ApiRequest request) throws Exception;
  }
}
