package io.ringhold.client;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Nothing was changed, because the key exists or has another version than the write required.
public final class ConditionFailedException extends RefusedException {
  private static final long serialVersionUID = 1;

  ConditionFailedException(
      String reason, String message, Map<String, String> metadata, @Nullable Throwable cause) {
    super(reason, message, metadata, cause);
  }
}
