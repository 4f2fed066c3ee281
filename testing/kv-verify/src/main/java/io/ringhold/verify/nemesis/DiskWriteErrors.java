package io.ringhold.verify.nemesis;

import io.ringhold.verify.ServerProcess;
import java.io.IOException;

/// Makes a node's disk writes fail for a moment, while reads still work. The node must close and
/// recover every replica that had something to write.
///
/// The writes fail because of a limit for the size of files, which Linux lets others change while a
/// process runs. What the server prints meanwhile is lost too.
final class DiskWriteErrors {
  /// How long writes fail: long enough to hit a write of each busy shard, and short enough not to
  /// hit the writes with which a failed replica reopens.
  private static final int MILLIS = 20;

  private DiskWriteErrors() {}

  /// Makes a node's file writes fail for 20 ms with `prlimit`, and ends that even if interrupted.
  static void on(ServerProcess node) throws IOException, InterruptedException {
    limit(node, "0");
    try {
      Thread.sleep(MILLIS);
    } finally {
      // A node that was killed meanwhile starts without a limit.
      if (node.isRunning()) {
        limit(node, "unlimited");
      }
    }
  }

  private static void limit(ServerProcess node, String bytes) throws IOException {
    Shell.run("prlimit", "--pid", Long.toString(node.pid()), "--fsize=" + bytes + ":");
  }
}
