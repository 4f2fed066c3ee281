package io.ringhold.client;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Nothing was changed, and the same call would be refused again.
public class RefusedException extends KvException {
  private static final long serialVersionUID = 1;

  RefusedException(
      String reason, String message, Map<String, String> metadata, @Nullable Throwable cause) {
    super(Kind.REFUSED, reason, message, metadata, cause);
  }
}
