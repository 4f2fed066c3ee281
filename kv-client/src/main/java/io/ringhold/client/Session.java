package io.ringhold.client;

import io.grpc.ManagedChannelBuilder;
import java.util.function.Function;

/// All that a client knows of one cluster. No call of a session is carried out in another cluster.
record Session(Channels channels, MapCache mapCache) {
  static Session open(
      KvClientOptions options, Function<String, ManagedChannelBuilder<?>> connecting) {
    var epochs = new Epochs();
    var channels =
        new Channels(
            connecting,
            options.endpoints(),
            epochs,
            options.attemptTimeout(),
            Channels.CONNECT_TIME_MAX);
    return new Session(channels, new MapCache(channels, epochs, options.endpoints()));
  }

  /// The id is empty if the nodes are older, and do not tell it to this user.
  String clusterId(Deadline deadline) throws InterruptedException {
    mapCache.clusterMap(deadline);
    return channels.identity().id();
  }
}
