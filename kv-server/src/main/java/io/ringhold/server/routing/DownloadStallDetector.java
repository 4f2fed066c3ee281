package io.ringhold.server.routing;

import java.util.function.BooleanSupplier;

/// Decides when a checkpoint download gives up on its source: after two checks in a row at which
/// that node has neither sent data nor answered a probe.
final class DownloadStallDetector {
  private static final int SILENT_CHECKS_MAX = 2;

  private volatile boolean hasReceived;
  private int silentChecks;

  /// Records that data has arrived. Any thread may call it.
  void received() {
    hasReceived = true;
  }

  /// Makes one check, which is silent if no data has arrived since the last and `probeFails` is
  /// true. Returns true after two silent checks in a row. Only one thread may call it.
  boolean hasLastedTooLong(BooleanSupplier probeFails) {
    // A piece may arrive while the probe waits.
    boolean isSilent = !hasReceived && probeFails.getAsBoolean() && !hasReceived;
    hasReceived = false;
    silentChecks = isSilent ? silentChecks + 1 : 0;
    return silentChecks >= SILENT_CHECKS_MAX;
  }
}
