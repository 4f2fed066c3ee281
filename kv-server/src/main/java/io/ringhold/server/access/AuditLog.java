package io.ringhold.server.access;

import com.nimbusds.jose.util.JSONObjectUtils;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// Who has changed the cluster, who was refused, and who used audited keys: one JSON object on each
/// line of the log `audit`. It never has a value or a password.
public final class AuditLog {
  private static final Logger LOG = System.getLogger("audit");
  private static final int REQUEST_CHARS_MAX = 16 * 1024;

  /// Whoever is refused all the time shall not fill the disk.
  private static final int REFUSALS_A_SECOND_MAX = 20;

  private static long second;
  private static int refusals;

  private AuditLog() {}

  public static void done(Identity caller, String method, String request, String outcome) {
    tell(
        caller,
        method,
        "request",
        request.substring(0, Math.min(request.length(), REQUEST_CHARS_MAX)),
        outcome);
  }

  public static void refused(Identity caller, String method, String why) {
    if (isTold()) {
      tell(caller, method, "why", why, "REFUSED");
    }
  }

  private static synchronized boolean isTold() {
    long now = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime());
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
    LOG.log(Level.INFO, () -> JSONObjectUtils.toJSONString(line));
  }
}
