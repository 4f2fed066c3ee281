package io.ringhold.operator.admin;

import io.grpc.ChannelCredentials;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import org.jspecify.annotations.Nullable;

/// The gRPC channel credentials, TLS or plaintext, for the operator's admin RPCs to a cluster.
///
/// @param host the name that the nodes' certificate must have; null without TLS
public record AdminCredentials(ChannelCredentials channel, @Nullable String host) {
  public static final AdminCredentials PLAIN =
      new AdminCredentials(InsecureChannelCredentials.create(), null);

  ManagedChannel channel(String address) {
    var builder = Grpc.newChannelBuilder(address, channel);
    return host == null ? builder.build() : builder.overrideAuthority(host).build();
  }
}
