package io.ringhold.server.edge.http;

import io.grpc.MethodDescriptor;
import java.util.Set;

/// One method on one path.
///
/// @param counterpart the gRPC method whose row in the table of permissions applies
/// @param parameters all others are refused: a misspelled `keyspace` must not write to the default
///   one
record Endpoint(MethodDescriptor<?, ?> counterpart, Set<String> parameters, Handler handler) {
  interface Handler {
    Reply answer(Request request) throws Exception;
  }
}
