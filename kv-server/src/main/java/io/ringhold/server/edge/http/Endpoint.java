package io.ringhold.server.edge.http;

import io.grpc.MethodDescriptor;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/// A route of the HTTP API: the handler of one HTTP method on one path.
///
/// @param counterpart the gRPC method whose row in the table of permissions applies
/// @param parameters all others are refused: a misspelled `keyspace` must not write to the default
///   one
record Endpoint(MethodDescriptor<?, ?> counterpart, Set<String> parameters, Responder handler) {
  sealed interface Responder {}

  /// Begins on the event loop. Its reply has no further parts, and may come on any thread.
  non-sealed interface NonBlocking extends Responder {
    CompletableFuture<ApiResponse> begin(ApiRequest request);
  }

  /// Runs on a virtual thread.
  non-sealed interface Handler extends Responder {
    ApiResponse answer(ApiRequest request) throws Exception;
  }
}
