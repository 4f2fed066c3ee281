package io.ringhold.bench;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;

/// Servers that the bench has started, and may stop and start again. Nodes are numbered from 0.
sealed interface Cluster permits RingholdCluster, EtcdCluster {
  Duration TIMEOUT = Duration.ofSeconds(60);

  Subject subject();

  List<String> endpoints();

  /// Connects a new client for the lock benchmark. `client` is its number, from 0.
  Locker locker(int client);

  /// Returns the leader's node number if all nodes are healthy and one leads, and otherwise empty.
  OptionalInt leaderIfWhole();

  /// Kills a node with SIGKILL, without waiting for it to exit.
  void kill(int node);

  void restart(int node) throws IOException, InterruptedException;

  /// Restarts the nodes one by one with SIGTERM, and waits for a healthy cluster after each.
  void roll() throws IOException, InterruptedException;

  /// Waits until all nodes are healthy, and returns the leader's number.
  default int awaitWhole() throws IOException, InterruptedException {
    long giveUp = System.nanoTime() + TIMEOUT.toNanos();
    while (System.nanoTime() - giveUp < 0) {
      OptionalInt leader = leaderIfWhole();
      if (leader.isPresent()) {
        return leader.getAsInt();
      }
      Thread.sleep(Duration.ofMillis(500));
    }
    throw new IOException(
        "%s is not healthy after %d s".formatted(subject().name(), TIMEOUT.toSeconds()));
  }
}
