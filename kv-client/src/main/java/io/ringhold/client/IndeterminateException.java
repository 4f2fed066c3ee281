package io.ringhold.client;

import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The write may have been applied, or may still be. Read before you write again.
public final class IndeterminateException extends KvException {
  private static final long serialVersionUID = 1;

  /// A message may quote the refusal of one attempt or step, which does not hold for the whole
  /// call.
  private static final Pattern UNCHANGED =
      Pattern.compile("(?i)nothing was (changed|done|applied|written|deleted)");

  IndeterminateException(
      String reason, String message, Map<String, String> metadata, @Nullable Throwable cause) {
    super(
        Kind.INDETERMINATE,
        reason,
        UNCHANGED.matcher(message).replaceAll("that attempt had no effect"),
        metadata,
        cause);
  }
}
