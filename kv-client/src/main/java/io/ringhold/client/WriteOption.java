package io.ringhold.client;

import java.time.Duration;
import java.util.Arrays;

/// A condition or a time to live for a write; import the methods statically. A write takes one of
/// each at most, and throws [IllegalArgumentException] for an option that it cannot obey.
public final class WriteOption {
  private static final WriteOption NONE = new WriteOption(Condition.NONE, Duration.ZERO, false);

  final Condition condition;
  final Duration ttl;
  final boolean keepsTtl;

  private WriteOption(Condition condition, Duration ttl, boolean keepsTtl) {
    this.condition = condition;
    this.ttl = ttl;
    this.keepsTtl = keepsTtl;
  }

  /// The value expires after this time, which must be above zero.
  public static WriteOption ttl(Duration ttl) {
    // On the wire zero means "never", the opposite of a time that has run out.
    if (ttl.isNegative() || ttl.isZero()) {
      throw new IllegalArgumentException("a time to live must be above zero, not " + ttl);
    }
    return new WriteOption(Condition.NONE, ttl, false);
  }

  /// The write keeps the key's current expiry, instead of removing it.
  public static WriteOption keepTtl() {
    return new WriteOption(Condition.NONE, Duration.ZERO, true);
  }

  /// The write throws [ConditionFailedException] if the key exists.
  public static WriteOption ifAbsent() {
    return new WriteOption(Condition.IF_ABSENT, Duration.ZERO, false);
  }

  /// The write throws [ConditionFailedException] unless the key has this version.
  public static WriteOption ifVersion(long version) {
    return new WriteOption(Condition.ifVersion(version), Duration.ZERO, false);
  }

  static WriteOption all(WriteOption... options) {
    return Arrays.stream(options).reduce(NONE, WriteOption::and);
  }

  static Condition onlyCondition(WriteOption... options) {
    WriteOption all = all(options);
    if (all.hasExpiry()) {
      throw new IllegalArgumentException("this write takes a condition, but no ttl or keepTtl");
    }
    return all.condition;
  }

  private WriteOption and(WriteOption other) {
    if ((hasCondition() && other.hasCondition()) || (hasExpiry() && other.hasExpiry())) {
      throw new IllegalArgumentException(
          "a write takes only one of ifAbsent and ifVersion, and only one of ttl and keepTtl");
    }
    WriteOption expiry = hasExpiry() ? this : other;
    return new WriteOption(
        hasCondition() ? condition : other.condition, expiry.ttl, expiry.keepsTtl);
  }

  private boolean hasCondition() {
    return !condition.equals(Condition.NONE);
  }

  private boolean hasExpiry() {
    return keepsTtl || !ttl.isZero();
  }
}
