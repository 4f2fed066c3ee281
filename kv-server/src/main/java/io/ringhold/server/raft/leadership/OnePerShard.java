package io.ringhold.server.raft.leadership;

import io.ringhold.server.raft.replica.Replica;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Runs a task for a shard unless one runs already. Each has a thread of the operating system,
/// because virtual threads wait behind the requests of clients.
final class OnePerShard {
  private final String threadName;
  private final Set<Integer> running = ConcurrentHashMap.newKeySet();

  OnePerShard(String threadName) {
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
