package io.ringhold.client;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.ringhold.api.v1.KvGrpc;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Sends the epoch of the client's cluster map with each request, and compares it with the node's
/// epoch in each response, so that any call reveals a stale map.
final class EpochInterceptor implements ClientInterceptor {
  private static final Pattern NUMBER = Pattern.compile("\\d{1,18}");
  static final Metadata.Key<String> HEADER =
      Metadata.Key.of("ringhold-epoch", Metadata.ASCII_STRING_MARSHALLER);

  private volatile long used;
  private volatile Runnable outdated = () -> {};

  /// @param outdated runs for each response from a node that has a newer map; it must not block
  void whenOutdated(Runnable outdated) {
    this.outdated = outdated;
  }

  void use(long epoch) {
    used = epoch;
  }

  private void heard(@Nullable String epoch) {
    // Before the first map there is nothing to be outdated.
    if (epoch != null && used > 0 && parse(epoch) > used) {
      outdated.run();
    }
  }

  /// Parses a non-negative decimal number, such as an epoch. Returns 0 for any other text.
  static long parse(String epoch) {
    return NUMBER.matcher(epoch).matches() ? Long.parseLong(epoch) : 0;
  }

  @Override
  public <Q, R> ClientCall<Q, R> interceptCall(
      MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
    ClientCall<Q, R> call = next.newCall(method, options);
    // The map itself brings what a newer epoch would make the client ask for.
    return method.equals(KvGrpc.getClusterMapMethod()) ? call : new EpochSender<>(call);
  }

  private final class EpochSender<Q, R> extends SimpleForwardingClientCall<Q, R> {
    EpochSender(ClientCall<Q, R> call) {
      super(call);
    }

    @Override
    public void start(Listener<R> listener, Metadata headers) {
      if (used > 0) {
        headers.put(HEADER, Long.toString(used));
      }
      super.start(new EpochReader<>(listener), headers);
    }
  }

  private final class EpochReader<R> extends SimpleForwardingClientCallListener<R> {
    EpochReader(ClientCall.Listener<R> listener) {
      super(listener);
    }

    @Override
    public void onHeaders(Metadata headers) {
      heard(headers.get(HEADER));
      super.onHeaders(headers);
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      heard(trailers.get(HEADER));
      super.onClose(status, trailers);
    }
  }
}
