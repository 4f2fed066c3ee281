package io.ringhold.server.access;

import io.ringhold.json.JsonText;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// Logs cluster changes, denied requests and accesses to audited keys, as one JSON object per line
/// of the log category `audit`. It never logs a value or a password.
public final class AuditLog {
  private static final Logger LOG = System.getLogger("audit");
  private static final int REQUEST_CHARS_MAX = 16 * 1024;

  /// The most refusals logged per second for all callers together, so they cannot fill the disk.
  private static final int REFUSALS_A_SECOND_MAX = 20;

  private final LongSupplier nanos;
  private long second;
  private int refusals;

  public AuditLog(LongSupplier nanos) {
    this.nanos = nanos;
  }

  public void done(Identity caller, String method, String request, String outcome) {
    String cut = request.substring(0, Math.min(request.length(), REQUEST_CHARS_MAX));
    tell(caller, method, "request", cut, outcome);
  }

  public void refused(Identity caller, String method, String why) {
    if (isTold()) {
      tell(caller, method, "why", why, "REFUSED");
    }
  }

  private synchronized boolean isTold() {
    long now = TimeUnit.NANOSECONDS.toSeconds(nanos.getAsLong());
    if (now != second) {
      second = now;
      refusals = 0;
    }
    return ++refusals <= REFUSALS_A_SECOND_MAX;
  }

  private static void tell(
      Identity caller, String method, String what, String text, String outcome) {
    Map<String, Object> line = new LinkedHashMap<>();
    line.put("user", caller.name());
    line.put("method", method);
    line.put("outcome", outcome);
    line.put(what, text);
    LOG.log(Level.INFO, () -> JsonText.of(line).toString());
  }
}
