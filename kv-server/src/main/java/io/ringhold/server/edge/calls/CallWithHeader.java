package io.ringhold.server.edge.calls;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;

/// Adds a header to a gRPC response, and to its trailers, because an error may have no headers.
final class CallWithHeader<Q, A> extends SimpleForwardingServerCall<Q, A> {
  private final Metadata.Key<String> key;
  private final String value;

  CallWithHeader(ServerCall<Q, A> call, Metadata.Key<String> key, String value) {
    super(call);
    this.key = key;
    this.value = value;
  }

  @Override
  public void sendHeaders(Metadata headers) {
    headers.put(key, value);
    super.sendHeaders(headers);
  }

  @Override
  public void close(Status status, Metadata trailers) {
    trailers.put(key, value);
    super.close(status, trailers);
  }
}
