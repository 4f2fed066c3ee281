package io.ringhold.client;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Signals that a call was rejected. Nothing was changed, and a retry would be rejected too.
public class RefusedException extends KvException {
  private static final long serialVersionUID = 1;

  RefusedException(
      String reason, String message, Map<String, String> metadata, @Nullable Throwable cause) {
    super(Kind.REFUSED, reason, message, metadata, cause);
  }

  RefusedException(String reason, String message) {
    this(reason, message, Map.of(), null);
  }
}
