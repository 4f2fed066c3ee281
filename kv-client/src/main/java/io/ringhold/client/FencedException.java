package io.ringhold.client;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Nothing was changed, because the lock has ended. Take it again, and read your data again.
public final class FencedException extends RefusedException {
  private static final long serialVersionUID = 1;

  FencedException(
      String reason, String message, Map<String, String> metadata, @Nullable Throwable cause) {
    super(reason, message, metadata, cause);
  }
}
