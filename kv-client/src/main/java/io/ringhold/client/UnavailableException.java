package io.ringhold.client;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Nothing was changed. You can repeat the call later.
public final class UnavailableException extends KvException {
  private static final long serialVersionUID = 1;

  UnavailableException(
      String reason, String message, Map<String, String> metadata, @Nullable Throwable cause) {
    super(Kind.UNAVAILABLE, reason, message, metadata, cause);
  }
}
