package io.ringhold.client;

import io.grpc.ManagedChannelBuilder;
import java.util.function.Function;

/// The client's channels and cached map for one cluster. None of its calls runs in another cluster.
record ClusterConnection(ChannelPool channels, ClusterMapCache mapCache, ScanRouter scanRouter) {
  static ClusterConnection open(
      KvClientOptions options,
      Function<String, ManagedChannelBuilder<?>> connecting,
      TracePropagator traces) {
    var epochs = new EpochInterceptor();
    var channels =
        new ChannelPool(
            connecting,
            options.endpoints(),
            epochs,
            traces,
            options.attemptTimeout(),
            ChannelPool.CONNECT_TIME_MAX);
    var mapCache = new ClusterMapCache(channels, epochs, options.endpoints(), System::nanoTime);
    return new ClusterConnection(channels, mapCache, new ScanRouter(mapCache));
  }

  /// Returns the cluster id, or an empty text if older nodes withhold it from this user.
  String clusterId(Deadline deadline) throws InterruptedException {
    mapCache.clusterMap(deadline);
    return channels.verifier().id();
  }
}
