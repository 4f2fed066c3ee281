package io.ringhold.server.request;

import io.ringhold.bytes.Bytes;
import io.ringhold.server.access.AccessPolicy;
import io.ringhold.server.access.AuditLog;
import io.ringhold.server.access.Identity;
import io.ringhold.server.access.Permission;
import io.ringhold.server.access.Quota;
import io.ringhold.server.access.UserRateLimiter;
import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.cluster.Keyspace;
import io.ringhold.server.failure.BlockingTask;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.shard.StorageKeys;
import io.ringhold.server.time.Time;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// Checks key permissions, enforces user rate limits and writes the audit log for all requests.
public final class RequestAuthorizer {
  private final Supplier<ClusterState> state;
  private final UserRateLimiter rateLimiter;
  private final AuditLog audit;

  public RequestAuthorizer(Supplier<ClusterState> state, AuditLog audit, Time time) {
    this.state = state;
    this.audit = audit;
    this.rateLimiter = new UserRateLimiter(() -> state.get().access(), time::nanos);
  }

  /// All checks of a request that uses one key or range.
  ///
  /// @param bytes of the request
  /// @param answerBytes are charged afterwards
  <T> T pass(
      Identity who,
      KeyAccess access,
      long bytes,
      BlockingTask<T> work,
      ToLongFunction<T> answerBytes) {
    enter(who, access);
    charge(who, 1, () -> bytes);
    return finish(who, access, work, answerBytes);
  }

  /// The rest of [#pass], for a request that was permitted, admitted and charged.
  <T> T finish(
      Identity who, KeyAccess access, BlockingTask<T> work, ToLongFunction<T> answerBytes) {
    T answer = logged(who, List.of(access), work).orThrow();
    charge(who, 0, () -> answerBytes.applyAsLong(answer));
    return answer;
  }

  /// For reads of which only the first ones are answered. The caller asks again for the others, and
  /// pays for them then. A failure costs one operation, and is logged for every key.
  <T> List<T> passFirst(
      Identity who,
      List<KeyAccess> accesses,
      BlockingTask<List<T>> work,
      ToLongFunction<T> answerBytes) {
    permit(who, accesses);
    admit(who);
    charge(who, 1, () -> 0);
    Result<List<T>> result = Result.of(work);
    List<KeyAccess> ended =
        result instanceof Result.Done<List<T>>(var answers)
            ? accesses.subList(0, answers.size())
            : accesses;
    log(who, ended, result);
    List<T> answers = result.orThrow();
    charge(
        who,
        Math.max(0, answers.size() - 1),
        () ->
            ended.stream().mapToLong(access -> Keyspace.userKey(access.key()).length()).sum()
                + answers.stream().mapToLong(answerBytes).sum());
    return answers;
  }

  void enter(Identity who, KeyAccess access) {
    permit(who, List.of(access));
    admit(who);
  }

  /// @throws Failure unless the caller may do all of it
  void permit(Identity who, List<KeyAccess> accesses) {
    if (denial(who, accesses) instanceof String why) {
      audit.refused(who, "keys", why);
      throw Errors.denied(why);
    }
  }

  /// Why the caller may not do all of it, or null. It logs nothing, so it does not block.
  @Nullable String denial(Identity who, List<KeyAccess> accesses) {
    if (who.isTrusted()) {
      return null;
    }
    for (KeyAccess access : accesses) {
      if (access.writes() && !permits(who, Permission.WRITE, access)) {
        return mayNot(who, "write", access);
      }
      if (access.lease() instanceof Bytes lease
          && !permits(who, Permission.READ, KeyAccess.read(lease))) {
        return mayNot(who, "read", KeyAccess.read(lease));
      }
      if (access.reads() && !permits(who, Permission.READ, access)) {
        return mayNot(who, "read", access);
      }
    }
    return null;
  }

  private String mayNot(Identity who, String verb, KeyAccess access) {
    String keys = access.range() == null ? "the key" : "all keys from";
    return "user '%s' may not %s %s %s in keyspace %s. An administrator can allow it with: kv role grant"
        .formatted(who.name(), verb, keys, access.words(), keyspace(access));
  }

  boolean permits(Identity who, Permission wanted, KeyAccess access) {
    AccessPolicy policy = state.get().access();
    return access.range() == null
        ? policy.permits(who, wanted, keyspace(access), Keyspace.userKey(access.key()))
        : policy.permits(who, wanted, keyspace(access), access.userKeys());
  }

  /// Once for all parts of a request: else the first part could use up the quota for the others, at
  /// each retry.
  ///
  /// @throws Failure when the caller has to wait
  void admit(Identity who) {
    rateLimiter.admit(who);
  }

  Quota quotaOf(Identity who) {
    return rateLimiter.quotaOf(who);
  }

  /// For what was permitted and admitted. Pass 0 operations to charge bytes that are known only
  /// afterwards.
  void charge(Identity who, int operations, LongSupplier bytes) {
    rateLimiter.charge(who, operations, bytes);
  }

  /// Does the work, and logs how it ended.
  <T> Result<T> logged(Identity who, List<KeyAccess> accesses, BlockingTask<T> work) {
    Result<T> result = null;
    try {
      result = Result.of(work);
      return result;
    } finally {
      log(who, accesses, result);
    }
  }

  /// @param result null when something else was thrown
  private static String words(@Nullable Result<?> result) {
    return switch (result) {
      case Result.Done<?> _ -> "OK";
      case Result.Failed<?>(var why) when why.failedCondition() != null -> Errors.CONDITION_FAILED;
      case Result.Failed<?>(var why)
          when !why.isIndeterminate() && !why.is(Errors.SESSION_EXPIRED) ->
          why.facts().reason();
      case null, default -> "UNKNOWN";
    };
  }

  boolean audits(Identity who) {
    return state.get().access().audits(who);
  }

  void log(Identity who, List<KeyAccess> accesses, @Nullable Result<?> result) {
    if (!audits(who)) {
      return;
    }
    for (KeyAccess access : accesses) {
      String keyspace = keyspace(access);
      if (state.get().access().audits(who, keyspace, access.userKeys())) {
        audit.done(who, access.verb(), access.words() + " in " + keyspace, words(result));
      }
    }
  }

  private String keyspace(KeyAccess access) {
    for (Keyspace keyspace : state.get().keyspaces()) {
      if (access.key().startsWith(StorageKeys.prefix(keyspace.id()))) {
        return keyspace.name();
      }
    }
    return "";
  }
}
