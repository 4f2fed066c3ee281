package io.ringhold.tooling.connection;

import io.ringhold.client.KvAdmin;
import io.ringhold.client.KvException;
import java.util.function.LongFunction;

/// Makes an admin change at the cluster's current epoch, and retries if the epoch rose meanwhile.
public final class EpochRetry {
  private static final String EPOCH_OLD = "EPOCH_OLD";

  /// The most tries of a change. Each step of a replica move raises the epoch, so a few may fail.
  private static final int ATTEMPTS = 10;

  private EpochRetry() {}

  /// Calls `change` with the cluster's current epoch, the version of its metadata, and returns the
  /// result. If that epoch is refused as outdated, it reads it anew, for up to 10 tries in all.
  public static <R> R change(KvAdmin admin, LongFunction<R> change) {
    for (int attempt = 1; ; attempt++) {
      long epoch = admin.cluster().known().epoch();
      try {
        return change.apply(epoch);
      } catch (KvException e) {
        if (!isOld(e) || attempt == ATTEMPTS) {
          throw e;
        }
      }
    }
  }

  /// Whether a change was refused, since the cluster has changed after the epoch that it named.
  public static boolean isOld(KvException e) {
    return e.kind() == KvException.Kind.REFUSED && e.reason().equals(EPOCH_OLD);
  }
}
