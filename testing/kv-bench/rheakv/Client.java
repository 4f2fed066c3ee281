package io.ringhold.bench.rheakv;

import com.alipay.sofa.jraft.rhea.client.DefaultRheaKVStore;

/// RheaKV, through its own client, with the methods of the bench's `Store`.
public final class Client implements AutoCloseable {
  private final DefaultRheaKVStore store;

  /// @param nodes `HOST:PORT` of all nodes, with commas between them
  public Client(String nodes) {
    this.store = Node.start(Node.options(nodes));
  }

  public void put(byte[] key, byte[] value) {
    if (!store.bPut(key, value)) {
      throw new IllegalStateException("not written");
    }
  }

  public void get(byte[] key) {
    if (store.bGet(key) == null) {
      throw new IllegalStateException("lost a key");
    }
  }

  public void scan(byte[] from, int entries) {
    int found = store.singleRegionScan(from, null, entries, true, true).size();
    if (found != entries) {
      throw new IllegalStateException("a scan found " + found + " of " + entries);
    }
  }

  @Override
  public void close() {
    store.shutdown();
  }
}
