package io.ringhold.server.shard;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.ringhold.bytes.Bytes;
import io.ringhold.storage.Versioned;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The function of an [Operation.Edit]: it increments a key, or sets only its TTL or only its
/// value. Every replica computes it, so changing the rules needs a new feature level.
public sealed interface ReadModifyWrite {
  /// Computes the result of the edit. `current` is null if the key does not exist.
  Effect applyTo(@Nullable Versioned current, long nowMs);

  /// Returns the time to live that the edit starts, or 0 if it keeps or clears the expiry.
  default long beginsTtlMs(boolean keyExists) {
    return switch (this) {
      case Increment increment -> keyExists ? 0 : increment.ttlMs();
      case Ttl ttl -> ttl.ttlMs();
      case Value _ -> 0;
    };
  }

  sealed interface Effect {}

  /// @param number the result of an increment, or the length of the value that [Ttl] has copied;
  ///   otherwise 0
  record Stored(Bytes value, long expiresAtMs, long number) implements Effect {}

  /// @param cause a constant of [Outcome.ConditionFailed]
  record Impossible(long cause) implements Effect {}

  /// @param ttlMs the time to live if the increment creates the key; 0 means none
  record Increment(long by, long ttlMs) implements ReadModifyWrite {
    /// The length of the longest result, in bytes.
    public static final int BYTES_MAX = Long.toString(Long.MIN_VALUE).length();

    /// Matches the values that can be incremented. A code like `007` is refused, because its zeros
    /// would be lost. White space is allowed, as a value from a file often ends with a line break.
    private static final Pattern NUMBER = Pattern.compile("\\s*+(0|-?[1-9][0-9]*+)\\s*+");

    @Override
    public Effect applyTo(@Nullable Versioned current, long nowMs) {
      if (current == null) {
        return stored(by, expiry(ttlMs, nowMs));
      }
      Matcher number = NUMBER.matcher(new String(current.value().array(), US_ASCII));
      if (!number.matches()) {
        return new Impossible(Outcome.ConditionFailed.NOT_A_NUMBER);
      }
      try {
        return stored(Math.addExact(Long.parseLong(number.group(1)), by), current.expiresAtMs());
      } catch (NumberFormatException | ArithmeticException _) {
        return new Impossible(Outcome.ConditionFailed.OVERFLOW);
      }
    }

    private static Stored stored(long number, long expiresAtMs) {
      return new Stored(Bytes.utf8(Long.toString(number)), expiresAtMs, number);
    }
  }

  /// Sets a key's time to live and keeps its value. A `ttlMs` of 0 clears the expiry.
  record Ttl(long ttlMs) implements ReadModifyWrite {
    @Override
    public Effect applyTo(@Nullable Versioned current, long nowMs) {
      return current == null
          ? new Impossible(Outcome.ConditionFailed.NO_SUCH_KEY)
          : new Stored(current.value(), expiry(ttlMs, nowMs), current.value().length());
    }
  }

  /// Sets a key's value and keeps its expiry.
  record Value(Bytes value) implements ReadModifyWrite {
    @Override
    public Effect applyTo(@Nullable Versioned current, long nowMs) {
      return new Stored(value, current == null ? Versioned.NEVER : current.expiresAtMs(), 0);
    }
  }

  private static long expiry(long ttlMs, long nowMs) {
    return ttlMs == 0 ? Versioned.NEVER : nowMs + ttlMs;
  }
}
