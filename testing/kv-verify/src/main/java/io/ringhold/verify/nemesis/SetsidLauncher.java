package io.ringhold.verify.nemesis;

import io.ringhold.verify.NodeEnvironment;
import java.io.IOException;
import java.util.List;

/// Starts each node with `setsid`, because Linux gives each session a fair share of the processors.
/// A starting node then need not wait for all threads of the clients and of the other nodes.
public final class SetsidLauncher {
  private SetsidLauncher() {}

  /// Wraps `base` so that nodes start under `setsid`; returns `base` if `setsid` cannot be run.
  public static NodeEnvironment over(NodeEnvironment base) {
    try {
      Shell.run("setsid", "true");
    } catch (IOException _) {
      return base;
    }
    return () -> base.next().through(List.of("setsid"));
  }
}
