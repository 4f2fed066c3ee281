package io.ringhold.sql;

import io.ringhold.bytes.Bytes;
import java.time.Duration;
import java.util.List;

/// The row, byte and time limits of one SQL call. A statement that needs more ends with a cursor.
final class CallBudget {
  static final int ROWS_READ_MAX = 200_000;
  static final long BYTES_READ_MAX = 128 << 20;
  static final int PAGE_ROWS = 1_000;
  static final int PAGE_BYTES = 1 << 20;

  /// The most groups or sorted rows that a statement may hold in memory. With more, it fails.
  private static final int KEPT_ROWS_MAX = 10_000;

  private static final int KEPT_BYTES_MAX = 2 << 20;
  private static final int BYTES_AROUND_VALUE = 32;
  private static final Duration TIME = Duration.ofSeconds(2);

  /// The hard time limit of a call. It then fails, even in the middle of a row, without a cursor.
  private static final Duration TIME_MAX = Duration.ofSeconds(15);

  private static final long YIELD_AFTER_NANOS = 1_000_000;

  private final long rowsMax;
  private final long beganNanos = System.nanoTime();
  private long yieldedNanos = beganNanos;
  private long rows;
  private long bytes;

  CallBudget(long rowsMax) {
    this.rowsMax = rowsMax;
  }

  void count(SqlStore.Entry entry) {
    rows++;
    bytes += entry.key().length() + entry.value().length();
  }

  long rowsRead() {
    return rows;
  }

  boolean isSpent() {
    return rows >= rowsMax
        || bytes >= BYTES_READ_MAX
        || System.nanoTime() - beganNanos > TIME.toNanos();
  }

  /// Throws if the call has run for 15 s. It also yields, as virtual threads are not preempted.
  @SuppressWarnings("ThreadPriorityCheck")
  void checkTime() {
    long now = System.nanoTime();
    if (now - beganNanos > TIME_MAX.toNanos()) {
      throw SqlException.limit(
          "one step of the statement took more than %d s. Make it simpler"
              .formatted(TIME_MAX.toSeconds()));
    }
    if (now - yieldedNanos > YIELD_AFTER_NANOS) {
      Thread.yield();
      yieldedNanos = System.nanoTime();
    }
  }

  static long bytes(Value value) {
    return value instanceof Value.Decimal(var text)
        ? Math.max(BYTES_AROUND_VALUE, text.length())
        : BYTES_AROUND_VALUE + (value.isNumber() ? 0L : value.bytes().length());
  }

  static long bytes(List<Value> row) {
    return row.stream().mapToLong(CallBudget::bytes).sum();
  }

  static Bytes requireSmall(Bytes value) {
    if (value.length() > PAGE_BYTES) {
      throw SqlException.limit("the statement makes a value of more than 1 MiB");
    }
    return value;
  }

  static void requireRoom(long rows, long bytes) {
    if (rows > KEPT_ROWS_MAX || bytes > KEPT_BYTES_MAX) {
      throw SqlException.limit(
          "the statement would keep more than %d rows or %d MiB in memory. Select fewer columns or groups, add a LIMIT to ORDER BY, or order by key"
              .formatted(KEPT_ROWS_MAX, KEPT_BYTES_MAX >> 20));
    }
  }
}
