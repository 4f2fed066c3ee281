package io.ringhold.server.edge.kv;

import io.grpc.StatusRuntimeException;
import io.ringhold.server.node.ServingNode;
import io.ringhold.server.shard.Outcome;
import io.ringhold.server.wire.ErrorReader;
import java.util.concurrent.ThreadLocalRandom;

/// For requests that read a value and write it back, on the condition that its version is still the
/// same.
public final class Rewrites {
  private static final int PAUSE_MS_MAX = 20;

  private Rewrites() {}

  /// The time to live that keeps an expiry, by the time that most nodes agree on.
  public static long ttlMs(ServingNode node, long expiresAtMs) {
    return expiresAtMs == 0 ? 0 : Math.max(1, expiresAtMs - node.nowMs());
  }

  public static boolean isConflict(StatusRuntimeException e) {
    return ErrorReader.outcome(e).orElse(null) instanceof Outcome.ConditionFailed;
  }

  /// So that rivals do not meet again at once.
  public static void backOff() throws InterruptedException {
    Thread.sleep(ThreadLocalRandom.current().nextInt(PAUSE_MS_MAX));
  }
}
