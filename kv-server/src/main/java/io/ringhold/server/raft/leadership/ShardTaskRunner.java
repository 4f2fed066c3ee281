package io.ringhold.server.raft.leadership;

import io.ringhold.server.raft.replica.Replica;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Runs at most one task per shard, and drops others meanwhile. Each gets a platform thread,
/// because virtual threads queue behind client requests.
final class ShardTaskRunner {
  private final String threadName;
  private final Set<Integer> running = ConcurrentHashMap.newKeySet();

  ShardTaskRunner(String threadName) {
    this.threadName = threadName;
  }

  void start(Replica replica, Runnable task) {
    if (running.add(replica.shard())) {
      Thread.ofPlatform()
          .daemon()
          .name(threadName + replica.shard())
          .start(() -> {
            try {
              task.run();
            } finally {
              running.remove(replica.shard());
            }
          });
    }
  }
}
