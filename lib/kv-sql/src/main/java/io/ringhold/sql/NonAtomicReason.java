package io.ringhold.sql;

import java.util.Optional;

/// Why an SQL statement writes row by row instead of atomically. Cursors hold the constants' names.
enum NonAtomicReason {
  TOO_LARGE("it changed more than 1,000 rows or 3 MiB. Divide it by ranges of keys"),
  TOO_LONG(
      "it needed several calls to find its rows, and they were too large, or too many for your quota, to be read again in one. Narrow its range of keys"),
  OLD_NODES("not all nodes had reported feature level 11. Upgrade all nodes");

  private static final int ROWS_MAX = 1_000;
  private static final int BYTES_MAX = 3 << 20;

  private final String cause;

  NonAtomicReason(String cause) {
    this.cause = cause;
  }

  /// Returns why this many changes cannot be written atomically, or empty if they can.
  static Optional<NonAtomicReason> of(int rows, long bytes, boolean hasTransactions) {
    if (rows > ROWS_MAX || bytes > BYTES_MAX) {
      return Optional.of(TOO_LARGE);
    }
    return rows > 1 && !hasTransactions ? Optional.of(OLD_NODES) : Optional.empty();
  }

  String notice() {
    return "the statement is complete, but was not atomic: others could see a part of it, because "
        + cause;
  }
}
