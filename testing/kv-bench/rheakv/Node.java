package io.ringhold.bench.rheakv;

import com.alipay.sofa.jraft.rhea.client.DefaultRheaKVStore;
import com.alipay.sofa.jraft.rhea.options.PlacementDriverOptions;
import com.alipay.sofa.jraft.rhea.options.RheaKVStoreOptions;
import com.alipay.sofa.jraft.rhea.options.configured.MultiRegionRouteTableOptionsConfigured;
import com.alipay.sofa.jraft.rhea.options.configured.PlacementDriverOptionsConfigured;
import com.alipay.sofa.jraft.rhea.options.configured.RheaKVStoreOptionsConfigured;
import com.alipay.sofa.jraft.rhea.options.configured.RocksDBOptionsConfigured;
import com.alipay.sofa.jraft.rhea.options.configured.StoreEngineOptionsConfigured;
import com.alipay.sofa.jraft.rhea.storage.StorageType;
import com.alipay.sofa.jraft.util.Endpoint;
import java.nio.file.Path;

/// A server of RheaKV with its defaults: one region for all keys, data in RocksDB, and a log that is
/// synced.
public final class Node {
  private static final long ALL_KEYS = -1;

  private Node() {}

  /// @param arguments `HOST:PORT` of this node, those of all nodes with commas between them, and a
  ///   directory
  public static void main(String[] arguments) throws InterruptedException {
    String self = arguments[0];
    Path directory = Path.of(arguments[2]);
    RheaKVStoreOptions options = options(arguments[1]);
    options.setStoreEngineOptions(
        StoreEngineOptionsConfigured.newConfigured()
            .withStorageType(StorageType.RocksDB)
            .withRocksDBOptions(
                RocksDBOptionsConfigured.newConfigured()
                    .withDbPath(directory.resolve("db").toString())
                    .config())
            .withRaftDataPath(directory.resolve("raft").toString())
            .withServerAddress(
                new Endpoint(
                    self.substring(0, self.indexOf(':')),
                    Integer.parseInt(self.substring(self.indexOf(':') + 1))))
            .config());
    start(options);
    Thread.currentThread().join();
  }

  static DefaultRheaKVStore start(RheaKVStoreOptions options) {
    var store = new DefaultRheaKVStore();
    if (!store.init(options)) {
      throw new IllegalStateException("RheaKV did not start");
    }
    return store;
  }

  static RheaKVStoreOptions options(String allNodes) {
    PlacementDriverOptions routes =
        PlacementDriverOptionsConfigured.newConfigured()
            .withFake(true)
            .withRegionRouteTableOptionsList(
                MultiRegionRouteTableOptionsConfigured.newConfigured()
                    .withInitialServerList(ALL_KEYS, allNodes)
                    .config())
            .config();
    return RheaKVStoreOptionsConfigured.newConfigured()
        .withClusterName("bench")
        .withInitialServerList(allNodes)
        .withPlacementDriverOptions(routes)
        .config();
  }
}
