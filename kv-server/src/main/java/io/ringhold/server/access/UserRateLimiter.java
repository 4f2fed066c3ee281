package io.ringhold.server.access;

import io.ringhold.server.failure.Errors;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// Enforces each user's [Quota] of operations and bytes per second on this node.
///
/// A request is admitted first and charged afterwards, as an answer's size is unknown in advance.
/// So a request of any size can pass, and the next one is refused until that is paid off.
public final class UserRateLimiter {
  /// The burst allowance: a user that was idle may use the quota of this much time at once.
  private static final long BURST_NANOS = Duration.ofSeconds(1).toNanos();

  private final Supplier<AccessPolicy> access;
  private final LongSupplier nanoTime;
  private final Map<String, Account> accounts = new ConcurrentHashMap<>();

  /// A user's consumption, as the `nanoTime` values at which the quota will have covered it.
  private record Account(Quota quota, long operationsPaidAt, long bytesPaidAt) {}

  public UserRateLimiter(Supplier<AccessPolicy> access, LongSupplier nanoTime) {
    this.access = access;
    this.nanoTime = nanoTime;
  }

  /// @throws io.ringhold.server.failure.Failure if the caller has used up its quota for now
  public void admit(Identity caller) {
    Quota quota = quotaOf(caller);
    Account account = accounts.get(caller.name());
    if (account != null && account.quota().equals(quota)) {
      requirePaid(caller, account.operationsPaidAt(), quota.operationsPerSecond(), "operations");
      requirePaid(caller, account.bytesPaidAt(), quota.bytesPerSecond(), "bytes");
    }
  }

  private void requirePaid(Identity caller, long paidAt, long limit, String unit) {
    long nanos = paidAt - BURST_NANOS - nanoTime.getAsLong();
    if (nanos >= 0) {
      throw Errors.overQuota(
          "user '%s' has reached its limit of %d %s per second on this node; nothing was done. Try again later, or ask an administrator to raise the limit with: kv user limit"
              .formatted(caller.name(), limit, unit),
          Duration.ofNanos(nanos).plusMillis(1));
    }
  }

  /// Charges a request to the caller's quota. If the quota has changed, earlier usage is forgotten.
  public void charge(Identity caller, int operations, LongSupplier bytes) {
    Quota quota = quotaOf(caller);
    if (quota.equals(Quota.NONE)) {
      return;
    }
    long now = nanoTime.getAsLong();
    accounts.compute(
        caller.name(),
        (_, known) -> {
          Account account =
              known != null && known.quota().equals(quota) ? known : new Account(quota, now, now);
          return new Account(
              quota,
              paidAt(account.operationsPaidAt(), now, operations, quota.operationsPerSecond()),
              paidAt(account.bytesPaidAt(), now, bytes.getAsLong(), quota.bytesPerSecond()));
        });
  }

  private static long paidAt(long before, long now, long used, long perSecond) {
    return perSecond == 0
        ? now
        : now + Math.max(0, before - now) + used * 1_000_000_000 / perSecond;
  }

  public Quota quotaOf(Identity caller) {
    AccessPolicy.User user = caller.isTrusted() ? null : access.get().users().get(caller.name());
    return user == null ? Quota.NONE : user.quota();
  }
}
