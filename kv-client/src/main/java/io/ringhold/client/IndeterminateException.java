package io.ringhold.client;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The write may have been applied, or may still be. Read before you write again.
public final class IndeterminateException extends KvException {
  private static final long serialVersionUID = 1;

  IndeterminateException(
      String reason, String message, Map<String, String> metadata, @Nullable Throwable cause) {
    super(Kind.INDETERMINATE, reason, message, metadata, cause);
  }
}
