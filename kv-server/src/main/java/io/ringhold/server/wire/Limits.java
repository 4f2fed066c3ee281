package io.ringhold.server.wire;

import java.time.Duration;

/// What one request may be, checked before anything is done with it. An error names the limit that
/// it met.
public final class Limits {
  public static final int KEY_BYTES_MAX = 4 * 1024;
  public static final int VALUE_BYTES_MAX = 1024 * 1024;
  public static final int BATCH_OPERATIONS_MAX = 1_000;
  public static final int BATCH_BYTES_MAX = 3 * 1024 * 1024;
  public static final long TTL_MS_MAX = Duration.ofDays(36_500).toMillis();
  public static final long LEASE_MS_MIN = 1_000;
  public static final long LEASE_MS_MAX = Duration.ofDays(1).toMillis();
  public static final int PAGE_ROWS_MAX = 1_000;
  public static final int PAGE_BYTES_MAX = 1024 * 1024;

  private Limits() {}
}
