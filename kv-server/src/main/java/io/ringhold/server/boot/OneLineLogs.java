package io.ringhold.server.boot;

import io.quarkus.logging.LoggingFilter;
import io.ringhold.server.failure.Causes;
import java.util.concurrent.atomic.AtomicLong;
import java.util.logging.Filter;
import java.util.logging.LogRecord;
import java.util.regex.Pattern;
import org.jboss.logmanager.ExtLogRecord;
import org.jboss.logmanager.formatters.PatternFormatter;

/// Log filter that folds Ratis' stack traces into one line and drops routine warnings, such as "not
/// ready yet", which every Raft group logs at first when some nodes start faster than others.
///
/// gRPC logs a stack trace for each bad message or connection. Any client can cause that, so these
/// become one line too, and at most one a second.
@LoggingFilter(name = "one-line")
public final class OneLineLogs implements Filter {
  private static final String RATIS = "org.apache.ratis.";
  private static final String NOT_READY =
      "org.apache.ratis.protocol.exceptions.ServerNotReadyException";

  /// Matches the Ratis warnings that are dropped, because they are normal when a leader changes or
  /// a node stops. The node logs a failed leadership transfer itself.
  private static final Pattern ROUTINE =
      Pattern.compile(
          "Failed to recognize .* < currentTerm"
              + "|appendEntries\\S* failed: .*: Close "
              + "|Failed to startLeaderElection");

  private static final PatternFormatter MESSAGE = new PatternFormatter("%s");

  /// The audit log's category. Its lines quote the keys of users, so they are never rewritten.
  private static final String AUDIT = "audit";

  private static final String GRPC = "io.grpc.";

  private final AtomicLong lastGrpcSecond = new AtomicLong();

  @Override
  public boolean isLoggable(LogRecord line) {
    if (!foldStackTrace(line)) {
      return false;
    }
    ExtLogRecord record = ExtLogRecord.wrap(line);
    String message = MESSAGE.format(record);
    if (line.getLoggerName().startsWith(RATIS) && ROUTINE.matcher(message).find()) {
      return false;
    }
    if (!line.getLoggerName().startsWith(AUDIT)) {
      record.setMessage(LogShardNames.in(message), ExtLogRecord.FormatStyle.NO_FORMAT);
    }
    return true;
  }

  /// Folds a Ratis or gRPC stack trace into the message. Returns false to drop the line.
  private boolean foldStackTrace(LogRecord line) {
    Throwable thrown = line.getThrown();
    if (thrown == null) {
      return true;
    }
    if (line.getLoggerName().startsWith(GRPC)) {
      long second = line.getInstant().getEpochSecond();
      if (lastGrpcSecond.getAndSet(second) == second) {
        return false;
      }
      if (thrown instanceof Error || thrown instanceof NullPointerException) {
        return true; // a defect, which needs its stack trace
      }
    } else if (!line.getLoggerName().startsWith(RATIS)) {
      return true;
    }
    if (thrown.getClass().getName().equals(NOT_READY)) {
      return false;
    }
    ExtLogRecord record = ExtLogRecord.wrap(line);
    record.setMessage(
        line.getMessage() + ": " + Causes.message(thrown), ExtLogRecord.FormatStyle.NO_FORMAT);
    record.setThrown(null);
    return true;
  }
}
