package io.ringhold.server.edge.http;

import io.grpc.MethodDescriptor;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/// A route of the HTTP API: the handler of one HTTP method on one path.
///
/// @param counterpart the gRPC method whose row in the table of permissions applies
/// @param parameters the allowed query parameters, so that a misspelled `keyspace` is refused
record Endpoint(MethodDescriptor<?, ?> counterpart, Set<String> parameters, Responder handler) {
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
