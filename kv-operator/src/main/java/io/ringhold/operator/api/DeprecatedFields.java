package io.ringhold.operator.api;

import java.time.Duration;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Resolves the effective value of KvCluster fields that also have a deprecated name.
public final class DeprecatedFields {
  static final String DURATION = "^([0-9]+(ms|s|m|h))+$";
  static final int DEFAULT_SECONDS = 600;

  private static final Pattern PART = Pattern.compile("([0-9]+)(ms|s|m|h)");

  private DeprecatedFields() {}

  public static Duration failoverAfter(KvClusterSpec spec) {
    return either(spec.failover.afterSeconds, spec.failover.after);
  }

  public static Duration readyTimeout(KvClusterSpec spec) {
    return either(spec.rollout.readyTimeoutSeconds, spec.rollout.readyTimeout);
  }

  /// Returns when an operation began. An older operator wrote that only in the deprecated field.
  public static String startTime(KvClusterStatus.Operation operation) {
    return operation.startTime.isEmpty() ? operation.startedAt : operation.startTime;
  }

  public static String stepTime(KvClusterStatus.Operation operation) {
    return operation.stepTime.isEmpty() ? operation.stepAt : operation.stepTime;
  }

  /// Returns `seconds`, unless it has its default value and the deprecated duration `text` is set.
  private static Duration either(int seconds, @Nullable String text) {
    if (text == null || seconds != DEFAULT_SECONDS) {
      return Duration.ofSeconds(seconds);
    }
    Duration sum =
        PART.matcher(text)
            .results()
            .map(part -> unit(part.group(2)).multipliedBy(Long.parseLong(part.group(1))))
            .reduce(Duration.ZERO, Duration::plus);
    // The pattern allows more hours than an Instant has room for.
    return sum.toSeconds() < Integer.MAX_VALUE ? sum : Duration.ofSeconds(Integer.MAX_VALUE);
  }

  private static Duration unit(String name) {
    return switch (name) {
      case "ms" -> Duration.ofMillis(1);
      case "s" -> Duration.ofSeconds(1);
      case "m" -> Duration.ofMinutes(1);
      default -> Duration.ofHours(1);
    };
  }
}
