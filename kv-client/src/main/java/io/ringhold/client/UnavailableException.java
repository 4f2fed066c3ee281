package io.ringhold.client;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Signals that the cluster could not serve a call in time. Nothing was changed; retry later.
public final class UnavailableException extends KvException {
  private static final long serialVersionUID = 1;

  UnavailableException(
      String reason, String message, Map<String, String> metadata, @Nullable Throwable cause) {
    super(Kind.UNAVAILABLE, reason, message, metadata, cause);
  }

  UnavailableException(String reason, String message) {
    this(reason, message, Map.of(), null);
  }
}
